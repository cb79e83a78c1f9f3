// Whether an older backup may stand in for the newest one, in the ways in which people back up. Each backup is a listing of its files.
import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { listedPoints } from '../../../src/sources/listing.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import type { RecoveryPoint, StoredFile } from '../../../src/sources/store.ts';
import { seconds } from '../../../src/support/clock.ts';

const HOUR = 3_600_000;
const now = new Date('2026-12-22T05:00:00Z');

interface Backup {
  /** What its name or its paths leave when the date is removed. */
  readonly series: string;
  readonly hoursAgo: number;
  readonly files: readonly string[];
  readonly paths?: readonly string[];
  readonly host?: string;
  readonly isSlow?: boolean;
  /** How old its files are. Default: a minute more than the backup. */
  readonly written?: number;
}

function toPoint(
  { series, hoursAgo, files, host, written, ...more }: Backup,
  reads: string[],
  pointOf = listedPoints(),
): RecoveryPoint {
  const at = Number(now) - hoursAgo * HOUR;
  const name = `${series} of ${hoursAgo} h ago`;
  const fileOf = (path: string): StoredFile => ({
    path,
    type: 'file',
    bytes: 5,
    changedAt: written === undefined ? at - 60_000 : Number(now) - written * HOUR,
    uid: 0,
    gid: 0,
    mode: 0o644,
  });
  return pointOf(
    {
      id: name,
      name,
      host,
      series,
      ...more,
      evidence: [{ by: 'the backup', at, within: 0 }],
      restorePart: () => Promise.reject(new Error('nothing is restored here')),
      open: async () => Readable.from([Buffer.from('dump\n')]),
    },
    async () => {
      reads.push(name);
      return files.map(fileOf);
    },
  );
}

/** @param rpo in hours; 0 if the drill has none */
async function pick(backups: readonly Backup[], { pattern = '/dumps/shop.sql', rpo = 26 } = {}) {
  const reads: string[] = [];
  const pointOf = listedPoints();
  const points = backups.map((one) => toPoint(one, reads, pointOf));
  const store = { name: 'the store', isEncrypted: false, points: async () => points };
  const options = { now, isWrittenEachTime: true, ...(rpo > 0 && { rpo: seconds(rpo * 3600) }) };
  const item = await pickItem(store, pattern, options).catch((error: unknown) => error as Error);
  if (item instanceof Error) return { missing: item.message, reads };
  return { from: item.pointName, doubts: item.doubts, reads };
}

const ALL = ['/dumps/crm.sql', '/dumps/shop.sql', '/uploads/1.jpg', '/uploads/2.jpg'];
const WITHOUT = ALL.filter((path) => path !== '/dumps/shop.sql');
/** @param every hours between two backups @param last hours since the newest */
const times = (number: number, { every = 24, last = 1 } = {}): number[] =>
  Array.from({ length: number }, (_, index) => last + index * every);

