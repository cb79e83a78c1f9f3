// What a drill gets from a directory of dumps and copied volumes.
import { mkdir, symlink, truncate, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pickItem } from '../../../src/sources/pick.ts';
import { openStore } from '../../../src/sources/open.ts';
import { createStage, hashOf, listRestored, readText, type Stage } from './tools.ts';

const now = new Date('2026-12-20T12:00:00Z');
const ago = (days: number): Date => new Date(Number(now) - days * 24 * 60 * 60_000);
let stage: Stage;

const write = async (name: string, text: string, changed: Date): Promise<void> => {
  await writeFile(join(stage.path, 'nas', name), text);
  await utimes(join(stage.path, 'nas', name), changed, changed);
};
const pick = async (pattern: string) =>
  pickItem(await openStore({ directory: 'nas', host: 'node-1' }, { base: stage.path }), pattern, { now });

beforeAll(async () => {
  stage = await createStage();
  await stage.run({}, 'mkdir', '-p', 'nas/2026-12-18/db', 'nas/2026-12-19/db', 'nas/2026-12-19/uploads/a b');
  await write('2026-12-18/db/shop.dump', 'older', ago(2));
  await write('2026-12-19/db/shop.dump', 'newer', ago(1));
  await write('2026-12-19/uploads/a b/ü\n', 'x', ago(9));
  await writeFile(
    Buffer.concat([Buffer.from(join(stage.path, 'nas/2026-12-19/uploads/')), Buffer.of(0xe4)]),
    'yy',
  );
  await stage.run({}, 'chown', '-R', '999:998', 'nas/2026-12-19/uploads');
  await symlink('2026-12-19', join(stage.path, 'nas/latest'));
});
afterAll(() => stage[Symbol.asyncDispose]());

test('picks the newest of several copies', async () => {
  const item = await pick('/*/db/shop.dump');
  expect(item).toMatchObject({
    path: '/2026-12-19/db/shop.dump',
    changedAt: ago(1),
  });
  expect(await readText(item)).toBe('newer');
});

test('lists the copies before it, newest first, and picks an older one', async () => {
  const item = await pick('/*/db/shop.dump');
  const earlier: string[] = [];
  for await (const { path } of item.earlier()) earlier.push(path);
  expect(earlier).toEqual(['/2026-12-18/db/shop.dump']);
  const store = await openStore({ directory: 'nas' }, { base: stage.path });
  const of = (at: string) => pickItem(store, '/*/db/shop.dump', { now, at });
  expect((await of(ago(1).toISOString())).path).toBe('/2026-12-19/db/shop.dump');
  expect((await of(new Date(Number(ago(1)) - 1).toISOString())).path).toBe('/2026-12-18/db/shop.dump');
  await expect(of('2001-01-01')).rejects.toMatchObject({ code: 'no-backup-then', blame: 'usage' });
});

test('names an old dump that was copied in place of the newest', async () => {
  const dumpOf = (date: string) => `-- MariaDB dump 10.19\n-- Dump completed on ${date}  1:00:00\n`;
  await stage.run({}, 'mkdir', '-p', 'nas/dumps');
  await write('dumps/shop-2026-12-19.sql', dumpOf('2026-12-19'), ago(1));
  await write('dumps/shop-2026-12-20.sql', dumpOf('2026-12-05'), ago(0.1));
  expect(await pick('/dumps/shop-*.sql')).toMatchObject({
    path: '/dumps/shop-2026-12-19.sql',
    doubts: [
      expect.stringMatching(/^\/dumps\/shop-2026-12-20\.sql: ignored, since the dump itself .* 2026-12-05 /),
    ],
  });
});

