// The table of checks: what `restore` may run, and what the manual says about it.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type CheckRow, exemptionOf } from '../../../../../src/pipeline/verify/checks/row.ts';
import { CHECKS } from '../../../../../src/pipeline/verify/checks/table.ts';
import { ROOT } from '../../../../support/program.ts';

const row: CheckRow = { kind: 'new', stage: 'data', make: () => [], rule: [] };
const RUNNERS = ['yaml', 'dump', 'job', 'typescript', 'restore'] as const;

test('a new row runs everywhere', () => {
  expect(RUNNERS.filter((runner) => exemptionOf(row, runner))).toEqual([]);
});

test('`restore` skips a row that writes, without an exemption of its own', () => {
  const writing = { ...row, writes: 'it creates a table' };
  expect(RUNNERS.filter((runner) => exemptionOf(writing, runner))).toEqual(['restore']);
});

test('`restore` runs nothing of the stage that may destroy data', () => {
  const run = CHECKS.filter(
    (one) => one.stage === 'controls' && !exemptionOf(one, 'restore') && !one.readOnly,
  );
  expect(run).toEqual([]);
});

test('the manual lists every exemption; `npm run docs` writes them', async () => {
  const page = join(ROOT, 'docs/reference/checks.md');
  const marker = '<!-- npm run docs -->\n';
  const [before] = (await readFile(page, 'utf8')).split(marker);
  const names = {
    yaml: 'a drill file',
    dump: 'a drill of a dump alone',
    job: 'a backup job drill',
    typescript: 'a TypeScript drill',
    restore: '`restore`',
  };
  const rows = RUNNERS.map((runner) => {
    const skipped = CHECKS.filter((one) => exemptionOf(one, runner)).map(({ kind }) => `\`${kind}\``);
    return `| ${names[runner]} | ${skipped.join(', ')} |\n`;
  });
  await expect(`${before}${marker}\n| in | skipped |\n| --- | --- |\n${rows.join('')}`).toMatchFileSnapshot(
    page,
  );
});
