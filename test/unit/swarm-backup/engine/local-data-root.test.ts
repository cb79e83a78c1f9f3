// A swarm directory on a disk of its own, behind a link, is copied and exchanged like any other, and stays on that disk.
import {
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  realpath,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { pack } from 'tar-stream';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { localDataRoot } from '../../../../src/swarm-backup/engine/local-data-root.ts';
import type { DataRoot } from '../../../../src/swarm-backup/engine/manager.ts';
import { resolveOutput } from '../../../../src/swarm-backup/file/paths.ts';

let home: string;
let root: DataRoot;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-root-'));
  await mkdir(join(home, 'docker'));
  await mkdir(join(home, 'disk/raft'), { recursive: true });
  await writeFile(join(home, 'disk/raft/log'), 'old');
  await symlink('../disk', join(home, 'docker/swarm'));
  root = localDataRoot(join(home, 'docker'));
});
afterEach(() => rm(home, { recursive: true }));

test('reads its files', async () => {
  const [file, ...others] = await root.readFiles('swarm/raft');
  expect(file).toMatchObject({ path: 'swarm/raft/log', type: 'file', bytes: Buffer.from('old') });
  expect(others).toEqual([]);
  expect(await root.readFiles('swarm/raft/log')).toEqual([file]);
});

test('refuses a link among them', async () => {
  await symlink('/etc/hostname', join(home, 'disk/raft/link'));
  await expect(root.readFiles('swarm/raft')).rejects.toMatchObject({ code: 'odd-entry', blame: 'finding' });
});

test('unpacks files and directories with their owners, modes and times', async () => {
  const tar = pack();
  // Only root can give files away.
  const [uid = 0, gid = 0] = process.getuid?.() === 0 ? [7, 8] : [process.getuid?.(), process.getgid?.()];
  const about = { uid, gid, mtime: new Date(1e12) };
  tar.entry({ name: 'staging', type: 'directory', mode: 0o710, ...about });
  tar.entry({ name: 'staging/key', mode: 0o600, ...about }, 'secret');
  tar.finalize();
  await root.unpack('staging', Readable.from(tar));
  expect(await root.readFiles('staging')).toEqual([
    {
      path: 'staging/key',
      type: 'file',
      mode: 0o600,
      uid,
      gid,
      mtime: 1e9,
      bytes: Buffer.from('secret'),
    },
  ]);
  expect(await stat(join(home, 'docker/staging'))).toMatchObject({ mode: 0o40710, uid, mtimeMs: 1e12 });
  await expect(root.unpack('staging', Readable.from([]))).rejects.toThrow('already exists');
});

test('fails with the reason when the tar breaks off', async () => {
  const broken = new PassThrough();
  const unpacking = root.unpack('staging', broken);
  setTimeout(() => broken.destroy(new Error('the file is damaged')), 50);
  await expect(unpacking).rejects.toThrow('the file is damaged');
});

// The next command would take a half-deleted source for the whole old state, and put it back again.
test('leaves nothing under the old name when the source of a move is only partly deleted', async () => {
  await root.move('swarm', 'previous');
  await mkdir(join(home, 'bin'));
  await writeFile(join(home, 'bin/rm'), '#!/bin/sh\nfind "$2" -type f -delete; exit 1\n', { mode: 0o755 });
  vi.stubEnv('PATH', `${join(home, 'bin')}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());

  await expect(root.move('previous', 'swarm')).rejects.toThrow();
  expect(await readFile(join(home, 'disk/raft/log'), 'utf8')).toBe('old');
  expect(await root.has('previous')).toBe(false);
});

test('exchanges its contents, and puts the old ones back', async () => {
  await mkdir(join(home, 'docker/staging'));
  await writeFile(join(home, 'docker/staging/new'), 'new');
  await root.move('swarm', 'previous');
  await root.move('staging', 'swarm');
  expect((await readdir(join(home, 'docker'))).sort()).toEqual(['previous', 'swarm']);
  expect(await readdir(join(home, 'disk'))).toEqual(['new']);

  await root.remove('swarm');
  await root.move('previous', 'swarm');
  expect(await readdir(join(home, 'docker'))).toEqual(['swarm']);
  expect(await readFile(join(home, 'disk/raft/log'), 'utf8')).toBe('old');
  expect(await readdir(join(home, 'disk'))).toEqual(['raft']);
  expect((await lstat(join(home, 'docker/swarm'))).isSymbolicLink()).toBe(true);
});

test('refuses a file of a backup in it', async () => {
  const output = { output: join(home, 'disk/swarm.age'), overwrite: false };
  await expect(resolveOutput(output, root)).rejects.toThrow('is inside the swarm directory');
});

test('writes where a link leads to, and refuses one that leads nowhere', async () => {
  await writeFile(join(home, 'monday.age'), '');
  await symlink('monday.age', join(home, 'latest.age'));
  const output = { output: join(home, 'latest.age'), overwrite: true };
  expect(await resolveOutput(output, root)).toBe(join(await realpath(home), 'monday.age'));
  await rm(join(home, 'monday.age'));
  await expect(resolveOutput(output, root)).rejects.toThrow(
    'is a symlink to monday.age, which does not exist',
  );
});
