// Which backup is the newest, and how old it is: files and names may say different things.
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import { createStage, type Stage } from './tools.ts';
import { needs, skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const now = new Date('2026-12-21T06:00:00Z');
const ago = (days: number): Date => new Date(Number(now) - days * 24 * 3_600_000);
const stage: Stage = await createStage();
const nas = join(stage.path, 'nas');

const write = async (name: string, contents: string | Buffer, changed = now): Promise<void> => {
  const file = join(nas, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, contents);
  await utimes(file, changed, changed);
};
const pick = async (pattern: string, source: StoreSource = { directory: 'nas' }) =>
  pickItem(await openStore(source, { base: stage.path }), pattern, { now });
const mysqldump = (date: string): string =>
  `-- MariaDB dump 10.19  Distrib 10.11\n${'INSERT INTO t VALUES (1);\n'.repeat(200)}-- Dump completed on ${date}\n`;

beforeEach(() => rm(nas, { recursive: true, force: true }));
afterAll(() => stage[Symbol.asyncDispose]());

test('a copied dump is as old as its last line says, and its modification time is said to differ', async () => {
  await write('shop.sql.gz', gzipSync(mysqldump('2026-11-21  3:00:01')));
  const item = await pick('/shop.sql.gz');
  expect(item).toMatchObject({ changedAt: new Date('2026-11-21T03:00:01Z'), datedBy: 'the dump itself' });
  expect(item.doubts).toEqual([
    'the dump itself says 2026-11-21 03:00 UTC, but its modification time says 2026-12-21 06:00 UTC',
  ]);
});

test('a day in the name says nothing about the hour that the dump itself has', async () => {
  await write('shop-2026-12-20.sql', mysqldump('2026-12-20 02:30:00'), ago(-1));
  expect((await pick('/shop-*.sql')).changedAt).toEqual(new Date('2026-12-20T02:30:00Z'));
});

test('of copied dumps without a date in their names, the newest is picked', async () => {
  const days = { monday: '14', tuesday: '15', wednesday: '20', thursday: '17' };
  for (const [day, date] of Object.entries(days))
    await write(`${day}.sql`, mysqldump(`2026-12-${date} 03:00:00`));
  expect((await pick('/*.sql')).path).toBe('/wednesday.sql');
});

test('an RDB file has the moment when it was written', async () => {
  const created = Buffer.alloc(4);
  created.writeUInt32LE(Number(ago(9)) / 1000);
  const head = Buffer.from('REDIS0011\xfa\x09redis-ver\x057.2.4\xfa\x05ctime\xc2', 'latin1');
  await write('dump.rdb', Buffer.concat([head, created, Buffer.alloc(2000)]));
  expect(await pick('/dump.rdb')).toMatchObject({ changedAt: ago(9), doubts: [expect.any(String)] });
});

describe('pg_dump', needs({ "Debian's Postgres": existsSync('/usr/lib/postgresql') }), () => {
  test('writes the date that pg_restore lists', async () => {
    await write('x', '');
    const script = `bin=$(dirname "$(ls /usr/lib/postgresql/*/bin/initdb | tail -1)"); chmod 755 "$(dirname "$0")"; chown nobody "$0"; cd "$0"
      run() { setpriv --reuid=nobody --clear-groups env HOME="$PWD" TZ=UTC "$@"; }
      run "$bin/initdb" -U postgres db >/dev/null
      run "$bin/pg_ctl" -D db -w -o "-k $PWD -c listen_addresses=" start >/dev/null
      for format in custom tar; do run pg_dump -h "$PWD" -U postgres --format=$format -f shop.$format postgres; done
      run "$bin/pg_ctl" -D db -m immediate stop >/dev/null; rm -r db
      pg_restore --list shop.custom | sed -n 's/^; Archive created at //p'`;
    const listed = await stage.run({ TZ: 'UTC' }, 'bash', '-ec', script, nas);
    const created = new Date(`${listed.replace(' UTC', '').replace(' ', 'T')}Z`);
    for (const name of ['shop.custom', 'shop.tar']) {
      await utimes(join(nas, name), ago(-99), ago(-99));
      const store = await openStore({ directory: 'nas' }, { base: stage.path });
      const item = await pickItem(store, `/${name}`, { now: new Date() });
      expect(Math.abs(Number(item.changedAt) - Number(created))).toBeLessThan(5000);
      expect(item.doubts).toEqual([expect.stringMatching(/^its modification time says .* in the future$/)]);
    }
  });
});

test('the date in a name counts for copied files, and that of their folders', async () => {
  for (const day of ['2026-12-18', '2026-12-20', '2026-12-19']) {
    await write(`dumps/shop-${day}.tgz`, 'x');
    await write(`${day}/uploads/photo.jpg`, 'x', ago(20));
  }
  expect(await pick('/dumps/shop-*.tgz')).toMatchObject({
    path: '/dumps/shop-2026-12-20.tgz',
    changedAt: new Date('2026-12-20T00:00:00Z'),
    datedBy: 'its name',
  });
  // Nobody uploaded anything for weeks, and the copy is of last night.
  expect(await pick('/2*/uploads')).toMatchObject({
    path: '/2026-12-20/uploads',
    changedAt: new Date('2026-12-20T00:00:00Z'),
  });
});

test('the time of a file tells the hour that a name leaves open, or has in local time', async () => {
  await write('shop-2026-12-20.tgz', 'x', new Date('2026-12-20T23:30:00Z'));
  await write('crm-2026-12-20_22-00-00.tgz', 'x', new Date('2026-12-21T03:00:00Z'));
  expect(await pick('/shop-*')).toMatchObject({
    changedAt: new Date('2026-12-20T23:30:00Z'),
    datedBy: 'its name and its modification time',
    doubts: [],
  });
  expect(await pick('/crm-*')).toMatchObject({ changedAt: new Date('2026-12-21T03:00:00Z'), doubts: [] });
});

test('what a job writes about a dump is no dump, unless it stands alone', async () => {
  for (const ending of ['', '.counts', '.sha256', '.log']) await write(`company_20261220${ending}`, 'x');
  expect((await pick('/company_*')).path).toBe('/company_20261220');
  await write('access.log', 'x');
  expect((await pick('/access*')).path).toBe('/access.log');
});

test('full paths of this machine work, too', async () => {
  await write('shop-2026-12-20.tgz', 'x');
  expect((await pick(join(nas, 'shop-*.tgz'))).path).toBe(join(nas, 'shop-2026-12-20.tgz'));
});

test('a folder is as old as its newest file, also if one was deleted today', async () => {
  await write('uploads/a.jpg', 'x', ago(30));
  await write('uploads/b.jpg', 'x', ago(40));
  await rm(join(nas, 'uploads/b.jpg'));
  expect(await pick('/uploads')).toMatchObject({ changedAt: ago(30), datedBy: 'its newest file' });
});

test('a date in the future is ignored, and said', async () => {
  await write('a.tgz', 'x', ago(-1500));
  await write('b.tgz', 'x', ago(1));
  const item = await pick('/*.tgz');
  expect(item).toMatchObject({ path: '/b.tgz', changedAt: ago(1) });
  expect(item.doubts).toEqual([expect.stringMatching(/^\/a\.tgz: ignored, since its date is in the future/)]);
  await expect(pick('/a.tgz')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(/^\/a\.tgz: ignored, since its date is in the future/) as string,
  });
});

