import type { found } from '../../../../src/drill/writes/wording.ts';
import type { Samples } from '../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'acknowledged-write-missing': [{ id: 'order-17' }],
  'write-after-backup-present': [{ id: 'order-42' }],
  'write-after-backup-missing': [{ id: 'order-42' }],
};
