import type { found } from '../../../../../../src/pipeline/verify/production/wording/manifests.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'project-not-in-manifest': [{ project: 'shop' }],
  'service-not-in-manifest': [{ subject: 'uploads', services: ['web'] }],
  'swarm-node-without-manifest': [{ subject: 'web-2' }],
  'production-mount-not-fully-listed': [{ subject: 'uploads', reason: 'permission denied' }],
  'manifest-of-other-projects': [],
};
