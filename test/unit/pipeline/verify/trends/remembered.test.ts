import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  contentsFile,
  readContents,
  rememberContents,
} from '../../../../../src/pipeline/verify/trends/remembered.ts';
import type { Contents } from '../../../../../src/model/contents.ts';

let reports: string;
let file: string;
beforeEach(async () => {
  reports = await mkdtemp(join(tmpdir(), 'swarm-drill-contents-'));
  file = contentsFile(reports, 'shop');
});
afterEach(() => rm(reports, { recursive: true }));

const night = (day: number, more: Partial<Contents> = {}): Contents => ({
  takenAt: new Date(Date.UTC(2026, 0, day, 2)).toISOString(),
  backup: `snapshot ${day}`,
  release: 'abc',
  amounts: { tables: { orders: day } },
  flaws: {},
  ...more,
});

test('keeps what backups had in the order in which they were made, and replaces one that is there', async () => {
  await rememberContents(file, { db: [night(3), night(1)] });
  await rememberContents(file, { db: [night(2), night(3, { backup: 'again' })], uploads: [night(1)] });
  const known = await readContents(file);
  expect(known['db']?.map(({ backup }) => backup)).toEqual(['snapshot 1', 'snapshot 2', 'again']);
  expect(known['uploads']).toEqual([night(1)]);
});

test('keeps definitions that did not change once, and gives them back for each backup', async () => {
  const definitions = { 'view monthly': 'aaaaaaaaaaaa', 'role reporting': 'bbbbbbbbbbbb' };
  const changed = { 'view monthly': 'cccccccccccc' };
  const nights = [
    night(1, { definitions }),
    night(2, { definitions }),
    night(3),
    night(4, { definitions }),
    night(5, { definitions: changed }),
  ];
  await rememberContents(file, { db: nights });
  expect((await readFile(file, 'utf8')).match(/role reporting/g)).toHaveLength(1);
  expect((await readContents(file))['db']).toEqual(nights);
});

test('keeps sixty backups', async () => {
  await rememberContents(file, { db: Array.from({ length: 70 }, (_, index) => night(index + 1)) });
  const kept = (await readContents(file))['db'] ?? [];
  expect([kept.length, kept[0]?.backup]).toEqual([60, 'snapshot 11']);
});

test('a damaged file is as good as none, and the next drill writes a new one', async () => {
  await rememberContents(file, { db: [night(1)] });
  await writeFile(file, (await readFile(file, 'utf8')).slice(0, -20));
  expect(await readContents(file)).toEqual({});
  await rememberContents(file, { db: [night(2)] });
  expect((await readContents(file))['db']).toEqual([night(2)]);
});
