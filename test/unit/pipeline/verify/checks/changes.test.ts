// Only a first backup may be left without a comparison: whatever else prevents it makes the drill inconclusive.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { writeAccepted } from '../../../../../src/pipeline/verify/trends/accepted.ts';
import { countFiles } from '../../../../../src/pipeline/verify/trends/count-files.ts';
import { contentsFile, readContents } from '../../../../../src/pipeline/verify/trends/remembered.ts';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import type { Accepted } from '../../../../../src/model/contents.ts';
import { hasAllOfBefore } from '../../../../../src/pipeline/verify/checks/changes.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { BECAUSE } from '../../../../../src/pipeline/verify/trends/wording/because.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'changes-'));
});
afterEach(() => rm(directory, { recursive: true }));

const pictures = (number: number) =>
  Array.from({ length: number }, (_, index) => ({
    path: `${index}.jpg`,
    type: 'file',
    bytes: 9,
    uid: 0,
    gid: 0,
    mode: 0o644,
  }));

/** A backup of a volume, with what the store lists of the nights before. */
function nightOf(day: number, files: number, earlier: () => Iterable<object> = () => []) {
  const changedAt = new Date(Date.UTC(2026, 0, day));
  const entries = pictures(files);
  const beside = async () => undefined;
  return {
    changedAt,
    kind: 'directory' as const,
    entries,
    bytes: 9 * files,
    pointName: `snapshot ${day}`,
    beside,
    earlier,
  };
}

interface Situation {
  readonly store?: object;
  /** Where the backup is. */
  readonly from?: object;
  /** The older backup that was asked for. */
  readonly at?: string;
  /** As the drill names the backup. */
  readonly path?: string;
}

async function compare(
  item: ReturnType<typeof nightOf>,
  { store = {}, from = { restic: '/backups' }, at, path = '/uploads' }: Situation = {},
) {
  const target = { kind: 'files', name: 'uploads', path, from };
  const [check] = hasAllOfBefore(
    {
      found: { stored: [{ target, item, store }], at },
      data: { entries: new Map([['uploads', { counted: countFiles(item.entries) }]]) },
      servers: new Map(),
      session: { stacks: [], leftOut: new Set() },
      drill: {},
      seconds: 1,
    } as unknown as RestoredStacks,
    { drillFile: join(directory, 'shop.drill.yml'), reports: directory },
  );
  if (!check) throw new Error('there is no check');
  return runCheck(check);
}

test('a dump is not checked if only the size of the earlier one is known', async () => {
  const item = { ...nightOf(2, 40, () => [{ ...nightOf(1, 40), kind: 'file' }]), kind: 'file' };
  const target = { kind: 'dump', name: 'db', path: '/shop.sql', from: { restic: '/backups' } };
  const counted = { amounts: { tables: { orders: 500 } }, flaws: {} };
  const checks = hasAllOfBefore(
    {
      found: { stored: [{ target, item, store: {} }] },
      data: { entries: new Map([['db', { kind: 'dump', counted }]]) },
      servers: new Map(),
      session: { stacks: [], leftOut: new Set() },
    } as unknown as RestoredStacks,
    // The earlier dump can only be counted by loading it over the restored data.
    { drillFile: join(directory, 'shop.drill.ts'), reports: directory, mayDestroy: false },
  );
  expect(await Promise.all(checks.map((check) => runCheck(check)))).toMatchObject([
    { notChecked: true, required: false, reasons: [{ code: 'only-size-compared' }] },
  ]);
});

