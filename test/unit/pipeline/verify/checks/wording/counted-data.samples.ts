import type { found } from '../../../../../../src/pipeline/verify/checks/wording/counted-data.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'database-without-rows': [{ subject: 'db' }],
  'data-store-empty': [{ subject: 'cache', server: 'Redis', unit: 'keys' }],
  'data-store-not-counted': [{ subject: 'search', error: 'connection refused' }],
};
