// A symlink in a backup is followed only while it stays inside that backup.
import { readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { fillDirectory, unpackCommand } from '../../../src/pipeline/restore/unpack.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { tarOfStaged } from '../../../src/sources/staged.ts';
import type { RecoveryPoint, StoredFile } from '../../../src/sources/store.ts';
import { describeError } from '../../../src/support/errors.ts';
import { createStage, listRestored, readText, restoreItem, type Stage } from './tools.ts';
import { skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

let stage: Stage;
const at = (path: string): string => join(stage.path, path);
const sh = (script: string) => stage.run({}, 'sh', '-ec', script);
const open = (directory = 'nas') => openStore({ directory }, { base: stage.path });
const pick = async (pattern: string, directory?: string) =>
  pickItem(await open(directory), pattern, { now: new Date() });
const entry = (path: string, type: StoredFile['type']): StoredFile => ({
  path,
  type,
  bytes: 0,
  changedAt: 0,
  uid: 0,
  gid: 0,
  mode: 0o700,
});

// The name of the directory outside begins with that of the backup.
beforeEach(async () => {
  stage = await createStage();
  await sh(`mkdir -p nas/copy/data nas-private/data volume
printf backup >nas/copy/data/a.txt; printf private >nas-private/data/a.txt
tar -cf nas-private/data.tar -C nas-private data
ln -s "$PWD/nas-private" nas/out; ln -s ../nas-private/data/a.txt nas/file.txt; ln -s file.txt nas/chain
ln -s ../nas-private/data.tar nas/data.tar; ln -s loop nas/loop; ln -s ../../nas-private nas/copy/out
ln -s copy nas/latest; ln -s "$PWD/nas/copy" nas/absolute; ln -s nas mounted; ln -s "$PWD/mounted/copy" nas/by-root`);
});
afterEach(() => stage[Symbol.asyncDispose]());

describe('a directory store', () => {
  test.for([
    ['/file.txt', '/file.txt'],
    ['/file.*', '/file.txt'],
    ['/chain', '/chain'],
    ['/loop', '/loop'],
    ['/out', '/out'],
    ['/out/data', '/out'],
    ['/out/data/*.txt', '/out'],
    ['/latest/out/data/a.txt', '/latest/out'],
    ['/data.tar/data', '/data.tar'],
  ] as const)('refuses %s, and names the symlink and the remedy', async ([pattern, link]) => {
    expect(await pick(pattern).then(() => 'picked', describeError)).toMatch(
      new RegExp(`${link} (?:in .*)?is a symlink[^]*\`from\``),
    );
  });

  test.for(['latest', 'absolute', 'by-root'])('follows the symlink %s, which stays inside', async (link) => {
    for (const root of ['nas', 'mounted']) {
      expect(await readText(await pick(`/${link}/data/a.txt`, root))).toBe('backup');
      expect((await listRestored(await pick(`/${link}`, root))).at(-1)).toContain('out -> ../../nas-private');
    }
  });

  test('neither lists nor reads anything behind a symlink that leads outside', async () => {
    const [point] = (await (await open()).points()) as [RecoveryPoint];
    const [directory, file] = [entry('/out/data', 'directory'), entry('/out/data/a.txt', 'file')];
    expect([...(await point.list(['/out', file.path]))]).toMatchObject([{ path: '/out', type: 'symlink' }]);
    expect([...(await point.listAll('/out'))]).toEqual([]);
    for (const read of [
      () => point.open(file),
      () => point.open(directory),
      async () => point.localPath?.(file),
      () => point.restorePart({ directory, files: [file], roots: [file.path] }, at('volume')),
    ])
      await expect(read()).rejects.toThrow(/^\/out in .* is a symlink/);
  });

  test('refuses such a symlink beside a file', async () => {
    await symlink(at('nas-private/data/a.txt'), at('nas/copy/data/a.txt-wal'));
    await expect((await pick('/copy/data/a.txt')).beside('-wal')).rejects.toThrow(/-wal in .* symlink/);
  });
});

test('an archive that a symlink has replaced since the listing is not read', async () => {
  await sh('tar -cf nas/night.tar -C nas/copy data');
  const store = await openStore({ archives: 'nas' }, { base: stage.path });
  const item = await pickItem(store, '/data/a.txt', { now: new Date() });
  await sh('ln -sf ../nas-private/data.tar nas/night.tar');
  await expect(readText(item)).rejects.toThrow(/night\.tar in .* is a symlink/);
});

describe('a symlink that a tool has unpacked', () => {
  const unpackLink = (folder: string) => symlink(at('nas-private'), join(folder, 'out'));

  test('does not put outside files into a staged tar', async () => {
    const staged = { directory: entry('/out/data', 'directory'), files: [], root: 'out/data' };
    await expect(tarOfStaged(staged, unpackLink)).rejects.toThrow(/\/out in .* is a symlink/);
  });

  test.for(['out', 'out/data'])('does not move or change the outside directory at %s', async (root) => {
    const list = () => sh('find nas-private -printf "%p %m\\n"');
    const before = await list();
    const packed = { root, members: [], self: entry(root, 'directory') };
    await expect(fillDirectory(at('volume'), packed, unpackLink)).rejects.toThrow(/out is a symbolic link/);
    await sh('tar -cf link.tar -C nas out');
    const [program = '', ...args] = unpackCommand(at('volume'), packed);
    const { stderr } = await execa(program, args, { inputFile: at('link.tar'), reject: false });
    expect(stderr).toContain('out is a symbolic link');
    expect(await list()).toBe(before);
  });

  test('does not replace the temporary file of the restore', async () => {
    await symlink(at('nas-private/data.tar'), at('nas/copy/data/.swarm-drill-unpacked.tar'));
    await expect(restoreItem(await pick('/copy/data'), at('volume'))).rejects.toThrow(/reserved name/);
    expect(await readdir(at('volume'))).not.toContain('data');
  });
});
