import type { found } from '../../../../../../src/pipeline/verify/checks/wording/database-integrity.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'integrity-no-tables': [{}, { account: 'shop' }],
  'integrity-check-incomplete': [
    {
      subject: 'db',
      checker: 'amcheck',
      checkedTables: 11,
      tables: 12,
      budgetSeconds: 600,
      unchecked: ['orders (the time budget ran out)'],
    },
  ],
};
