import type { found } from '../../../../../src/databases/common/wording/integrity.ts';
import type { Samples } from '../../../../support/findings.ts';

const ORDERS = { subject: 'db', table: 'orders' };
const SOME = { tables: ['orders'], more: 0 };

export const samples: Samples<typeof found> = {
  'table-rows-unreadable': [ORDERS],
  'table-corrupt': [
    { ...ORDERS, checker: 'amcheck' },
    { ...ORDERS, checker: 'CHECK TABLE' },
  ],
  'table-index-corrupt': [{ ...ORDERS, index: 'orders_pkey' }],
  'table-page-corrupt': [ORDERS],
  'table-crashes-server': [ORDERS],
  'integrity-out-of-time': [
    { tables: ['orders', 'pages', 'letters'], more: 4 },
    { tables: [], more: 0 },
  ],
  'integrity-checker-failed': [SOME, { ...SOME, sqlState: '53200' }],
  'integrity-database-inaccessible': [{ tables: ['archive.*'], more: 0 }],
  'integrity-session-ended': [SOME],
  'integrity-checker-interrupted': [SOME],
  'integrity-amcheck-unavailable': [SOME],
  'integrity-engine-unsupported': [SOME],
  'integrity-plugin-missing': [SOME],
  'integrity-privilege-missing': [SOME],
  'integrity-index-out-of-order': [SOME],
  'integrity-table-needs-upgrade': [SOME],
  'integrity-table-locked': [SOME],
  'integrity-table-dropped': [SOME],
};
