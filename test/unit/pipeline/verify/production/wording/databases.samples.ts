import type { found } from '../../../../../../src/pipeline/verify/production/wording/databases.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'production-database-missing': [{ subject: 'db', database: 'billing', tables: 12, rows: 4310 }],
  'production-data-not-restored': [{ subject: 'cache' }],
  'database-not-counted-in-production': [{ subject: 'search', reason: 'its command was never tested' }],
  'production-database-not-fully-counted': [{ subject: 'db', reason: 'its container is not running' }],
  'database-not-counted-after-restore': [{ subject: 'db', reason: 'only a part of its files was restored' }],
  'no-restored-table-in-manifest': [],
};