test('of the copies of rsnapshot, the one of its last run is picked', async () => {
  for (const [index, age] of [0.2, 1.2, 2.2].entries()) {
    await write(`daily.${index}/localhost/srv/uploads/a.jpg`, 'x', ago(50));
    await utimes(join(nas, `daily.${index}`), ago(age), ago(age));
  }
  expect(await pick('/daily.*/localhost/srv/uploads')).toMatchObject({
    path: '/daily.0/localhost/srv/uploads',
    changedAt: ago(0.2),
  });
});

describe('a folder for each night', () => {
  const night = (days: number): string => `shop-${ago(days).toISOString().slice(0, 10)}`;
  const writeNight = async (days: number, ...names: readonly string[]): Promise<void> => {
    for (const name of names) await write(`${night(days)}/${name}`, 'x', ago(days));
  };

  test('the newest lacks the dump: that of the night before does not count', async () => {
    await writeNight(2.1, 'db.sql', 'uploads/a.jpg');
    await writeNight(1.1, 'db.sql', 'uploads/a.jpg');
    await writeNight(0.1, 'uploads/a.jpg');
    await expect(pick('/shop-*/db.sql')).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringContaining(
        `no /shop-*/db.sql in /${night(0.1)}; the newest backup that contains it is /${night(1.1)} (directory `,
      ) as string,
    });
    expect((await pick('/shop-*/uploads')).path).toBe(`/${night(0.1)}/uploads`);
  });

  test('the job of the dumps has folders of its own', async () => {
    for (const days of [0, 1, 2]) {
      await write(`${night(days)}T02-00/db.sql`, 'x', ago(days + 0.15));
      await write(`${night(days)}T03-00/uploads/a.jpg`, 'x', ago(days + 0.1));
    }
    expect((await pick('/shop-*/db.sql')).path).toBe(`/${night(0)}T02-00/db.sql`);
  });

  test('the job is still writing to that of this night', async () => {
    await writeNight(1.9, 'db.sql');
    await writeNight(0.9, 'db.sql');
    await write(`${night(0)}/uploads.tgz.part`, 'x');
    expect((await pick('/shop-*/db.sql')).path).toBe(`/${night(0.9)}/db.sql`);
  });

  test('the last run of rsnapshot lacks the dump', async () => {
    for (const [index, age] of [0.2, 1.2, 2.2].entries()) {
      await write(`daily.${index}/localhost/etc/fstab`, 'x', ago(50));
      if (index > 0) await write(`daily.${index}/localhost/dumps/db.sql`, 'x', ago(age));
      await utimes(join(nas, `daily.${index}`), ago(age), ago(age));
    }
    await expect(pick('/daily.*/localhost/dumps/db.sql')).rejects.toMatchObject({
      message: expect.stringContaining(
        'in /daily.0; the newest backup that contains it is /daily.1 ',
      ) as string,
    });
  });
});

