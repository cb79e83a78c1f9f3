import type { found } from '../../../../../../src/pipeline/verify/checks/wording/gaps.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'data-not-restored': [{ subject: 'uploads', target: { name: 'uploads', services: ['web'] } }],
  'unused-data-not-restored': [{ subject: '/wiki-*.sql', isDump: true, database: 'wiki' }],
  'left-out-data-not-restored': [{ subject: 'music', service: 'radio', pattern: '/volumes/shop_music' }],
  'left-out-data-search-failed': [
    { subject: 'music', service: 'radio', error: 'restic: repository is already locked' },
  ],
};
