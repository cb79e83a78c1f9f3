// Every kind of drill on the rows of rows/mariadb.ts.
import { describe } from 'vitest';
import { needs } from '../../support/needs.ts';
import { MARIADB_ROWS } from '../rows/mariadb.ts';
import { NEEDS, testRows } from '../support/test-rows.ts';

describe('MariaDB', needs(...NEEDS.mariadb), () => {
  testRows('mariadb', MARIADB_ROWS);
});