test('knows by its files at what time of its day a folder was written', async () => {
  await stage.run({}, 'mkdir', '-p', 'nas/late/2026-12-19/uploads');
  const evening = new Date('2026-12-19T23:40:00Z');
  await write('late/2026-12-19/uploads/tulip.jpg', 'tulip', evening);
  expect(await pick('/late/*/uploads')).toMatchObject({
    changedAt: evening,
    datedBy: 'its name and its newest file',
  });
  await write('late/2026-12-19/uploads/tulip.jpg', 'tulip', ago(30));
  expect(await pick('/late/*/uploads')).toMatchObject({
    changedAt: new Date('2026-12-19'),
    datedBy: 'its name',
  });
});

test('follows a link that the drill names, and understands the path of this machine', async () => {
  expect(await readText(await pick('/latest/db/shop.dump'))).toBe('newer');
  expect(await readText(await pick(join(stage.path, 'nas/2026-12-18/db/shop.dump')))).toBe('older');
});

test('gives a directory with every file, also one whose name is no text, and changes nothing', async () => {
  const before = await hashOf(join(stage.path, 'nas/2026-12-18'));
  const item = await pick('/latest/uploads');
  expect(item).toMatchObject({ kind: 'directory', bytes: 3 });
  expect([...item.entries]).toHaveLength(3);
  const tree = await listRestored(item);
  expect(tree).toContain('drwxr-xr-x 999/998 0 ./');
  expect(tree).toContain('-rw-r--r-- 999/998 1 ./a b/ü\n');
  expect(tree).toHaveLength(4);
  expect(await hashOf(join(stage.path, 'nas/2026-12-18'))).toBe(before);
});

test.for([
  ['a misspelt directory', '/2026-12-19/dbs/shop.dump', /has the similar path \/2026-12-19\/db\/shop\.dump$/],
  ['nothing like it', '/latest/db/crm.sql.gz', /has these entries in \/latest\/db: …\.dump$/],
] as const)('names the nearest path: %s', async ([, pattern, message]) => {
  await expect(pick(pattern)).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(message) as string,
  });
});

test('names no file of a user among the nearest paths', async () => {
  await mkdir(join(stage.path, 'nas/2026-12-17/scans/jane-smith'), { recursive: true });
  await write('2026-12-17/scans/jane-smith/hiv-test.pdf', 'x', ago(3));
  for (const pattern of ['/2026-12-17/scans/uploads', '/2026-12-17/scans/*/uploads'])
    await expect(pick(pattern)).rejects.toMatchObject({
      message: expect.stringMatching(
        /has these entries in \/2026-12-17\/scans(?:: …|\/…: …\.pdf)$/,
      ) as string,
    });
});

test('does not take an empty dump for a backup, nor an older one in its place', async () => {
  await write('2026-12-18/db/crm.dump', 'x', ago(2));
  await write('2026-12-19/db/crm.dump', 'x', ago(1));
  await truncate(join(stage.path, 'nas/2026-12-19/db/crm.dump'));
  await expect(pick('/*/db/crm.dump')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(/^\/2026-12-19\/db\/crm\.dump is empty in /) as string,
  });
});

test('takes the newest copy itself where a pattern also matches a link to it', async () => {
  await stage.run({}, 'mkdir', 'nas/last');
  await write('last/shop-20261219.sql.gz', 'older', ago(2));
  await write('last/shop-20261220.sql.gz', 'newest', ago(1));
  await symlink('shop-20261220.sql.gz', join(stage.path, 'nas/last/shop-latest.sql.gz'));
  expect(await pick('/last/*')).toMatchObject({ path: '/last/shop-20261220.sql.gz', changedAt: ago(1) });
});

test('does not take folders without a file for a backup', async () => {
  await stage.run({}, 'mkdir', '-p', 'nas/wiped/2026/12');
  await expect(pick('/wiped')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(/^\/wiped is empty in /) as string,
  });
});

test('says that the directory is missing', async () => {
  const store = await openStore({ directory: 'not-mounted' }, { base: stage.path });
  await expect(pickItem(store, '/x', { now })).rejects.toMatchObject({
    blame: 'usage',
    message: `cannot read the backups in directory ${join(stage.path, 'not-mounted')}: no such file or directory`,
  });
});
