import type { found } from '../../../../../src/pipeline/restore/wording/dumps.ts';
import type { Samples } from '../../../../support/findings.ts';

const SUBSTITUTE = { image: 'postgres:15-alpine', software: 'PostgreSQL 17' };

export const samples: Samples<typeof found> = {
  'dump-newer-than-image': [{ ...SUBSTITUTE, dumpVersion: '17.6' }],
  'dump-loaded-into-substitute': [SUBSTITUTE],
  'dump-loaded-into-other-version': [{ image: 'postgres:17' }, { image: 'mysql:5.5', stated: 'mysql:5.1' }],
  'dump-roles-created': [{ roles: ['anon', 'authenticated'] }],
  'dump-needs-extension': [{ image: 'postgres:17', extensions: ['pg_graphql', 'supabase_vault'] }],
  'dump-needs-other-server': [
    { image: 'postgres:17', error: 'invalid LC_COLLATE locale name: "German_Germany.1252"' },
  ],
  'database-logins-not-tested': [
    { error: 'the drill cannot sign in: permission denied. This error says nothing about the backup.' },
  ],
  'dump-load-warning': [{ warning: 'ERROR: unrecognized configuration parameter "transaction_timeout"' }],
};
