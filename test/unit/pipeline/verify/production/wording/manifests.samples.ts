import type { found } from '../../../../../../src/pipeline/verify/production/wording/manifests.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'project-not-in-manifest': [{ project: 'shop' }],
  'manifest-of-other-projects': [],
};
