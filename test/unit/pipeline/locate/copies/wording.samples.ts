import type { found } from '../../../../../src/pipeline/locate/copies/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

const ENV = { subject: '../.env', hasSecrets: true };
const STACK = { subject: '../stack.yml', hasSecrets: false };

export const samples: Samples<typeof found> = {
  'file-copy-missing': [ENV, STACK],
  'file-copy-unreadable': [{ ...ENV, error: 'permission denied' }],
  'file-copy-lacks-secrets': [
    { ...ENV, variables: ['APP_KEY', 'DB_PASSWORD'] },
    { subject: '../tls.key', hasSecrets: true, variables: [] },
  ],
  'file-copy-too-large': [{ ...ENV, backupPath: '/shop.tar', limitBytes: 16 * 2 ** 20 }],
  'file-copy-is-directory': [{ ...ENV, backupPath: '/srv/shop' }],
  'file-copy-differs': [
    { ...STACK, isInGit: true, variables: [], more: 0 },
    { ...ENV, backupPath: '/srv/shop/.env', variables: ['TZ', 'APP_KEY'], more: 3 },
    { ...ENV, variables: ['TZ'], more: 0 },
  ],
  'file-copies-unverifiable': [
    { files: [{ name: '../.env', ciSecret: 'SWARM_DRILL_FILE_ENV' }, { name: '../tls.key' }] },
  ],
  'no-secret-files': [],
};
