// Every kind of drill on the rows of rows/sqlite.ts.
import { describe } from 'vitest';
import { needs } from '../support/needs.ts';
import { SQLITE_ROWS } from './rows/sqlite.ts';
import { NEEDS, testRows } from './support/test-rows.ts';

describe('SQLite', needs(...NEEDS.sqlite), () => {
  testRows('files', SQLITE_ROWS);
});
