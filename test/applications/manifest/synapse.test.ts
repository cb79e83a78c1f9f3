// A real Synapse on Postgres, backed up with restic.
import { POSTGRES_IMAGE } from '../gitea/image.ts';
import { SYNAPSE_IMAGE } from '../synapse/image.ts';
import { MISSING_ROWS, missingDirectory, outdatedFiles, undeclaredVolume } from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'synapse',
  images: [SYNAPSE_IMAGE, POSTGRES_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': '_matrix/client/v3/profile/@owner:matrix.test', 'TODO-text': 'displayname' },
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'media_store/local_content'],
      finding: missingDirectory('./data/media_store/…'),
      path: 'media_store/local_content',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      finding: outdatedFiles('./data/media_store'),
    },
    'a missing key file': {
      job: ['exclude', '*.key'],
      finding: { code: 'production-secret-file-missing', params: { path: './data/matrix.test.signing.key' } },
    },
    'the dump of another database': { job: ['other_database'], finding: MISSING_ROWS },
    'an undeclared volume': {
      job: ['undeclared_volume', 'synapse', '/data', 'media_store'],
      finding: undeclaredVolume('synapse_moved'),
    },
  },
});
