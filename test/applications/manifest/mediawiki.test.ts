// A real MediaWiki on MariaDB, backed up with tar. Its keys are in LocalSettings.php, which is in git.
import { MEDIAWIKI } from '../mediawiki/mediawiki.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...MEDIAWIKI,
  tool: 'tar',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'd/d4'],
      reason: /the directory images\/d\b.* is missing/,
      path: 'd/d4',
    },
    'files that are three weeks old': { job: ['stale_files'], reason: /in images are missing or outdated/ },
    'the dump of another database': { job: ['other_database'], reason: /table \w+ \(db\): .*production had/ },
    'an undeclared volume': {
      job: ['undeclared_volume', 'mediawiki', '/var/www/html/images', 'thumb'],
      reason: /the volume mediawiki_moved is not restored/,
    },
  },
});
