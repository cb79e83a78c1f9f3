// Folders with secrets go with their owner, however that ends, and nothing else goes with them.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, realpath, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createPrivateFolder, sweepPrivateFolders } from '../../../src/support/private-folder.ts';
import type * as Folders from '../../../src/support/private-folder.ts';
import { removeFolder } from '../../../src/support/folder-keeper.ts';
import { nameOfFolder } from '../../../src/support/private-places.ts';
import { processesWith } from '../../support/processes.ts';
import { WITH_SOURCES } from '../../support/program.ts';
import { needs } from '../../support/needs.ts';

/** Above the highest process id that a kernel gives. */
const NO_PID = 2 ** 23;
const MODULE = new URL('../../../src/support/private-folder.ts', import.meta.url).href;

let place = '';
beforeEach(async () => {
  place = await realpath(await mkdtemp(join(tmpdir(), 'swarm-drill-places-')));
  vi.stubEnv('TMPDIR', place);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(place, { recursive: true });
});

const until = (holds: () => boolean | Promise<boolean>) => vi.waitUntil(holds, { timeout: 20_000 });

/** Starts a process that makes a folder, starts a program that works there, and waits. */
async function startOwner() {
  const code = `
    import { createPrivateFolder } from ${JSON.stringify(MODULE)};
    import { spawn } from 'node:child_process';
    import { writeFileSync } from 'node:fs';
    const { path } = await createPrivateFolder({ at: ${JSON.stringify(place)} });
    writeFileSync(path + '/key', 'secret');
    // As gpg-agent does, it outlives the process that started it.
    spawn('sh', ['-c', 'while sleep 1; do :; done', path], { detached: true, stdio: 'ignore' }).unref();
    console.log(path);
    setInterval(() => {}, 1000);`;
  const owner = spawn(process.execPath, [...WITH_SOURCES, '--input-type=module', '-e', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  });
  const [path] = (await once(owner.stdout, 'data')) as [Buffer];
  return { owner, path: path.toString().trim() };
}

async function end(owner: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  const ended = once(owner, 'exit');
  // As a terminal does: to the whole group.
  process.kill(-(owner.pid as number), signal);
  await ended;
}

const isGone = async (path: string): Promise<boolean> =>
  !existsSync(path) && (await processesWith(path)).length === 0;

/** The process that waits for the end of `owner`: its only child that runs this script. */
const keeperOf = (owner: ChildProcess): number =>
  Number(spawnSync('pgrep', ['-P', String(owner.pid), '-f', 'mkdir -- '], { encoding: 'utf8' }).stdout);

test('only its user may enter one, and it goes when it is disposed, also twice', async () => {
  const folder = await createPrivateFolder({ at: place });
  expect(dirname(folder.path)).toBe(place);
  expect((await stat(folder.path)).mode & 0o777).toBe(0o700);
  await mkdir(join(folder.path, 'data'));
  await writeFile(join(folder.path, 'data/key'), 'secret');
  expect(await sweepPrivateFolders()).toBe(0);
  await Promise.all([folder[Symbol.asyncDispose](), folder[Symbol.asyncDispose]()]);
  expect(await readdir(place)).toEqual([]);
});

test('the folders that nobody disposed go before the program ends', async () => {
  // Other files of tests share this process, and still need their folders.
  const url = new URL('../../../src/support/private-folder.ts?own', import.meta.url);
  const own = (await import(url.href)) as typeof Folders;
  const folders = [
    await own.createPrivateFolder({ at: place }),
    await own.createPrivateFolder({ at: place }),
  ];
  await own.removePrivateFolders();
  expect(folders.filter(({ path }) => existsSync(path))).toEqual([]);
});

test.each(['SIGKILL', 'SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
  'one goes with a process that %s ends, and so does the program that works there',
  async (signal) => {
    const { owner, path } = await startOwner();
    // One, or two while the shell starts its next `sleep`.
    expect(await processesWith(path)).not.toEqual([]);
    await end(owner, signal);
    await until(() => isGone(path));
  },
);

test('the next start removes one whose owner was killed together with the process that looks after it', async () => {
  const { owner, path } = await startOwner();
  const keeper = keeperOf(owner);
  expect(keeper).toBeGreaterThan(1);
  process.kill(keeper, 'SIGKILL');
  await end(owner, 'SIGKILL');
  expect(existsSync(join(path, 'key'))).toBe(true);
  expect(await sweepPrivateFolders()).toBe(1);
  expect(await isGone(path)).toBe(true);
});

test('its owner removes it if the process that looks after it was killed', async () => {
  const folder = await createPrivateFolder({ at: place });
  const found = spawnSync('pgrep', ['-P', String(process.pid), '-f', 'mkdir -- '], { encoding: 'utf8' });
  for (const pid of found.stdout.trim().split('\n')) process.kill(Number(pid), 'SIGKILL');
  await folder[Symbol.asyncDispose]();
  expect(existsSync(folder.path)).toBe(false);
});

test('the next start leaves what is not a folder of a dead process of this machine', async () => {
  const others = join(place, 'others');
  await mkdir(others);
  await writeFile(join(others, 'file'), 'of somebody');
  const dead = nameOfFolder(NO_PID, 'aaaaaa');
  await mkdir(join(place, dead));
  const kept = [
    nameOfFolder(process.pid, 'bbbbbb'),
    dead.replace(/-[\da-f]{8}-/, '-00000000-'),
    `${dead}0`,
    `x${dead}`,
    'swarm-drill-git-abcdef',
  ];
  for (const name of kept) await mkdir(join(place, name));
  const link = nameOfFolder(NO_PID, 'cccccc');
  await symlink(others, join(place, link));
  expect(await sweepPrivateFolders()).toBe(1);
  expect(new Set(await readdir(place))).toEqual(new Set([...kept, link, 'others']));
  expect(await readdir(others)).toEqual(['file']);
});

test('a path that is empty, relative or of anything else is never removed', async () => {
  const name = nameOfFolder(NO_PID, 'aaaaaa');
  const path = join(place, name);
  await mkdir(path);
  const wrong = ['', '/', '.', name, `./${name}`, place, `${place}/`, `${path}/`, `${path}/.`, `${path}/..`];
  for (const one of [...wrong, `${path}/../${name}`, `${path} ${place}`, `${place}\n${path}`])
    await expect(removeFolder(one)).rejects.toThrow('not a temporary folder');
  expect(await readdir(place)).toEqual([name]);
  await removeFolder(path);
  expect(await readdir(place)).toEqual([]);
});

test('says which directory can’t have one', async () => {
  await expect(createPrivateFolder({ at: join(place, 'missing') })).rejects.toMatchObject({
    blame: 'lab',
    message: expect.stringContaining(`cannot create a directory in ${place}/missing (`) as string,
  });
});

test('is in memory, or in the cache where no memory can be used', needs('Linux'), async () => {
  vi.stubEnv('SWARM_DRILL_CACHE', join(place, 'cache'));
  // On a disk: not what this variable should name.
  vi.stubEnv('XDG_RUNTIME_DIR', place);
  await using folder = await createPrivateFolder();
  expect(['/dev/shm', join(place, 'cache')]).toContain(dirname(folder.path));
});
