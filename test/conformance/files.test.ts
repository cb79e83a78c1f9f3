// Every kind of drill on the rows of rows/files.ts.
import { describe } from 'vitest';
import { needs } from '../support/needs.ts';
import { FILE_ROWS } from './rows/files.ts';
import { NEEDS, testRows } from './support/test-rows.ts';

describe('files', needs(...NEEDS.files), () => {
  testRows('files', FILE_ROWS);
});
