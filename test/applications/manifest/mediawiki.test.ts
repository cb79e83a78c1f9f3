// A real MediaWiki on MariaDB, backed up with tar. Its keys are in LocalSettings.php, which is in git.
import { expect } from 'vitest';
import { MEDIAWIKI } from '../mediawiki/mediawiki.ts';
import { MISSING_ROWS, missingDirectory, outdatedFiles, undeclaredVolume } from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...MEDIAWIKI,
  tool: 'tar',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'd/d4'],
      finding: missingDirectory(expect.stringMatching(/^images\/d\b/)),
      path: 'd/d4',
    },
    'files that are three weeks old': { job: ['stale_files'], finding: outdatedFiles('images') },
    'the dump of another database': { job: ['other_database'], finding: MISSING_ROWS },
    'an undeclared volume': {
      job: ['undeclared_volume', 'mediawiki', '/var/www/html/images', 'thumb'],
      finding: undeclaredVolume('mediawiki_moved'),
    },
  },
});