describe('a fall that only a short history would excuse', () => {
  /** As with tar files, the first drill lists only one earlier backup. @param files the newest first */
  function archives(files: readonly number[], day = 20): ReturnType<typeof nightOf> {
    const [own = 0, ...others] = files;
    const earlier = () => (others.length === 0 ? [] : [archives(others, day - 1)]);
    return Object.assign(nightOf(day, own, earlier), { isSlow: true });
  }

  test('is judged by more of the stored backups, which the next drill remembers', async () => {
    expect(await compare(archives([80, 100, 99, 98, 97, 96, 95, 94, 93, 92, 91]))).toMatchObject({
      result: 'fail',
      comparison: { counted: 8 },
    });
    expect((await readContents(contentsFile(directory, 'shop')))['uploads']).toHaveLength(9);
  });

  test('passes if they show that the number varies', async () => {
    expect(await compare(archives([80, 100, 70, 95]))).toMatchObject({
      result: 'pass',
      comparison: { counted: 3 },
    });
  });

  test('is the only reason to count more', async () => {
    expect(await compare(archives([99, 100, 70, 95]))).toMatchObject({
      result: 'pass',
      comparison: { counted: 1 },
    });
  });

  test('is a doubt if the others can’t be read', async () => {
    const locked = nightOf(19, 100, () => {
      throw new Error('repository is locked');
    });
    expect(
      await compare(
        Object.assign(
          nightOf(20, 80, () => [locked]),
          { isSlow: true },
        ),
      ),
    ).toMatchObject({
      result: 'unproven',
      required: true,
      reasons: [
        { code: 'folder-lost-files', is: 'doubt', params: { because: BECAUSE.shortHistory(1) } },
        { code: 'earlier-backup-unusable', is: 'remark' },
      ],
    });
  });

  test.for([
    [1, 'pass'],
    [2, 'unproven'],
  ] as const)('in a run that must not load a dump, with %i earlier ones: %s', async ([stored, result]) => {
    const dump = (day: number): object => ({
      ...nightOf(day, 40, () => (day > 20 - stored ? [dump(day - 1)] : [])),
      kind: 'file',
    });
    const night = (day: number, orders: number) => {
      const target = { kind: 'dump', name: 'db', path: '/shop.sql', from: { restic: '/backups' } };
      const counted = { amounts: { tables: { orders } }, flaws: {} };
      const [check] = hasAllOfBefore(
        {
          found: { stored: [{ target, item: dump(day), store: {} }] },
          data: { entries: new Map([['db', { kind: 'dump', counted }]]) },
          servers: new Map(),
          session: { stacks: [], leftOut: new Set() },
          drill: {},
          seconds: 1,
        } as unknown as RestoredStacks,
        { drillFile: join(directory, 'shop.drill.ts'), reports: directory, mayDestroy: false },
      );
      return check && runCheck(check);
    };
    await night(19, 900);
    expect(await night(20, 700)).toMatchObject({ result, required: true, comparison: { counted: 1 } });
  });
});

test('the first backup has nothing to be compared with', async () => {
  expect(await compare(nightOf(1, 40))).toMatchObject({
    result: 'unproven',
    required: false,
    reasons: [{ code: 'no-earlier-counts' }],
  });
});

test('a store that can’t say what the nights before had leaves a drill inconclusive, unless drills have counted them', async () => {
  const silent = () => {
    throw new Error('repository is locked');
  };
  expect(await compare(nightOf(2, 40, silent))).toMatchObject({
    result: 'unproven',
    required: true,
    reasons: [
      { code: 'earlier-backup-unusable', subject: 'uploads', params: { error: 'repository is locked' } },
    ],
  });
  expect(await compare(nightOf(3, 40, silent))).toMatchObject({
    result: 'pass',
    excluded: [{ what: 'repository is locked' }],
  });
  expect(await compare(nightOf(4, 0, silent))).toMatchObject({ result: 'fail', required: true });
});

test('what a drill found missing stays known when the store lists that backup again', async () => {
  const second = nightOf(2, 1, () => [nightOf(1, 40)]);
  expect(await compare(second)).toMatchObject({ result: 'fail' });
  expect(await compare(nightOf(3, 1, () => [second]))).toMatchObject({ result: 'fail' });
  const { uploads = [] } = await readContents(contentsFile(directory, 'shop'));
  expect(uploads.map(({ losses }) => losses?.map(({ kind }) => kind))).toEqual([
    undefined,
    ['folders'],
    ['folders'],
  ]);
});

