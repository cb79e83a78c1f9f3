// What a drill gets from borg repositories that Debian's borg made.
import { randomBytes } from 'node:crypto';
import { rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { pickItem } from '../../src/sources/pick.ts';
import { openStore } from '../../src/sources/open.ts';
import { seconds } from '../../src/support/clock.ts';
import { describeError, type DrillError } from '../../src/support/errors.ts';
import {
  createStage,
  hashOf,
  listRestored,
  readText,
  restoreItem,
  type Stage,
} from '../programs/store/tools.ts';
import { needs } from '../support/needs.ts';

const PASSPHRASE = 'Ring #7 "Träger"';
const now = new Date();
const ago = (days: number): Date => new Date(Number(now) - days * 24 * 60 * 60_000);
const rpo = seconds(26 * 60 * 60);

describe('a borg repository', { ...needs('borg'), timeout: 240_000 }, () => {
  let stage: Stage;
  let data: string;

  const borg = (...args: string[]) =>
    stage.run(
      {
        BORG_PASSPHRASE: PASSPHRASE,
        BORG_BASE_DIR: join(stage.path, 'home'),
        BORG_RELOCATED_REPO_ACCESS_IS_OK: 'yes',
        TZ: 'UTC',
      },
      'borg',
      ...args,
    );
  const backUp = (name: string, days: number) =>
    borg('create', '--timestamp', ago(days).toISOString().slice(0, 19), `repo::${name}`, data);
  const write = async (name: string, text: string, changed = now): Promise<void> => {
    await writeFile(join(data, name), text);
    await utimes(join(data, name), changed, changed);
  };
  const open = (repository = 'repo', env = 'backup.env') =>
    openStore({ borg: repository, env }, { base: stage.path });
  const pick = async (pattern: string, repository?: string) =>
    pickItem(await open(repository), join(data, pattern), { rpo, now });

  beforeAll(async () => {
    stage = await createStage();
    vi.stubEnv('SWARM_DRILL_CACHE', join(stage.path, 'cache'));
    data = join(stage.path, 'backup');
    await stage.run({}, 'mkdir', '-p', 'backup/dumps', 'backup/uploads/ü b', 'backup/old');
    await writeFile(join(stage.path, 'backup.env'), `export BORG_PASSPHRASE='${PASSPHRASE}'\r\n`);
    await borg('init', '--encryption', 'repokey', 'repo');
    await write('old/gone.dump', 'only in old archives');
    await backUp('shop 1', 40);
    await rm(join(data, 'old'), { recursive: true });
    await write('dumps/shop-2.dump', 'second', ago(30));
    await write('dumps/-shop ü\n.dump', 'odd name', ago(35));
    await write('uploads/ü b/a', 'aaa');
    await stage.run({}, 'ln', 'backup/uploads/ü b/a', 'backup/uploads/ü b/same');
    await stage.run({}, 'chown', '-R', '999:998', 'backup/uploads');
    await stage.run({}, 'chmod', '2750', 'backup/uploads');
    await backUp('shop 2', 0.5);
  }, 300_000);
  afterAll(() => stage[Symbol.asyncDispose]());

  test('picks the newest dump of the newest archive, and shows that it is a month old', async () => {
    const item = await pick('dumps/shop-*.dump');
    expect(item).toMatchObject({
      pointName: 'archive shop 2',
      path: join(data, 'dumps/shop-2.dump'),
      bytes: 6,
    });
    expect(Number(item.changedAt)).toBeCloseTo(Number(ago(30)), -4);
    expect(await readText(item)).toBe('second');
    expect(await readText(await pick('dumps/-shop*'))).toBe('odd name');
  });

  test('reads the time of an archive on a machine in another time zone', async () => {
    vi.stubEnv('TZ', 'Asia/Tokyo');
    onTestFinished(() => void vi.stubEnv('TZ', undefined));
    await expect(pickItem(await open(), join(data, 'uploads'), { rpo, now })).resolves.toMatchObject({
      changedAt: new Date(`${ago(0.5).toISOString().slice(0, 19)}Z`),
    });
  });

  test('picks the later one of two archives that were made in the same second', async () => {
    await borg('init', '--encryption', 'repokey', 'same-second');
    for (const name of ['shop-1', 'shop-2']) {
      await write('dumps/shop.sql', `select '${name}';`);
      await borg('create', '--timestamp', ago(0.01).toISOString().slice(0, 19), `same-second::${name}`, data);
    }
    expect((await pick('dumps/shop.sql', 'same-second')).pointName).toBe('archive shop-2');
    await rm(join(data, 'dumps/shop.sql'));
  });

  test('names the last archive with what the newest one lacks, and the nearest of what none has', async () => {
    await expect(pick('old/*.dump')).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(
        /in archive shop 2 of .*; the newest backup that contains it is archive shop 1 of /,
      ) as string,
    });
    await expect(pick('dump/shop-*.dump')).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(
        // A name that a wildcard has matched may be personal.
        /the newest backup, archive shop 2 of .*, has the similar path .*\/dumps\/…\.dump$/,
      ) as string,
    });
  });

  test('restores a directory with owners and modes', async () => {
    const item = await pick('uploads');
    expect([...item.entries].sort((a, b) => (a.path < b.path ? -1 : 1))).toEqual([
      { path: 'ü b', type: 'directory', bytes: 0, uid: 999, gid: 998, mode: 0o755 },
      { path: 'ü b/a', type: 'file', bytes: 3, uid: 999, gid: 998, mode: 0o644 },
      { path: 'ü b/same', type: 'file', bytes: 3, uid: 999, gid: 998, mode: 0o644 },
    ]);
    const tree = [
      'drwxr-s--- 999/998 0 ./',
      'drwxr-xr-x 999/998 0 ./ü b',
      '-rw-r--r-- 999/998 3 ./ü b/a',
      '-rw-r--r-- 999/998 3 ./ü b/same',
    ];
    expect(await listRestored(item)).toEqual(tree);
  });

  test('changes neither the repository, which can be read-only and locked, nor what borg keeps for its user', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'locked');
    const locked = join(stage.path, 'locked');
    await stage.run({}, 'mkdir', '-p', 'locked/lock.exclusive/other@1.1-1');
    await stage.run({}, 'mount', '--bind', '-o', 'ro', locked, locked);
    vi.stubEnv('HOME', join(stage.path, 'home'));
    try {
      const before = [await hashOf(locked), await hashOf(join(stage.path, 'home'))];
      expect(await listRestored(await pick('uploads', 'locked'))).toContain('drwxr-s--- 999/998 0 ./');
      expect([await hashOf(locked), await hashOf(join(stage.path, 'home'))]).toEqual(before);
    } finally {
      await stage.run({}, 'umount', locked);
    }
  });

  test.for([
    [
      'a wrong passphrase',
      'repo',
      'wrong.env',
      'finding',
      /^passphrase supplied in .* is incorrect\.? \(borg repository /,
    ],
    [
      'no repository',
      'nothing',
      'backup.env',
      'usage',
      /^Repository .*nothing does not exist\.? \(borg repository /,
    ],
  ] as const)('gives the reason of borg first: %s', async ([, repository, env, blame, reason]) => {
    await writeFile(join(stage.path, 'wrong.env'), 'BORG_PASSPHRASE=Geheimnis\n');
    const error: unknown = await open(repository, env).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ blame, message: expect.stringMatching(reason) as string });
    expect(describeError(error)).not.toContain('Geheimnis');
  });

  test('blames borg 2, not the repository, when borg 2 rejects the options', async () => {
    const script =
      '[ "$1" = --version ] && exec echo borg 2.0.0b14\necho "unrecognized arguments" >&2\nexit 2';
    await stage.run({}, 'mkdir', 'borg-2');
    await writeFile(join(stage.path, 'borg-2/borg'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const path = process.env['PATH'];
    vi.stubEnv('PATH', `${join(stage.path, 'borg-2')}:${path}`);
    const error: unknown = await open().catch((thrown: unknown) => thrown);
    vi.stubEnv('PATH', path);
    expect(error).toMatchObject({
      blame: 'usage',
      message: 'borg 1.x is required, but this machine has borg 2.0.0b14',
    });
  });

  test('fails with a finding when the repository lost the contents of a file', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'damaged');
    const item = await pick('dumps/shop-*.dump', 'damaged');
    await stage.run({}, 'sh', '-c', 'find damaged/data -type f -delete');
    const error: unknown = await readText(item).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ blame: 'finding' });
  });

  test('notices that an older state of the repository took its place, and may read an older copy elsewhere', async () => {
    await stage.run({}, 'cp', '-a', 'repo', 'replaced');
    await stage.run({}, 'cp', '-a', 'repo', 'copy');
    // Another machine: this one's borg would notice it in later tests, too.
    const env = { BORG_PASSPHRASE: PASSPHRASE, BORG_BASE_DIR: join(stage.path, 'other') };
    await stage.run(
      { ...env, BORG_RELOCATED_REPO_ACCESS_IS_OK: 'yes' },
      'borg',
      'create',
      'replaced::later',
      data,
    );
    await open('replaced');
    await open('copy');
    await stage.run({}, 'rm', '-r', 'replaced');
    await stage.run({}, 'cp', '-a', 'repo', 'replaced');
    const error = await open('replaced').catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({
      blame: 'finding',
      message: expect.stringContaining('newer than repository') as string,
    });
    const [, seen = ''] = /remove (\S+), which/.exec((error as DrillError).hint ?? '') ?? [];
    await rm(seen, { recursive: true });
    await open('replaced');
  });

  test('reads a dump by its second name, and a passphrase by the command of the `env` file, whatever the shell has', async () => {
    vi.stubEnv('BORG_PASSPHRASE', 'of something else');
    await writeFile(join(stage.path, 'command.env'), `BORG_PASSCOMMAND=cat passphrase\n`);
    await writeFile(join(stage.path, 'passphrase'), PASSPHRASE);
    const store = await open('repo', 'command.env');
    for (const name of ['a', 'same'])
      expect(await readText(await pickItem(store, join(data, 'uploads/ü b', name), { now }))).toBe('aaa');
    vi.unstubAllEnvs();
    vi.stubEnv('SWARM_DRILL_CACHE', join(stage.path, 'cache'));
  });

  test('restores ACLs and extended attributes where it can unpack by itself, and says where it can’t', async () => {
    await write('uploads/ü b/marked', 'marked');
    const python = (script: string, ...args: string[]) => stage.run({}, 'python3', '-c', script, ...args);
    // As the kernel has it: user 1000 may read the file, too.
    const acl =
      '02000000 01000600ffffffff 02000400e8030000 04000400ffffffff 10000400ffffffff 20000000ffffffff';
    const mark = `import os, sys
os.setxattr(sys.argv[1], "user.note", b"x")
os.setxattr(sys.argv[1], "system.posix_acl_access", bytes.fromhex("${acl}"))`;
    await python(mark, join(data, 'uploads/ü b/marked'));
    await backUp('shop 3', 0.4);
    await writeFile(join(stage.path, 'command.env'), `BORG_PASSCOMMAND=cat passphrase\n`);
    await writeFile(join(stage.path, 'passphrase'), PASSPHRASE);
    const item = await pickItem(await open('repo', 'command.env'), join(data, 'uploads'), { now });
    for (const byTool of [true, false]) {
      const volume = join(stage.path, `volume-${byTool}`);
      await stage.run({}, 'mkdir', volume);
      await restoreItem(item, volume, { byTool });
      const list = 'import os, sys; print(*sorted(os.listxattr(sys.argv[1])))';
      expect(await python(list, join(volume, 'ü b/marked'))).toBe(
        byTool ? 'system.posix_acl_access user.note' : '',
      );
    }
  });

  test('does not take zeros for the contents that borg lost', async () => {
    await writeFile(join(data, 'uploads/photo'), randomBytes(100_000));
    await stage.run({}, 'mkdir', 'zeros-source');
    await stage.run({}, 'cp', '-a', join(data, 'uploads'), 'zeros-source');
    const script = `export BORG_BASE_DIR="$PWD/home" BORG_CHECK_I_KNOW_WHAT_I_AM_DOING=YES BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK=yes
      borg init -e none zeros; borg create zeros::n zeros-source
      file=$(ls -S zeros/data/0/* | head -n 1)
      printf damage | dd of="$file" bs=1 seek=50000 conv=notrunc status=none
      borg check --repair zeros || true`;
    await stage.run({}, 'bash', '-ec', script);
    const store = await openStore({ borg: 'zeros' }, { base: stage.path });
    await expect(pickItem(store, '/zeros-source/uploads', { now: new Date() })).rejects.toMatchObject({
      blame: 'finding',
      message: '/zeros-source/uploads/…: borg lists it as broken: a part of its contents is lost',
    });
    expect(await readText(await pickItem(store, '/zeros-source/uploads/ü b/a', { now: new Date() }))).toBe(
      'aaa',
    );
  });
});
