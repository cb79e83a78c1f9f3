// Directories of embedded labs: finds labs whose owner is gone, and removes what they left.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, rmdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { seconds } from '../support/clock.ts';
import { waitUntil } from '../support/poll.ts';
import { cacheDirectory } from '../support/cache-directory.mjs';
import { leaveLab } from './give-way.ts';
import { KEPT_MS, ownerIsAlive, ownerIsGone, ownerOf } from './labels.ts';

/** Marks a lab that outlives the process that opened it, and names that process. */
export const KEPT = 'kept';

/** Returns the name of the lab whose engine listens there. @param host `unix://…`, see `startCapsule` */
export const nameOfLab = (host: string): string => new URL(host).pathname.split('/').at(-3) ?? '';

const runningDirectory = (): string => join(cacheDirectory(), 'running');
/** Returns where the engine of a lab listens: the reverse of `nameOfLab`. */
export const hostOfLab = (name: string): string =>
  `unix://${join(runningDirectory(), name, 'socket/docker.sock')}`;
export const cgroupOf = (home: string): string => `swarm-drill-${home.split('/').at(-1) ?? ''}`;

/** Creates the directory of a lab together with its owner: another start would remove it without one. */
export async function createHome(): Promise<string> {
  // A process of another container may have the same id.
  const home = join(runningDirectory(), `${process.pid}-${randomBytes(3).toString('hex')}`);
  await mkdir(runningDirectory(), { recursive: true });
  const unfinished = await mkdtemp(join(cacheDirectory(), 'opening-'));
  await writeFile(join(unfinished, 'owner'), ownerOf(process.pid));
  await rename(unfinished, home);
  return home;
}

/** Has the keys of the images in the cache that the lab has links to. */
const IMAGES = 'images';

export const noteImagesInUse = (home: string, keys: readonly string[]): Promise<void> =>
  writeFile(join(home, IMAGES), keys.join('\n'));

export async function listImagesInUse(): Promise<Set<string>> {
  const read = (name: string) => readFile(join(runningDirectory(), name, IMAGES), 'utf8').catch(() => '');
  const lists = await Promise.all((await readdir(runningDirectory())).map(read));
  return new Set(lists.flatMap((list) => list.split('\n')));
}

/**
 * Removes the cgroups of a lab whose processes were killed, then its directory, by which a sweep finds the rest.
 * @returns whether everything is gone; dying processes may still hold cgroups
 */
export async function removeLab(home: string): Promise<boolean> {
  const hierarchies = await readdir('/sys/fs/cgroup').catch(() => []);
  const cgroups = ['', ...hierarchies].map((name) => join('/sys/fs/cgroup', name, cgroupOf(home)));
  const gone = await waitUntil(
    'the processes of the lab to end',
    async () => {
      leaveLab(cgroupOf(home));
      for (const cgroup of cgroups) await removeCgroup(cgroup);
      const held = cgroups.find((cgroup) => existsSync(cgroup));
      return held === undefined ? { done: true } : { notYet: `${held} is in use` };
    },
    { limit: seconds(10) },
  ).catch(() => false);
  if (gone) await rm(home, { recursive: true, force: true });
  return gone;
}

/** Cgroups outlive their processes, and can only be removed from the leaves up. */
async function removeCgroup(path: string): Promise<void> {
  if (!existsSync(path)) return;
  for (const entry of await readdir(path, { withFileTypes: true }).catch(() => []))
    if (entry.isDirectory()) await removeCgroup(join(path, entry.name));
  await rmdir(path).catch(() => undefined);
}

/**
 * Removes the files and cgroups of labs whose owner is dead, and ends kept labs whose time is over.
 * @param options.all also ends all other kept labs that no run uses
 * @param options.lab only ends the kept lab of this name
 * @returns names of labs that were removed, left by `--keep`, or in use
 */
export async function sweepEmbedded({
  all = false,
  lab,
}: { readonly all?: boolean; readonly lab?: string | undefined } = {}) {
  const swept = { removed: [] as string[], kept: [] as string[], active: [] as string[] };
  const names = await readdir(runningDirectory()).catch(() => []);
  for (const name of names.filter((one) => lab === undefined || one === lab)) {
    const home = join(runningDirectory(), name);
    const state = await stateOf(home);
    const isDue = async (): Promise<boolean> => (await stat(join(home, KEPT))).mtimeMs < Date.now() - KEPT_MS;
    const isOver = state === 'kept' && (all || lab !== undefined || (await isDue()));
    if (isOver) await endLab(home);
    if (state !== 'over' && !isOver) swept[state].push(name);
    else if (await removeLab(home)) swept.removed.push(name);
  }
  return swept;
}

/** Returns the names of the labs that `--keep` has left. */
export async function listKeptLabs(): Promise<string[]> {
  const names = await readdir(runningDirectory()).catch(() => []);
  const states = await Promise.all(names.map((name) => stateOf(join(runningDirectory(), name))));
  return names.filter((_, index) => states[index] === 'kept');
}

/** A kept lab keeps running after its run. */
async function stateOf(home: string): Promise<'active' | 'kept' | 'over'> {
  const read = (name: string) => readFile(join(home, name), 'utf8').catch(() => undefined);
  const [owner, run] = [await read('owner'), await read(KEPT)];
  // The same time for both, so that a lab of another container is never taken for kept: its process id means nothing here.
  const since =
    (await stat(join(home, run === undefined ? 'owner' : KEPT)).catch(() => undefined))?.mtimeMs ?? NaN;
  if (!owner || ownerIsGone(owner, since)) return 'over';
  return run === undefined || (run !== '' && !ownerIsGone(run, since)) ? 'active' : 'kept';
}

async function endLab(home: string): Promise<void> {
  const owner = await readFile(join(home, 'owner'), 'utf8');
  const pid = Number(owner.split(':')[1]);
  process.kill(pid, 'SIGKILL');
  await waitUntil('the kept lab to end', async () =>
    ownerIsAlive(owner) ? { notYet: `process ${pid} still runs` } : { done: true },
  );
}
