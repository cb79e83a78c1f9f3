// A real DokuWiki, backed up with tar. It has no database.
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import { lostOwners, missingDirectory } from './support/findings.ts';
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
    'a copy without owners': { job: ['without_owners'], finding: lostOwners('storage') },
  },
});
