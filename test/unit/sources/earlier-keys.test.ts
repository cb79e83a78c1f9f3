// `clean` removes the key rings that earlier releases left, and no other.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { removeEarlierKeys } from '../../../src/sources/archives/earlier-keys.ts';
import { needs } from '../../support/needs.ts';

let place = '';
beforeEach(async () => {
  place = await realpath(await mkdtemp(join(tmpdir(), 'swarm-drill-earlier-')));
  vi.stubEnv('TMPDIR', place);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(place, { recursive: true });
});

const KEY = `private-keys-v1.d/${'0A'.repeat(20)}.key`;
/** What the shell of the release before left when it was killed. */
const LEFT = [KEY, 'pubring.kbx', 'pubring.kbx~', 'trustdb.gpg', '.#lk0x0000556177534500.vm.30453'];

async function write(name: string, files: readonly string[]): Promise<string> {
  const path = join(place, name);
  for (const file of files) {
    await mkdir(join(path, file, '..'), { recursive: true });
    await writeFile(join(path, file), 'secret');
  }
  return path;
}

async function clean() {
  const { removed, left } = await removeEarlierKeys();
  return [removed, left].map((all) => [...all].sort());
}

test('removes what the script of earlier releases left', async () => {
  const paths = [await write('tmp.Q5ry0GqsjJ', LEFT), await write('tmp.aaaaaaaaaa', [KEY])];
  expect(await clean()).toEqual([paths, []]);
  expect(await readdir(place)).toEqual([]);
});

test('only names a key ring with anything else in it', async () => {
  const signed = await write('tmp.aaaaaaaaaa', [...LEFT, 'random_seed']);
  const noted = await write('tmp.bbbbbbbbbb', [...LEFT, 'private-keys-v1.d/note']);
  expect(await clean()).toEqual([
    [],
    [`${signed}: a key ring that also has random_seed`, `${noted}: a key ring that also has note`],
  ]);
  expect([signed, noted].every((path) => existsSync(join(path, KEY)))).toBe(true);
});

test('leaves all other folders, and links to real keys', async () => {
  const real = await write('.gnupg', LEFT);
  await write('tmp.short', LEFT);
  await write('tmp.cccccccccc', ['notes']);
  await symlink(real, join(place, 'tmp.dddddddddd'));
  await mkdir(join(place, 'tmp.eeeeeeeeee'));
  await symlink(join(real, 'private-keys-v1.d'), join(place, 'tmp.eeeeeeeeee/private-keys-v1.d'));
  const before = await readdir(place, { recursive: true });
  expect(await clean()).toEqual([[], []]);
  expect(await readdir(place, { recursive: true })).toEqual(before);
});

test('leaves one that a program works with', needs('Linux'), async () => {
  const path = await write('tmp.aaaaaaaaaa', LEFT);
  const user = spawn('sh', ['-c', 'echo; read -r _'], { env: { ...process.env, GNUPGHOME: path } });
  try {
    // At `spawn`, the kernel may not show its environment yet.
    await once(user.stdout, 'data');
    expect(await clean()).toEqual([[], [`${path}: a key ring in use by process ${user.pid}`]]);
  } finally {
    user.kill();
  }
});
