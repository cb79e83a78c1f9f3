import type { found } from '../../../../../../../src/pipeline/verify/baseline/job/rewrites/wording.ts';
import type { Samples } from '../../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'data-destroyed': [
    { subject: 'volume uploads', names: ['tmp/1.txt', 'tmp/2.txt'], total: 2, paths: ['uploads/tmp'] },
  ],
  'data-rewritten': [{ subject: 'database shop', names: ['orders'], total: 1, paths: ['db/orders'] }],
};