test('files that were cut off stay a loss until they are whole again, and are named', async () => {
  const entriesOf = (bytes: number) =>
    pictures(40).map((one, index) => (index < 2 ? { ...one, bytes } : one));
  const night = (day: number, bytes: number, earlier = () => [nightOf(day - 1, 40)]) => ({
    ...nightOf(day, 40, earlier as () => Iterable<object>),
    entries: entriesOf(bytes),
  });
  // The store still has the first night.
  const first = { id: '1', name: 'snapshot 1', host: undefined, series: '', evidence: [] };
  const uploads = { path: '/uploads', type: 'directory', bytes: 0, changedAt: Date.UTC(2026, 0, 1) };
  const store = {
    name: 'store',
    points: async () => [
      {
        ...first,
        evidence: [{ at: Date.UTC(2026, 0, 1), within: 0, by: 'the snapshot' }],
        list: async () => [uploads],
        listAll: async () => pictures(40).map((one) => ({ ...one, path: `/uploads/${one.path}` })),
      },
    ],
  };
  await compare(nightOf(2, 40, () => [nightOf(1, 40)]));
  const cut = {
    result: 'fail',
    reasons: [
      { code: 'files-became-smaller', is: 'fault' },
      { code: 'smaller-file-examples', is: 'remark', params: { paths: ['…'] } },
    ],
    comparison: { changes: [{ isLoss: false }, { isLoss: true }] },
  };
  expect(await compare(night(3, 4), { store })).toMatchObject(cut);
  expect(
    await compare(
      night(4, 4, () => [night(3, 4)]),
      { store },
    ),
  ).toMatchObject(cut);
  expect(
    await compare(
      night(5, 9, () => [night(4, 4)]),
      { store },
    ),
  ).toMatchObject({ result: 'pass' });
});

test.for([
  [9, false, 'pass'],
  [4, false, 'fail'],
  [4, true, 'fail'],
] as const)(
  'compares a file of %i bytes with the only earlier backup (drilled: %s)',
  async ([bytes, isDrilled, result]) => {
    if (isDrilled) await compare(nightOf(1, 40));
    const entries = pictures(40).map((one, index) => (index === 0 ? { ...one, bytes } : one));
    expect(await compare({ ...nightOf(2, 40, () => [nightOf(1, 40)]), entries })).toMatchObject({ result });
  },
);

test('a smaller file in the second copy of a job that preserves no times is left to a person', async () => {
  const copy = (day: number, bytes: number) =>
    pictures(40).map((one, index) => ({ ...one, changedAt: day, ...(index === 0 && { bytes }) }));
  const first = { ...nightOf(1, 40), entries: copy(1, 9) };
  expect(await compare({ ...nightOf(2, 40, () => [first]), entries: copy(2, 4) })).toMatchObject({
    result: 'unproven',
    required: true,
  });
});

test('a damaged file of accepted changes leaves a drill inconclusive', async () => {
  await writeFile(join(directory, 'shop.accepted.json'), '{ "accepted": 1, "changes": [\n<<<<<<< HEAD\n');
  const night = nightOf(2, 40, () => [nightOf(1, 40)]);
  expect(await compare(night)).toMatchObject({ result: 'unproven', required: true });
  await rm(join(directory, 'shop.accepted.json'));
  expect(await compare(night)).toMatchObject({ result: 'pass', required: true });
});

