import type { found } from '../../../../../../../src/pipeline/verify/baseline/stack/wording/deployment.ts';
import type { Samples } from '../../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'service-lacks-containers': [{ subject: 'web', difference: 'web has ended: non-zero exit (1)' }],
};
