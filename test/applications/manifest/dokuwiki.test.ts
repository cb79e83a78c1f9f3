// A real DokuWiki, backed up with tar. It has no database.
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import {
  lostOwners,
  missingDirectory,
  missingPath,
  outdatedFiles,
  undeclaredVolume,
} from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  ...DOKUWIKI,
  tool: 'tar',
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'data/attic'],
      finding: missingDirectory('storage/data/…'),
      path: 'data/attic',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      finding: outdatedFiles('storage/data'),
    },
    'a missing key file': {
      job: ['exclude', 'data/meta/_htcookiesalt*'],
      finding: missingPath('storage/data/…'),
      path: '_htcookiesalt',
    },
    'a copy without owners': { job: ['without_owners'], finding: lostOwners('storage') },
    'an undeclared volume': {
      job: ['undeclared_volume', 'dokuwiki', '/storage', 'data/media'],
      finding: undeclaredVolume('dokuwiki_moved'),
    },
  },
});
