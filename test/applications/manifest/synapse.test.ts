// A real Synapse on Postgres, backed up with restic.
import { POSTGRES_IMAGE } from '../gitea/image.ts';
import { SYNAPSE_IMAGE } from '../synapse/image.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'synapse',
  images: [SYNAPSE_IMAGE, POSTGRES_IMAGE],
  tool: 'restic',
  fillIn: { 'TODO-page': '_matrix/client/v3/profile/@owner:matrix.test', 'TODO-text': 'displayname' },
  faults: {
    'an excluded subdirectory': {
      job: ['exclude', 'media_store/local_content'],
      reason: /the directory \.\/data\/media_store\/… is missing/,
      path: 'media_store/local_content',
    },
    'files that are three weeks old': {
      job: ['stale_files'],
      reason: /in \.\/data\/media_store are missing or outdated/,
    },
    'a missing key file': {
      job: ['exclude', '*.key'],
      reason: /file \.\/data\/matrix\.test\.signing\.key is missing/,
    },
    'the dump of another database': { job: ['other_database'], reason: /table \w+ \(db\): .*production had/ },
    'an undeclared volume': {
      job: ['undeclared_volume', 'synapse', '/data', 'media_store'],
      reason: /the volume synapse_moved is not restored/,
    },
  },
});
