import type { found } from '../../../../../../src/pipeline/verify/trends/wording/comparison.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'no-earlier-counts': [],
  'no-comparable-counts': [],
  'only-size-compared': [],
  'restored-data-not-counted': [],
  'earlier-backup-unusable': [{ subject: 'uploads', error: 'repository is locked' }],
  'counts-file-unusable': [
    { error: 'dumps/shop.sql.counts, line 3: expected a number without spaces in it' },
  ],
  'counts-file-without-tables': [{ path: 'dumps/shop.sql.counts' }],
};
