// The record of messages next to the ledger: what is in it, and that it does not grow for ever.
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Delivery } from '../../../../../src/records/nights/notify/notify.ts';
import {
  LONGEST_FILE,
  NOTIFICATIONS_FILE,
  recordDeliveries,
} from '../../../../../src/records/nights/notify/record.ts';
import { brokenNight, RUN } from '../../../../support/notify.ts';

let reports: string;
beforeEach(async () => {
  reports = await mkdtemp(join(tmpdir(), 'swarm-drill-notifications-'));
});
afterEach(() => rm(reports, { recursive: true }));

const delivery = (target: string, result: Delivery['result'] = 'delivered'): Delivery => ({
  target,
  kind: 'slack',
  result,
  reason: null,
  hint: null,
  seconds: 0.1,
});

async function readLines(): Promise<{ target: string; run?: string }[]> {
  const text = await readFile(join(reports, NOTIFICATIONS_FILE), 'utf8');
  expect(text.endsWith('\n')).toBe(true);
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { target: string });
}

test('adds a line for each target that was sent to', async () => {
  await recordDeliveries(reports, brokenNight(), [delivery('first'), delivery('second', 'skipped')]);
  await recordDeliveries(reports, brokenNight(), [delivery('third', 'failed')]);
  expect(await readLines()).toMatchObject([
    { event: 'end', run: RUN, target: 'first', result: 'delivered' },
    { event: 'end', run: RUN, target: 'third', result: 'failed' },
  ]);
});

test('removes the older half of a file that is too long, and no part of a line', async () => {
  const line = (number: number): string =>
    `${JSON.stringify({ target: `old ${number} ${'é'.repeat(99)}` })}\n`;
  let text = '';
  for (let number = 0; text.length < LONGEST_FILE; number++) text += line(number);
  await writeFile(join(reports, NOTIFICATIONS_FILE), text);
  const last = JSON.parse(text.trim().split('\n').at(-1) ?? '') as object;
  await Promise.all(
    ['new 1', 'new 2'].map((name) => recordDeliveries(reports, brokenNight(), [delivery(name)])),
  );
  const lines = await readLines();
  expect(
    lines
      .slice(-2)
      .map(({ target }) => target)
      .toSorted(),
  ).toEqual(['new 1', 'new 2']);
  expect(lines.at(-3)).toEqual(last);
  const { size } = await stat(join(reports, NOTIFICATIONS_FILE));
  expect(size).toBeGreaterThan(LONGEST_FILE / 2 - 1000);
  expect(size).toBeLessThan(LONGEST_FILE / 2 + 1000);
});
