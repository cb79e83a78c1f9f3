import type { found } from '../../../../../../src/pipeline/verify/application/wording/databases.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'database-created-after-restore': [{ subject: 'db', database: 'cache' }],
  'dump-loaded-into-unused-database': [{ subject: 'db', database: 'shop', loadedInto: 'postgres' }],
  'no-database-has-tables': [],
};
