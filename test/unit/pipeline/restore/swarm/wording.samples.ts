import type { found } from '../../../../../src/pipeline/restore/swarm/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'swarm-id-changed': [{ expected: 'k3v9x1c7qz0m', id: 'p8d2h5n4wy6t' }],
  'swarm-object-missing': [{ kind: 'secret', subject: 'db_password' }],
};
