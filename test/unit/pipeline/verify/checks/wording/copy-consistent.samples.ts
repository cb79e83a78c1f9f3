import type { found } from '../../../../../../src/pipeline/verify/checks/wording/copy-consistent.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'stored-copy-of-running-server': [{ subject: 'db', server: 'Postgres' }],
};
