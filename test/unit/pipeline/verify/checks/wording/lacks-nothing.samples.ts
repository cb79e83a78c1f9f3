import type { found } from '../../../../../../src/pipeline/verify/checks/wording/lacks-nothing.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'symlink-data-not-restored': [{ subject: 'uploads', symlinks: 2 }],
  'replica-volumes-not-restored': [
    { subject: 'worker', volume: 'data', tasks: 3 },
    { subject: 'agent', volume: 'data' },
  ],
};
