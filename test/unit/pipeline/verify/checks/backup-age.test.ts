// A stored backup always has an age limit, unless the user has chosen it.
import { expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { backupIsRecent } from '../../../../../src/pipeline/verify/checks/backup-age.ts';
import { reasonsOf } from '../../../../support/findings.ts';

const [HOUR, DAY] = [3600, 86_400];
const daysAgo = (days: number): Date => new Date(Date.now() - days * DAY * 1000);

type Given = Partial<{ rpo: unknown; flag: number; isGivenDump: boolean; found: object }>;

/** @param backups how many days ago each was made, the newest first */
async function judge(backups: readonly number[], { rpo, found, ...context }: Given = {}) {
  const backupTimes = async () => backups.map((days) => Number(daysAgo(days)));
  const item = { path: '/shop.sql', changedAt: daysAgo(backups[0] ?? 0), doubts: [], backupTimes };
  const restored = { drill: { rpo }, found: { stored: [{ target: { name: 'db' }, item }], ...found } };
  const [check] = backupIsRecent(restored as never, { ...context, rpo: context.flag } as never);
  return check && runCheck(check);
}

const every = (days: number, newest: number, backups = 10) =>
  Array.from({ length: backups }, (_, index) => newest + index * days);

test.for<[string, number[], string]>([
  ['the only backup, from last night', [1], 'pass'],
  ['the only backup, 27 hours old', [27 / 24], 'unproven'],
  ['an hourly job that stopped 27 hours ago', every(1 / 24, 27 / 24), 'unproven'],
  ['a nightly job that is late', every(1, 1.9), 'pass'],
  ['a nightly job that has missed two nights', every(1, 2.1), 'unproven'],
  ['a job that died two years ago', every(1, 730), 'unproven'],
  ['a job that rests on weekends, on Monday', [2.9, 3.9, 4.9, 5.9, 6.9, 9.9, 10.9], 'pass'],
  ['a weekly job', every(7, 7.5), 'pass'],
  ['a weekly job that has missed its day', every(7, 8.5), 'unproven'],
  ['a monthly job', every(30, 29), 'pass'],
  [
    'a nightly job that stopped, beside the monthly backups that were kept',
    [...every(1, 5, 7), 35, 65],
    'unproven',
  ],
  ['two dumps that somebody made by hand, a year apart', [100, 465], 'unproven'],
])('without an RPO, %s', async ([, backups, result]) => {
  expect(await judge(backups)).toMatchObject({ result, required: true });
});

test('an overdue backup names the line to add', async () => {
  expect(reasonsOf(await judge(every(1, 730)))).toMatchObject([
    {
      code: 'backup-overdue',
      subject: 'db',
      params: { limitSeconds: expect.closeTo(2 * DAY, 0) },
      advice: [expect.stringContaining('`rpo: 8d`')],
    },
  ]);
});

test('a backup that is older than the RPO fails, whatever its schedule', async () => {
  const check = await judge(every(7, 2), { rpo: 26 * HOUR });
  expect(check?.result).toBe('fail');
  expect(reasonsOf(check)).toMatchObject([
    { code: 'backup-too-old', subject: 'db', params: { path: '/shop.sql', rpoSeconds: 26 * HOUR } },
  ]);
});

test('the RPO replaces the limit, and --rpo replaces the RPO', async () => {
  expect(await judge([31], { rpo: 40 * DAY })).toMatchObject({ result: 'pass' });
  expect(await judge([31], { rpo: DAY, flag: 40 * DAY })).toMatchObject({ result: 'pass' });
  expect(await judge([31], { flag: DAY, isGivenDump: true })).toMatchObject({ result: 'fail' });
});

test('a backup that the user has chosen may have any age', async () => {
  expect(await judge([730], { isGivenDump: true })).toBeUndefined();
  expect(await judge([730], { rpo: DAY, found: { at: '2025-01-01' } })).toBeUndefined();
});

test.for([
  [DAY, 'backup-too-old'],
  [undefined, 'backup-overdue'],
])('finds an old backup of the swarm with the RPO %s', async ([rpo, code]) => {
  const item = { path: '/swarm.age', changedAt: new Date(), doubts: [] };
  const swarm = { item, manifest: { createdAt: daysAgo(31).toISOString() } };
  const check = await judge([], { rpo, found: { stored: [], swarm } });
  expect(reasonsOf(check)).toMatchObject([{ code, subject: 'swarm', params: { path: '/swarm.age' } }]);
});
