// A real MediaWiki on MariaDB, backed up with tar. Its keys are in LocalSettings.php, which is in git.
import { MEDIAWIKI } from '../mediawiki/mediawiki.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...MEDIAWIKI,
  tool: 'tar',
  faults: {
    'an excluded subdirectory': { job: ['exclude', 'd/d4'], reason: /images/, path: 'd/d4' },
    'files that are three weeks old': { job: ['stale_files'], reason: /images/ },
    'the dump of another database': { job: ['other_database'], reason: /table/ },
    'an undeclared volume': {
      job: ['undeclared_volume', 'mediawiki', '/var/www/html/images', 'thumb'],
      reason: /moved/,
    },
  },
});