describe('the newest backup lacks the dump', () => {
  const missing = (newer: string, last: string): string =>
    `no /dumps/shop.sql in ${newer} of 2026-12-22 04:00 UTC; the newest backup that contains it is ${last} of 2026-12-21 04:00 UTC (the store)`;

  test('where each night has another name', async () => {
    const names = ['Dienstag', 'Montag', 'Sonntag', 'Samstag'];
    const backups = times(4).map((hoursAgo, index) => ({
      series: names[index] ?? '',
      hoursAgo,
      isSlow: true,
      files: index === 0 ? WITHOUT : ALL,
    }));
    const { reads, ...found } = await pick(backups);
    expect(found.missing).toBe(missing('Dienstag of 1 h ago', 'Montag of 25 h ago'));
    // Each is read to its end.
    expect(reads).toEqual(['Dienstag of 1 h ago', 'Montag of 25 h ago']);
  });

  test('where the names differ, on the second night', async () => {
    const backups = [
      { series: 'b', hoursAgo: 1, files: WITHOUT },
      { series: 'a', hoursAgo: 25, files: ALL },
    ];
    expect((await pick(backups)).missing).toBe(missing('b of 1 h ago', 'a of 25 h ago'));
    expect((await pick(backups, { rpo: 0 })).missing).toBeDefined();
  });

  test('where the shell lists the dumps, so that the paths of the job changed', async () => {
    const backups = times(3).map((hoursAgo, index) => {
      const files = index === 0 ? WITHOUT : ALL;
      const paths = [...files.filter((path) => path.startsWith('/dumps')), '/uploads'];
      return { series: paths.join(' '), hoursAgo, files, paths };
    });
    expect((await pick(backups)).missing).toContain(
      'the newest backup that contains it is /dumps/crm.sql /dumps/shop.sql',
    );
  });

  test('where it fails on some nights, and somebody repeated one in the morning', async () => {
    const failed = (hoursAgo: number): Backup => ({ series: 'crm', hoursAgo, files: WITHOUT });
    const made = (hoursAgo: number): Backup => ({ series: 'crm shop', hoursAgo, files: ALL });
    const nights = [failed(1), made(25), made(49), made(69), failed(73), made(97), failed(121), made(145)];
    expect((await pick(nights)).missing).toBe(missing('crm of 1 h ago', 'crm shop of 25 h ago'));
    expect((await pick([made(1), ...nights.slice(1)])).from).toBe('crm shop of 1 h ago');
  });

  test('where it failed last night for the first time, and most older backups were removed', async () => {
    const kept = [25, 49, 73, 241, 409, 577, 1297, 2017];
    const made = kept.map((hoursAgo) => ({ series: 'crm shop', hoursAgo, files: ALL }));
    const found = await pick([{ series: 'crm', hoursAgo: 1, files: WITHOUT }, ...made]);
    expect(found.missing).toBe(missing('crm of 1 h ago', 'crm shop of 25 h ago'));
  });

  test('where the job runs in containers, and has a new host name each night', async () => {
    const hosts = ['3f2a9c1b7d10', '9e1d0c7aa2b4', '0b1c2d3e4f5a'];
    const backups = times(3).map((hoursAgo, index) => ({
      series: index === 0 ? 'crm' : 'crm shop',
      hoursAgo,
      host: hosts[index] ?? '',
      files: index === 0 ? WITHOUT : ALL,
    }));
    expect((await pick(backups)).missing).toBe(missing('crm of 1 h ago', 'crm shop of 25 h ago'));
  });
});

describe('nothing is missing, since another job has the dump', () => {
  test('each hour, beside a nightly one for the whole machine', async () => {
    const dumps = times(48, { every: 1, last: 0.9 }).map((hoursAgo) => ({
      series: '/dumps',
      hoursAgo,
      files: ['/dumps/shop.sql'],
      paths: ['/dumps'],
    }));
    const machine = times(5, { last: 0.1 }).map((hoursAgo) => ({
      series: '/',
      hoursAgo,
      files: WITHOUT,
      paths: ['/'],
    }));
    expect(await pick([...dumps, ...machine])).toMatchObject({ from: '/dumps of 0.9 h ago', doubts: [] });
  });

  test('an hour before the others, and has not run last night: its age is what counts', async () => {
    const dumps = times(5, { last: 25.5 }).map((hoursAgo) => ({
      series: 'dumps',
      hoursAgo,
      files: ['/etc/fstab', '/dumps/shop.sql'],
    }));
    const others = times(6, { last: 0.5 }).map((hoursAgo) => ({
      series: 'uploads',
      hoursAgo,
      files: ['/etc/fstab', '/uploads/1.jpg'],
    }));
    expect(await pick([...others, ...dumps])).toMatchObject({ from: 'dumps of 25.5 h ago', doubts: [] });
  });

  test('in an archive of its own, which is overwritten each night', async () => {
    const found = await pick(
      [
        { series: 'uploads.tar.gz', hoursAgo: 1, files: ['/srv/uploads/1.jpg', '/srv/uploads/2.jpg'] },
        { series: 'db.tar.gz', hoursAgo: 25, files: ['/srv/dumps/crm.sql', '/srv/dumps/shop.sql'] },
      ],
      { pattern: '/srv/dumps/shop.sql' },
    );
    expect(found).toMatchObject({ from: 'db.tar.gz of 25 h ago', doubts: [] });
  });

  test.for([2, 1])('once a week, and %i of these backups are kept', async (kept) => {
    const weekly = times(kept, { every: 168, last: 73 }).map((hoursAgo) => ({
      series: 'full',
      hoursAgo,
      files: ALL,
    }));
    const daily = times(7).map((hoursAgo) => ({ series: 'daily', hoursAgo, files: WITHOUT }));
    const found = await pick([...daily, ...weekly], { rpo: 8 * 24 });
    expect(found.from).toBe('full of 73 h ago');
  });
});

