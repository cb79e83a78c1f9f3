import type { found } from '../../../../../src/databases/postgres/load/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'dump-has-log-messages': [],
  'dump-locales-created': [{ locales: ['de_DE.UTF-8'] }],
  'dump-sets-sequence-behind': [{ sequence: 'statuses_id_seq', column: 'statuses.id' }],
  'materialized-view-not-refreshed': [
    { view: 'public.near_tools', error: 'could not connect to server "hq"' },
  ],
};
