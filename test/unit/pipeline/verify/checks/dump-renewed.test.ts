// A dump without a date in it looks new each time it is copied. The dumps here are real files in a directory source.
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { dumpsAreRenewed } from '../../../../../src/pipeline/verify/checks/dump-renewed.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { writeAccepted } from '../../../../../src/pipeline/verify/trends/accepted.ts';
import { DAY } from '../../../../../src/sources/age.ts';
import { openStore } from '../../../../../src/sources/open.ts';
import { pickItem } from '../../../../../src/sources/pick.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'renewed-'));
});
afterEach(() => rm(directory, { recursive: true }));

const timeOf = (night: number): Date => new Date(Date.UTC(2026, 0, 1, 2) + night * DAY);
const dayOf = (night: number): string => timeOf(night).toISOString().slice(0, 10);
const dumpOf = (value: number | string): string => `INSERT INTO orders VALUES ('${value}');\n`;

async function write(night: number, content: string | Buffer, name = `shop-${dayOf(night)}.sql`) {
  const file = join(directory, 'dumps', name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, content);
  await utimes(file, timeOf(night), timeOf(night));
}

async function writeNights(values: readonly (number | string)[]): Promise<void> {
  for (const [night, value] of values.entries()) await write(night, dumpOf(value));
}

/** Returns undefined if the drill has no such check. */
async function drill(path = '/shop-*.sql', more: object = {}) {
  // Drills are told apart by their times.
  await sleep(2);
  const from = { directory: 'dumps' };
  const store = await openStore(from, { base: directory });
  const item = await pickItem(store, path, { now: new Date() });
  const target = { kind: 'dump', name: 'db', path, from, ...more };
  const restored = { found: { stored: [{ target, item, store }] }, session: { stacks: [] } };
  const context = { drillFile: join(directory, 'shop.drill.yml'), reports: directory };
  const [check] = dumpsAreRenewed(restored as unknown as RestoredStacks, context);
  return check && runCheck(check);
}

const PASS = { result: 'pass' };
const IDLE = { result: 'unproven', required: true, reasons: [{ code: 'dump-unchanged', subject: 'db' }] };

test('a week of the same dump is a doubt in the first drill, with both dates and an `accept` command', async () => {
  await writeNights([1, 1, 1, 1, 1, 1, 1, 1]);
  expect(await drill()).toMatchObject({
    ...IDLE,
    reasons: [{ code: 'dump-unchanged', params: { since: dayOf(0), date: dayOf(7) } }],
    findings: [{ accept: expect.stringContaining(' accept shop db/idle ') as string }],
  });
});

test.for([
  ['has been the same for six days', [0, 1, 1, 1, 1, 1, 1, 1]],
  ['changes without another size', [1, 2, 3, 4, 5, 6, 7, 8]],
  ['was different in the middle of the week', [1, 1, 1, 1, 2, 1, 1, 1]],
  ['is new tonight', [1, 1, 1, 1, 1, 1, 1, 1, 'x'.repeat(100)]],
] as const)('a dump passes if it %s', async ([, values]) => {
  await writeNights(values);
  expect(await drill()).toMatchObject(PASS);
});

test('a dump with its own date has no such check', async () => {
  await write(0, `-- Started on ${dayOf(0)} 02:00:00 UTC\n${dumpOf(1)}`);
  expect(await drill()).toBeUndefined();
});

test('compressing the old dump again does not make it new', async () => {
  for (let night = 0; night < 8; night++) {
    const packed = gzipSync(dumpOf(1));
    // gzip stores the time of the file here.
    packed.writeUInt32LE(Number(timeOf(night)) / 1000, 4);
    await write(night, packed, `shop-${dayOf(night)}.sql.gz`);
  }
  expect(await drill('/shop-*.sql.gz')).toMatchObject(IDLE);
});

test('a directory with a dump of each table is compared by the contents of its files', async () => {
  const writeNight = async (night: number, value: number): Promise<void> => {
    await write(night, dumpOf(1), `${dayOf(night)}/customers.sql`);
    await write(night, dumpOf(value), `${dayOf(night)}/orders.sql`);
    await write(night, `night ${night}`, `${dayOf(night)}/backup.log`);
  };
  for (let night = 0; night < 8; night++) await writeNight(night, 1);
  expect(await drill('/2026-*')).toMatchObject(IDLE);
  await writeNight(8, 2);
  expect(await drill('/2026-*')).toMatchObject(PASS);
});

test('an export of SQLite is a dump, and a plain copy of its volume is none', async () => {
  for (let night = 0; night < 8; night++)
    for (const folder of ['exports', 'data']) await write(night, 'rows', `${dayOf(night)}/${folder}/shop.db`);
  const sqlite = {
    database: 'sqlite',
    service: { mounts: [] },
    file: { volume: 'data', mountedAt: '/data', path: 'shop.db' },
  };
  expect(await drill('/2026-*/data/shop.db', sqlite)).toMatchObject({ notChecked: true, required: false });
  expect(await drill('/2026-*/exports/shop.db', sqlite)).toMatchObject(IDLE);
});

test('a damaged older dump is no fault of the newest one', async () => {
  const packed = gzipSync(dumpOf(1));
  await write(0, packed.subarray(0, -9), `shop-${dayOf(0)}.sql.gz`);
  await write(1, packed, `shop-${dayOf(1)}.sql.gz`);
  expect(await drill('/shop-*.sql.gz')).toMatchObject({ notChecked: true, required: false });
});

test('drills remember a dump that the job overwrites, and an acceptance ends when it changes', async () => {
  const night = async (number: number, value: number) => {
    await write(number, dumpOf(value), 'shop.sql');
    return drill('/shop.sql');
  };
  expect(await night(0, 1)).toMatchObject({ notChecked: true, reasons: [{ code: 'no-earlier-dump' }] });
  expect(await night(6, 1)).toMatchObject(PASS);
  expect(await night(7, 1)).toMatchObject(IDLE);
  const at = new Date().toISOString();
  const idle = { of: '/dumps', kind: 'flaws', name: 'db/idle', before: 0, now: 1, once: true } as const;
  await writeAccepted(join(directory, 'shop.drill.yml'), [
    { ...idle, takenAt: at, at, by: 'a test', because: 'an archive' },
  ]);
  expect(await night(8, 1)).toMatchObject(PASS);
  expect(await night(40, 1)).toMatchObject(PASS);
  expect(await night(41, 2)).toMatchObject(PASS);
  expect(await night(48, 2)).toMatchObject(IDLE);
});
