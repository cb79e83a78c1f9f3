import type { found } from '../../../../../../src/pipeline/verify/checks/wording/gaps.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'data-not-restored': [
    { subject: 'uploads', reason: 'the drill has no restore target for uploads (used by service web)' },
  ],
};
