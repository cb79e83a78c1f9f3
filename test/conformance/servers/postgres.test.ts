// Every kind of drill on the rows of rows/postgres.ts.
import { describe } from 'vitest';
import { needs } from '../../support/needs.ts';
import { POSTGRES_ROWS } from '../rows/postgres.ts';
import { NEEDS, testRows } from '../support/test-rows.ts';

describe('Postgres', needs(...NEEDS.postgres), () => {
  testRows('postgres', POSTGRES_ROWS);
});
