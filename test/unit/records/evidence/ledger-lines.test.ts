import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readLedger } from '../../../../src/records/history/ledger.ts';
import { reportsWith } from '../../../support/history/ledger.ts';

/** Some are long, and have characters of several bytes. */
const NAMES = [
  'a',
  '',
  'é'.repeat(50_000),
  'b',
  '…'.repeat(100_000),
  ...Array.from({ length: 1000 }, String),
];

test('finds lines of any length, and leaves out half a line at the end', async () => {
  await using reports = await reportsWith([]);
  const file = join(reports.path, 'ledger.jsonl');
  const lines = NAMES.map((run, entry) => JSON.stringify({ entry, event: 'start', run }));
  await writeFile(file, lines.map((line) => `${line}\n`).join(''));
  await appendFile(file, '{"half a li');
  const ledger = await readLedger(reports.path);
  expect(ledger.entries.map(({ run }) => run)).toEqual(NAMES);
  expect(ledger).toMatchObject({ lines: NAMES.length, damaged: [] });
});

test('finds no line without a ledger', async () => {
  await using reports = await reportsWith([]);
  expect(await readLedger(reports.path)).toMatchObject({ entries: [], lines: 0 });
});

test('takes the end of a run without its results for a damaged line, so that the other runs are read', async () => {
  await using reports = await reportsWith([]);
  const lines = ['start', 'end'].map((event, index) => JSON.stringify({ entry: index + 1, event, run: 'a' }));
  await writeFile(join(reports.path, 'ledger.jsonl'), lines.map((line) => `${line}\n`).join(''));
  expect(await readLedger(reports.path)).toMatchObject({ entries: [{ event: 'start' }], damaged: [2] });
});
