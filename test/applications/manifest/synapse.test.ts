// A real Synapse on Postgres, backed up with restic.
import { POSTGRES_IMAGE } from '../gitea/image.ts';
import { SYNAPSE_IMAGE } from '../synapse/image.ts';
import { MISSING_ROWS } from './support/findings.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'synapse',
  images: [SYNAPSE_IMAGE, POSTGRES_IMAGE],
  tool: 'restic',
  nights: 5,
  fillIn: { 'TODO-page': '_matrix/client/v3/profile/@owner:matrix.test', 'TODO-text': 'displayname' },
  faults: {
    'a missing key file': {
      job: ['exclude', '*.key'],
      finding: { code: 'production-secret-file-missing', params: { path: './data/matrix.test.signing.key' } },
    },
    'the dump of another database': { job: ['other_database'], finding: MISSING_ROWS },
  },
});
