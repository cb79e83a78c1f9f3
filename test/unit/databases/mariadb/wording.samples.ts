import type { found } from '../../../../src/databases/mariadb/wording.ts';
import type { Samples } from '../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'dump-needs-force-option': [
    {
      client: 'mariadb',
      error: "ERROR 1396 (HY000) at line 12: Operation CREATE USER failed for 'root'@'localhost'",
    },
  ],
  'dump-lost-emoji': [
    { table: 'shop.posts', moreTables: 0, characterSet: 'utf8' },
    { table: 'shop.posts', moreTables: 2, characterSet: 'utf8mb3' },
  ],
};
