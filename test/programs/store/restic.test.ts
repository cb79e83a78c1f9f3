// What a drill gets from restic repositories that Debian's restic made.
import { mkdir, mkdtemp, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { endStoreCache } from '../../../src/sources/cache.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { openStore } from '../../../src/sources/open.ts';
import { seconds } from '../../../src/support/clock.ts';
import { describeError } from '../../../src/support/errors.ts';
import { initRestic } from '../../support/restic.ts';
import { serveRepository } from './rest-server.ts';
import { createStage, hashOf, listRestored, readText, restoreItem, type Stage } from './tools.ts';
import { needs, skipWithout } from '../../support/needs.ts';
import { runTool } from '../../support/tools.ts';

const PASSWORD = 'Ring #7 "Träger"';
const DAY = 24 * 60 * 60_000;
const now = new Date();
const ago = (days: number): Date => new Date(Number(now) - days * DAY);
const rpo = seconds(26 * 60 * 60);
let stage: Stage;
let data: string;
let oldest: string;

/** Backs up `data` as if on another day and machine. */
const backUp = (days: number, host: string, repository = 'repo') =>
  stage.run(
    { RESTIC_PASSWORD: PASSWORD },
    ...['restic', '--no-cache', '--repo', repository, 'backup', '--host', host],
    ...['--time', ago(days).toISOString().slice(0, 19).replace('T', ' '), data],
  );
const write = async (name: string, text: string, changed = now): Promise<void> => {
  await writeFile(join(data, name), text);
  await utimes(join(data, name), changed, changed);
};
const open = (restic = 'repo', more: object = {}) =>
  openStore({ restic, env: 'ops/backup.env', ...more }, { base: stage.path });
const pick = async (pattern: string, more: object = {}) =>
  pickItem(await open(), join(data, pattern), { rpo, now, ...more });

/** Until the test ends, this script runs in place of restic. @param scriptFor gets the path of the real one */
async function wrapRestic(scriptFor: (restic: string) => string): Promise<void> {
  const restic = await stage.run({}, 'sh', '-c', 'command -v restic');
  const bin = await mkdtemp(join(stage.path, 'bin-'));
  await writeFile(join(bin, 'restic'), `#!/bin/sh\n${scriptFor(restic)}\n`, { mode: 0o755 });
  const path = process.env['PATH'];
  vi.stubEnv('PATH', `${bin}:${path}`);
  onTestFinished(() => void vi.stubEnv('PATH', path));
}

describe('a restic repository', { ...needs('restic'), timeout: 240_000 }, () => {
  beforeAll(async () => {
    vi.stubEnv('TZ', 'UTC');
    stage = await createStage();
    vi.stubEnv('SWARM_DRILL_CACHE', join(stage.path, 'cache'));
    data = join(stage.path, 'backup');
    await stage.run({}, 'mkdir', '-p', 'ops', 'backup/dumps', 'backup/uploads/ü b', 'backup/old');
    // As Windows editors save it, with a path that is relative to the file.
    await writeFile(
      join(stage.path, 'ops/backup.env'),
      '\uFEFF# nightly\r\nexport RESTIC_PASSWORD_FILE="password"\r\n',
    );
    await writeFile(join(stage.path, 'ops/password'), `${PASSWORD}\n`);
    await initRestic(join(stage.path, 'repo'), PASSWORD);
    await write('old/gone.dump', 'only in old snapshots');
    await write('dumps/shop-1.dump', 'first', ago(31));
    await backUp(40, 'node-1');
    [oldest = ''] = await readdir(join(stage.path, 'repo/snapshots'));
    await rm(join(data, 'old'), { recursive: true });
    await write('dumps/shop-2.dump', 'second', ago(30));
    await write('dumps/-shop ü\n.dump', 'odd name', ago(35));
    await write('dumps/.shop-3.dump.part', 'unfinished');
    await write('uploads/ü b/a', 'aaa');
    await stage.run({}, 'ln', '-s', 'a', 'backup/uploads/ü b/link');
    await stage.run({}, 'chown', '-R', '999:998', 'backup/uploads');
    await stage.run({}, 'chmod', '2750', 'backup/uploads');
    await backUp(0.5, 'node-1');
  }, 300_000);
  afterAll(() => stage[Symbol.asyncDispose]());

  test('picks the newest dump of the newest snapshot, and shows that it is a month old', async () => {
    const item = await pick('dumps/shop-*.dump');
    expect(item).toMatchObject({
      path: join(data, 'dumps/shop-2.dump'),
      kind: 'file',
      bytes: 6,
    });
    expect(Math.round((Number(now) - Number(item.changedAt)) / DAY)).toBe(30);
    expect(await readText(item)).toBe('second');
  });

  test('does not look in older snapshots for what the newest one lacks, unless one is named', async () => {
    await expect(pick('old/*.dump')).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(/^no \S+\/old\/\*\.dump in .*; the newest backup, snapshot/) as string,
    });
    expect(await readText(await pick('old/*.dump', { at: oldest }))).toBe('only in old snapshots');
  });

  test('one command lists the paths of all entries', async () => {
    await wrapRestic((restic) => `echo "$@" >>${join(stage.path, 'calls')}\nexec ${restic} "$@"`);
    const store = await open();
    const items = await Promise.all(
      ['uploads', 'uploads/ü b', 'dumps'].map((one) => pickItem(store, join(data, one), { rpo, now })),
    );
    expect(items.map(({ entries }) => [...entries].length)).toEqual([3, 2, 4]);
    expect((await readFile(join(stage.path, 'calls'), 'utf8')).match(/ ls /g)).toHaveLength(1);
  });

  test('a disk that fills up is not blamed on the backup, whatever restic says last', async (context) => {
    skipWithout(context, { 'the right to mount': runTool('unshare', ['--mount', 'true'])?.exitCode === 0 });
    const volume = await mkdtemp(join(stage.path, 'volume-'));
    // In its own mounts: no other program sees the small disk.
    const mounting = `mount -t tmpfs -o nr_inodes=2 tmpfs ${volume} && exec "$0" "$@"`;
    await wrapRestic((restic) => `exec unshare --mount sh -c '${mounting}' ${restic} "$@"`);
    const { restoreTo } = await pick('uploads');
    await expect(restoreTo?.(volume)).rejects.toMatchObject({ blame: 'lab', code: 'disk-full' });
  });

  test('reads names with umlauts, line breaks and a dash in front', async () => {
    expect(await readText(await pick('dumps/-shop*'))).toBe('odd name');
  });

  test('restores a directory with owners, modes and links, by itself and as a tar', async () => {
    const item = await pick('uploads');
    expect(item).toMatchObject({ kind: 'directory', bytes: 3 });
    expect([...item.entries]).toEqual([
      { path: 'ü b', type: 'directory', bytes: 0, uid: 999, gid: 998, mode: 0o755 },
      { path: 'ü b/a', type: 'file', bytes: 3, uid: 999, gid: 998, mode: 0o644 },
      { path: 'ü b/link', type: 'symlink', bytes: 0, uid: 999, gid: 998, mode: 0o777 },
    ]);
    const tree = [
      'drwxr-s--- 999/998 0 ./',
      'drwxr-xr-x 999/998 0 ./ü b',
      '-rw-r--r-- 999/998 3 ./ü b/a',
      'lrwxrwxrwx 999/998 0 ./ü b/link -> a',
    ];
    expect(await listRestored(item)).toEqual(tree);
    expect(await listRestored(item, { byTool: true })).toEqual(tree);
  });

  test.for([false, true])('gives a volume the time of its folder, by the tool: %s', async (byTool) => {
    const volume = join(stage.path, `volume-${byTool}`);
    await mkdir(volume);
    await restoreItem(await pick('uploads'), volume, { byTool });
    const [before, after] = await Promise.all([stat(join(data, 'uploads')), stat(volume)]);
    expect(Math.floor(after.mtimeMs)).toBe(Math.floor(before.mtimeMs));
  });

  test('names the nearest path where there is none', async () => {
    await expect(pick('dump/shop-*.dump')).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(
        /^no .*\/backup\/dump\/shop-\*\.dump in restic repository .*; the newest backup, snapshot \w+ of .*, has .*\/backup\/dumps\/…\.dump$/,
      ) as string,
    });
  });

  test('wants to know the host where several have a match within the RPO', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'two');
    await backUp(0.2, 'node-2', 'two');
    const store = await open('two');
    const pattern = join(data, 'dumps/shop-*.dump');
    await expect(pickItem(store, pattern, { rpo, now })).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(/several hosts: node-2 \(.* UTC\), node-1 \(.* UTC\)$/) as string,
      hint: expect.stringContaining('`host: node-') as string,
    });
    const hostOf = async (options: object): Promise<string | undefined> => {
      const { pointName } = await pickItem(store, pattern, { now, ...options });
      return (await store.points()).find(({ name }) => name === pointName)?.host;
    };
    expect(await hostOf({ rpo, host: 'node-1' })).toBe('node-1');
    expect(await hostOf({ rpo: seconds(6 * 60 * 60) })).toBe('node-2');
    await expect(pickItem(store, pattern, { now, host: 'node-9' })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(
        /^no backup of host node-9 in .*; it has backups of node-2 \(.*\), node-1 \(/,
      ) as string,
    });
  });

  test('does not take the dump of the night before where the shell listed the dumps, and one was missing', async () => {
    const restic = (...args: string[]) =>
      stage.run({ RESTIC_PASSWORD: PASSWORD }, 'restic', '--no-cache', '--repo', 'listed', ...args);
    await initRestic(join(stage.path, 'listed'), PASSWORD);
    await stage.run({}, 'mkdir', '-p', 'job/dumps', 'job/uploads');
    for (const name of ['dumps/crm.sql', 'dumps/shop.sql', 'uploads/a.jpg'])
      await writeFile(join(stage.path, 'job', name), 'x');
    for (const days of [2, 1, 0.1]) {
      const dumps = days < 1 ? ['dumps/crm.sql'] : ['dumps/crm.sql', 'dumps/shop.sql'];
      const paths = [...dumps, 'uploads'].map((path) => join(stage.path, 'job', path));
      const time = ago(days).toISOString().slice(0, 19).replace('T', ' ');
      await restic('backup', '--host', 'web', '--time', time, ...paths);
    }
    const pickFrom = async (name: string) =>
      pickItem(await open('listed'), join(stage.path, 'job', name), { rpo, now });
    await expect(pickFrom('dumps/shop.sql')).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(
        /shop\.sql in snapshot \w+ of .*; the newest backup that contains it is snapshot /,
      ) as string,
    });
    expect((await pickFrom('dumps/crm.sql')).doubts).toEqual([]);
  });

  test('takes backups of containers, each with a name of its own, for those of one machine', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'containers');
    for (const [index, id] of ['3f2a9c1b7d10', '9e1d0c7aa2b4'].entries())
      await backUp(0.3 - index / 10, id, 'containers');
    vi.stubEnv('RESTIC_HOST', 'runner');
    const store = await open('containers');
    const { pointName } = await pickItem(store, join(data, 'uploads'), { rpo, now });
    const points = await store.points();
    expect(points.find(({ name }) => name === pointName)?.host).toBe('9e1d0c7aa2b4');
  });

  test("says why restic can't read a snapshot, unless an older one is asked for", async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'unreadable');
    await backUp(0.1, 'node-1', 'unreadable');
    const [old, newest] = await Promise.all(
      ['repo', 'unreadable'].map((name) => readdir(join(stage.path, name, 'snapshots'))),
    );
    const file = newest?.find((name) => !old?.includes(name)) ?? '';
    await stage.run(
      {},
      'sh',
      '-c',
      `chmod u+w unreadable/snapshots/${file}; printf damage | dd of=unreadable/snapshots/${file} bs=1 seek=50 conv=notrunc`,
    );
    const pattern = join(data, 'uploads');
    await expect(pickItem(await open('unreadable'), pattern, { now })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(/^(?!.*\.(?:go|s):\d).*snapshot.* \(restic repository /) as string,
    });
    expect((await pickItem(await open('unreadable'), pattern, { now, at: now.toISOString() })).path).toBe(
      pattern,
    );
  });

  test('does not change the repository, which can be read-only and locked', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'locked');
    const locked = join(stage.path, 'locked');
    await stage.run({}, 'sh', '-c', 'echo damaged >locked/locks/0000; chmod -R a-w locked');
    await stage.run({}, 'mount', '--bind', '-o', 'ro', locked, locked);
    try {
      const before = await hashOf(locked);
      const item = await pickItem(await open('locked'), join(data, 'uploads'), { now });
      expect(await listRestored(item)).toHaveLength(4);
      expect(await hashOf(locked)).toBe(before);
    } finally {
      await stage.run({}, 'umount', locked);
    }
  });

  test('finds the backups before, by day and by name of the snapshot', async () => {
    const newest = await pick('dumps/shop-*.dump');
    const earlier = [];
    for await (const item of newest.earlier()) earlier.push(item);
    expect(earlier.length).toBeGreaterThan(0);
    const [before] = earlier;
    expect(Number(before?.changedAt)).toBeLessThan(Number(newest.changedAt));
    const at = before?.changedAt.toISOString() ?? '';
    expect(await pick('dumps/shop-*.dump', { at })).toMatchObject({ path: before?.path });
    const folder = await pick('uploads');
    const [, name = ''] = folder.pointName.split(' ');
    expect(await pick('uploads', { at: name })).toMatchObject({ pointName: folder.pointName });
    // The newest snapshot has this dump, too.
    expect(await pick('dumps/shop-*.dump', { at: oldest.slice(0, 8) })).toMatchObject({
      pointName: `snapshot ${oldest.slice(0, 8)}`,
      path: join(data, 'dumps/shop-1.dump'),
    });
    await expect(pick('uploads', { at: 'ffffffff' })).rejects.toMatchObject({ code: 'no-backup-then' });
  });

  test('only sends requests that read, and asks for the index once in a run', async () => {
    endStoreCache();
    await using server = await serveRepository(join(stage.path, 'repo'));
    const store = await open(`rest:http://me:Geheimnis@${server.url}/`);
    expect(store.name).toBe(`restic repository rest:http://me@${server.url}/`);
    // One command creates the cache first: restic runs without a cache if it finds one that another restic is just creating.
    await store.points();
    expect(await readText(await pickItem(store, join(data, 'dumps/shop-*.dump'), { now }))).toBe('second');
    expect(await listRestored(await pickItem(store, join(data, 'uploads'), { now }))).toHaveLength(4);
    expect(server.requests.length).toBeGreaterThan(5);
    expect(server.requests.filter((request) => !/^(GET|HEAD) /.test(request))).toEqual([]);
    const indexes = server.requests.filter((request) => /^GET \/index\/\w/.test(request));
    expect(indexes.length).toBeGreaterThan(0);
    expect(indexes).toHaveLength(new Set(indexes).size);
  });

  test.for([
    [
      'a wrong password',
      { restic: 'repo', env: 'wrong.env' },
      'finding',
      /^wrong password or no key found \(restic repository /,
    ],
    [
      'no repository',
      { restic: 'nothing' },
      'usage',
      /^unable to open config file: .*no such file.* \(restic repository /,
    ],
    [
      'no server',
      { restic: 'rest:http://me:Geheimnis@127.0.0.1:9/' },
      'usage',
      /connection refused \(restic repository rest:http:\/\/me@/,
    ],
  ] as const)('gives the reason of restic first: %s', async ([, source, blame, reason]) => {
    await writeFile(join(stage.path, 'wrong.env'), 'RESTIC_PASSWORD=Geheimnis\n');
    const store = await openStore({ env: 'ops/backup.env', ...source }, { base: stage.path });
    const error: unknown = await store.points().catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ blame, message: expect.stringMatching(reason) as string });
    expect(describeError(error)).not.toContain('Geheimnis');
  });

  test('names the file that should have the password', async () => {
    await writeFile(join(stage.path, 'path.env'), 'RESTIC_PASSWORD_FILE=/ops/missing\n');
    const store = await openStore({ restic: 'repo', env: 'path.env' }, { base: stage.path });
    await expect(store.points()).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringContaining('/ops/missing') as string,
    });
  });

  test('fails with a finding when the repository lost the contents of a file', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'damaged');
    const item = await pickItem(await open('damaged'), join(data, 'dumps/shop-*.dump'), { now });
    await stage.run({}, 'sh', '-c', 'rm damaged/index/*');
    await expect(readText(item)).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(/not found.*\(restic repository /) as string,
    });
  });

  test('does not read from one copy of a repository what is damaged in another', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'elsewhere');
    await pickItem(await open(), join(data, 'uploads'), { now });
    const damage = 'for one in elsewhere/snapshots/*; do chmod u+w $one; echo damaged >$one; done';
    await stage.run({}, 'sh', '-c', damage);
    await expect(pickItem(await open('elsewhere'), join(data, 'uploads'), { now })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringContaining('/elsewhere)') as string,
    });
  });

  test('says how to install restic where it is missing', async () => {
    vi.stubEnv('PATH', '/nowhere');
    const store = await open();
    await expect(store.points()).rejects.toMatchObject({
      blame: 'usage',
      hint: expect.stringContaining('apt-get install restic') as string,
    });
  });
});
