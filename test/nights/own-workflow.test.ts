// The workflow of this repository. No test can run it.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lintWorkflow } from '../support/actionlint.ts';
import { ROOT } from '../support/program.ts';

test('passes actionlint', async (context) => {
  const text = await readFile(join(ROOT, '.github/workflows/ci.yml'), 'utf8');
  expect(lintWorkflow(context, text)).toEqual([]);
});
