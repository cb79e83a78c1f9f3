// A real Synapse on SQLite, whose database restic copies while it is open.
import { expect } from 'vitest';
import { SYNAPSE_IMAGE } from '../synapse/image.ts';
import { testWithManifest } from './support/suite.ts';

testWithManifest({
  name: 'synapse',
  images: [SYNAPSE_IMAGE],
  tool: 'restic',
  compose: 'compose-sqlite.yml',
  overrides: "unset -f dump; database='{ name: sqlite3, args: { database: /data/homeserver.db } }'",
  fillIn: { 'TODO-page': '_matrix/client/v3/profile/@owner:matrix.test', 'TODO-text': 'displayname' },
  faults: {
    'a database without its WAL': {
      job: ['exclude', 'homeserver.db-*'],
      finding: {
        code: expect.toBeOneOf([
          'fewer-rows-than-production',
          'production-table-missing',
          'production-database-missing',
        ]),
      },
    },
  },
});