describe('the newest backup is older than the one that came back last', () => {
  const GONE = 'the newest backup is older than snapshot 3 of 2026-01-03 00:00 UTC, which came back before';
  const backup = 'snapshot 3 of 2026-01-03 00:00 UTC';
  const older = nightOf(2, 40, () => [nightOf(1, 40)]);
  const accepted: Accepted = {
    of: 'uploads',
    kind: 'flaws',
    name: GONE,
    before: 0,
    now: 1,
    takenAt: '2026-01-03T00:00:00.000Z',
    because: 'it was broken',
    by: 'Ada',
    at: '2026-01-03T09:00:00.000Z',
  };
  beforeEach(async () => {
    expect(await compare(nightOf(3, 40, () => [older]))).toMatchObject({ result: 'pass' });
  });

  test('it is a loss each night, until there is a newer one', async () => {
    for (const _night of [1, 2])
      expect(await compare(older)).toMatchObject({
        result: 'fail',
        reasons: [{ code: 'newest-backup-gone', subject: 'uploads', is: 'fault', params: { backup } }],
        comparison: { changes: [{ isLoss: true, accept: expect.stringContaining(GONE) as string }] },
      });
    expect(await compare(nightOf(4, 40))).toMatchObject({ result: 'pass' });
  });

  test('nothing is missing from the older one: `--last-good` may offer it', async () => {
    await compare(older);
    const { uploads = [] } = await readContents(contentsFile(directory, 'shop'));
    expect(uploads.map(({ losses = [], isGone }) => [losses.length, isGone])).toEqual([
      [0, undefined],
      [0, undefined],
      [0, true],
    ]);
  });

  test('somebody removed it on purpose', async () => {
    await writeAccepted(join(directory, 'shop.drill.yml'), [accepted]);
    expect(await compare(older)).toMatchObject({
      result: 'pass',
      reasons: [
        {
          code: 'newest-backup-gone',
          subject: 'uploads',
          is: 'remark',
          params: { backup, because: BECAUSE.accepted('it was broken') },
        },
      ],
      comparison: { changes: [{ isLoss: false }] },
    });
  });

  test('an older one was asked for', async () => {
    expect(await compare(older, { at: '2026-01-02' })).toMatchObject({ result: 'pass' });
  });

  test('in a directory, where all backups have one name, the date of a backup tells them apart', async () => {
    const inDirectory = (datedBy: string) => ({ ...older, datedBy, pointName: 'snapshot 3' });
    const from = { directory: '/backups' };
    expect(await compare(inDirectory('its name'), { from })).toMatchObject({ result: 'fail' });
    // Somebody deleted the newest picture.
    expect(await compare(inDirectory('its newest file'), { from })).toMatchObject({ result: 'pass' });
  });
});

test('a drill that now names the folder in a tar has lost nothing: all files were in it before', async () => {
  const inFolder = nightOf(1, 40);
  const entries = inFolder.entries.map((one) => ({ ...one, path: `uploads/${one.path}` }));
  await compare({ ...inFolder, entries }, { path: '/uploads.tar.gz' });
  const named = '/uploads.tar.gz/uploads';
  expect(await compare(nightOf(2, 40), { path: named })).toMatchObject({
    reasons: [{ code: 'no-earlier-counts' }],
  });
  expect(await compare(nightOf(3, 1), { path: named })).toMatchObject({ result: 'fail' });
});

test('the rows that a runbook brought back are compared with those of the nights before', async () => {
  const db = { name: 'db', fullName: 'shop_db', database: 'postgres', image: 'postgres:17' };
  const night = async (day: number, orders: number) => {
    const counted = { amounts: { tables: { orders } }, flaws: {} };
    const checks = hasAllOfBefore(
      {
        found: {
          stored: [{ target: { kind: 'files', name: '/srv', path: '/', from: {} }, item: nightOf(day, 1) }],
        },
        data: { entries: new Map() },
        servers: new Map([['db', counted]]),
        session: { stacks: [{ services: [db] }], leftOut: new Set() },
        runbook: {},
      } as unknown as RestoredStacks,
      { drillFile: join(directory, 'shop.drill.yml'), reports: directory },
    );
    const check = checks.find(({ name }) => name.startsWith('db: '));
    if (!check) throw new Error('there is no check');
    return runCheck(check);
  };
  expect(await night(1, 2000)).toMatchObject({ result: 'unproven', required: false });
  expect(await night(2, 2010)).toMatchObject({ result: 'pass' });
  expect(await night(3, 0)).toMatchObject({ result: 'fail', required: true });
});

test('lost older backups stay red when the same backup is drilled again, also after `--at`', async () => {
  const keeping = (day: number, backups: number) => ({
    ...nightOf(day, 40),
    backupTimes: async () => Array.from({ length: backups }, (_, ago) => Date.UTC(2026, 0, day - ago)),
  });
  const reasons = [
    {
      code: 'older-backups-gone',
      subject: 'uploads',
      is: 'fault',
      params: { before: 10, now: 1, because: BECAUSE.backupsDisappeared(10, '2026-01-11') },
    },
  ];
  await compare(keeping(10, 10));
  expect(await compare(keeping(11, 1))).toMatchObject({ reasons });
  expect(await compare(keeping(11, 1), { at: '2026-01-11' })).toMatchObject({ result: 'pass' });
  expect(await compare(keeping(11, 1))).toMatchObject({ reasons });
});