test('two backups of one night with common files: nobody is blamed, and the report says what is not known', async () => {
  const found = await pick([
    { series: 'b', hoursAgo: 1, files: WITHOUT },
    { series: 'a', hoursAgo: 2, files: ALL },
  ]);
  expect(found).toMatchObject({
    from: 'a of 2 h ago',
    doubts: [
      'b of 1 h ago of 2026-12-22 04:00 UTC has no matching file, and may come from the same backup job',
    ],
  });
});

test('with a wrong path, only one of many archives that are too old is read', async () => {
  const backups = times(60).map((hoursAgo) => ({
    series: `${hoursAgo}`,
    hoursAgo,
    files: ALL,
    isSlow: true,
  }));
  const { missing, reads } = await pick(backups, { pattern: '/dumps/shops.sql' });
  expect(missing).toContain('has the similar path /dumps/shop.sql');
  expect(new Set(reads).size).toBe(3);
});

describe('a nightly backup has a dump', () => {
  /** @param written how many hours ago the dump of each was written, newest first */
  const nights = (written: readonly number[], more = {}): Backup[] =>
    times(written.length, more).map((hoursAgo, index) => ({
      series: 'nightly',
      hoursAgo,
      files: ALL,
      written: written[index] ?? 0,
    }));
  const reason =
    '/dumps/shop.sql: the file is stale: it did not change between nightly of 25 h ago of 2026-12-21 04:00 UTC and nightly of 1 h ago of 2026-12-22 04:00 UTC';

  test('of the night before, though each backup before had a new one', async () => {
    expect((await pick(nights([26, 26, 50]))).missing).toBe(`${reason} (the store)`);
    expect((await pick(nights([26, 26, 50, 74, 98, 122, 146, 170, 194]))).missing).toBeDefined();
    expect((await pick(nights([2, 26, 50]))).doubts).toEqual([]);
  });

  test('of the night before, which the drill allows: the report says so', async () => {
    expect((await pick(nights([26, 26, 50]), { rpo: 50 })).doubts).toEqual([reason]);
    expect((await pick(nights([26, 26, 50]), { rpo: 0 })).doubts).toEqual([reason]);
  });

  test('of the night before, as on the same day of last week', async () => {
    const found = await pick(nights([26, 26, 50, 74, 98, 122, 146, 194, 194]));
    expect(found).toMatchObject({ from: 'nightly of 1 h ago', doubts: [] });
  });

  test('of the night, and is made more often than dumps are', async () => {
    const written = Array.from({ length: 48 }, (_, index) => (index < 2 ? 2.5 : index < 26 ? 26.5 : 50.5));
    const hourly = nights(written, { every: 1 });
    expect(await pick(hourly)).toMatchObject({ from: 'nightly of 1 h ago', doubts: [] });
    // It has one file a week.
    const weekly = nights([26, 26, 194, 194, 194, 194, 194, 194, 194, 362]);
    expect(await pick(weekly, { rpo: 8 * 24 })).toMatchObject({ from: 'nightly of 1 h ago', doubts: [] });
  });
});
