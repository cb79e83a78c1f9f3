import type { found } from '../../../../../../src/pipeline/verify/baseline/compare/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const database = 'database shop';
const account = { database, account: 'web', advice: 'Back up the roles' };

export const samples: Samples<typeof found> = {
  'database-not-restored': [
    { database, names: ['orders', 'tags'], total: 7, advice: 'Add it to the backup job' },
    { database, names: [], total: 0 },
  ],
  'database-unreadable': [{ database: 'database data/app.db', error: 'database disk image is malformed' }],
  'baseline-unreadable': [{ error: 'it changed during every attempt to copy it' }],
  'no-tables-to-compare': [],
  'no-accounts-to-compare': [],
  'table-missing': [{ database, table: 'tags', rows: 3 }],
  'rows-lost': [
    { database, table: 'orders', rows: 30, of: 50 },
    { database: 'the data of cache', table: '', rows: 5, of: 5 },
  ],
  'rows-changed': [{ database, table: 'orders', rows: 3, of: 50 }],
  'rows-added': [{ database, table: 'tags', rows: 1 }],
  'counter-lower': [{ database, name: 'sequence orders_id_seq' }],
  'definition-missing': [
    { database, name: 'procedure tidy', advice: 'Add `--routines --events` to the dump command' },
  ],
  'definition-differs': [{ database, name: 'PRAGMA user_version', difference: 'was "7", is "0"' }],
  'definition-added': [{ database, name: 'index open_orders' }],
  'line-endings-changed': [{ database, name: 'function total()' }],
  'comments-changed': [{ database, names: ['the comment on table public.orders'], total: 1 }],
  'defaults-changed': [{ database, name: 'the default character set or collation' }],
  'account-missing': [account],
  'privileges-lost': [{ ...account, names: ['the role writers', 'INSERT/SELECT on table orders'], total: 4 }],
  'password-rejected': [{ account: 'web', origins: ['DATABASE_URL of service web'] }],
  'password-hash-changed': [{ names: ['web'], total: 1 }],
  'password-untested': [{ names: ['web'], total: 1 }],
  'grants-changed': [{ database, names: ['role reports', 'the owner of table orders'], total: 9 }],
};