describe('archives', () => {
  const archive = async (name: string, changed = now): Promise<void> => {
    await stage.run({}, 'tar', '-czf', name, '-C', nas, 'src');
    await write(`tars/${name}`, '');
    await cp(join(stage.path, name), join(nas, 'tars', name));
    await utimes(join(nas, 'tars', name), changed, changed);
  };
  const from = { archives: 'nas/tars' };

  test.for([
    ['with the day first', ['shop 01.12.2026.tgz', 'shop 30.11.2026.tgz']],
    [
      'of GitLab',
      ['1797051500_2026_12_12_17.10.1_gitlab_backup.tar', '1796965100_2026_12_11_17.5.1_gitlab_backup.tar'],
    ],
  ] as const)('%s', async ([, names]) => {
    for (const name of names) {
      await write('src/name', name, ago(60));
      await archive(name);
    }
    const item = await pick('/src/name', from);
    expect(item.pointName).toBe(`archive ${names[0]}`);
    const earlier = [];
    for await (const one of item.earlier()) earlier.push(one.pointName);
    expect(earlier).toEqual([]);
    const before = [];
    for await (const one of (await pick('/src', from)).earlier()) before.push(one.pointName);
    expect(before).toEqual([`archive ${names[1]}`]);
  });

  test('of two nodes are two series', async () => {
    await write('src/one', '1', ago(0.5));
    await archive('backup-node-1-2026-12-21.tgz');
    await rm(join(nas, 'src/one'));
    await write('src/two', '2', ago(0.5));
    await archive('backup-node-2-2026-12-21.tgz');
    expect((await pick('/src/one', from)).pointName).toContain('node-1');
    expect((await pick('/src/two', from)).pointName).toContain('node-2');
  });

  test('with the weekday in their names: the newest lacks the dump', async () => {
    await write('src/dumps/crm.sql', 'x');
    await write('src/dumps/shop.sql', 'x');
    await archive('backup-Samstag.tgz', ago(2));
    await archive('backup-Sonntag.tgz', ago(1));
    await rm(join(nas, 'src/dumps/shop.sql'));
    await archive('backup-Montag.tgz', ago(0));
    await expect(pick('/src/dumps/shop.sql', from)).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(
        /^no \/src\/dumps\/shop\.sql in archive backup-Montag\.tgz of .*; the newest backup that contains it is archive backup-Sonntag\.tgz of /,
      ) as string,
    });
    expect((await pick('/src/dumps/crm.sql', from)).pointName).toBe('archive backup-Montag.tgz');
  });

  test('without a date in its name, a copied one is as old as its newest file', async () => {
    await write('src/one', '1', ago(30));
    await archive('backup.tgz');
    expect(await pick('/src', from)).toMatchObject({ changedAt: ago(30), datedBy: 'its newest file' });
    expect(await readdir(join(nas, 'tars'))).toEqual(['backup.tgz']);
  });
});
