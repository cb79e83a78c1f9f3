// Finds the processes that have files of a directory open: an engine that no longer answers may still write.
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { listTree } from '../../support/list-tree.ts';

/** @returns the processes, e.g. `dockerd (812)`; none on a system without /proc */
export async function findOpenFileHolders(directory: string): Promise<string[]> {
  const entries = await Promise.resolve(directory)
    .then(listTree)
    .catch(() => []);
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const nameOf = async (pid: string): Promise<string> =>
    `${(await readFile(`/proc/${pid}/comm`, 'utf8').catch(() => '?')).trim()} (${pid})`;
  return Promise.all((await findHolders(files)).map(nameOf));
}

/** Returns the ids of the processes that have one of the files open. */
async function findHolders(files: readonly string[]): Promise<string[]> {
  const inodes = new Set((await Promise.all(files.map(inodeOf))).filter((inode) => inode !== undefined));
  const holders: string[] = [];
  if (inodes.size > 0)
    for (const pid of await readdir('/proc').catch(() => []))
      if (/^\d+$/.test(pid) && Number(pid) !== process.pid && (await holds(pid, inodes))) holders.push(pid);
  return holders;
}

/** A database that every engine has open (moby, daemon/volume/service/store.go). */
const ENGINE_DATABASE = 'volumes/metadata.db';

/**
 * Returns the systemd unit in which the engine of a data root runs, e.g. `docker.service`; for one of a user, that of the user's manager.
 * Undefined when it is in none, or stopped.
 */
export async function findEngineUnit(dataRoot: string): Promise<string | undefined> {
  const [pid] = await findHolders([join(dataRoot, ENGINE_DATABASE)]);
  return pid && unitIn(await readFile(`/proc/${pid}/cgroup`, 'utf8').catch(() => ''));
}

/** @param cgroups the lines of /proc/…/cgroup */
export function unitIn(cgroups: string): string | undefined {
  const path = /\/\S*\.service/.exec(cgroups)?.[0] ?? '';
  const units = path.split('/').filter((part) => part.endsWith('.service'));
  return units.find((unit) => unit.startsWith('user@')) ?? units.at(-1);
}

/** By inode, not by name: a process in another mount namespace has another path for the file. */
const inodeOf = (path: string): Promise<string | undefined> =>
  stat(path).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    () => undefined,
  );

async function holds(pid: string, inodes: ReadonlySet<string>): Promise<boolean> {
  for (const fd of await readdir(`/proc/${pid}/fd`).catch(() => [])) {
    const inode = await inodeOf(`/proc/${pid}/fd/${fd}`);
    if (inode !== undefined && inodes.has(inode)) return true;
  }
  return false;
}
