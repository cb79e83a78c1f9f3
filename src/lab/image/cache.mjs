// Caches what takes long to make. The key of an entry is a hash of its inputs. It is renamed when complete, so an interrupted run leaves
// nothing that looks finished.
// Plain JavaScript without dependencies: start.mjs fills it while the dependencies are installed.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { withLock } from '../../support/lock.mjs';
import { progress } from '../progress.mjs';

/** @param {unknown[]} parts */
export const keyOf = (...parts) =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 16);

/** Entries unused for this long are removed when another one is made. */
export const UNUSED_LIMIT_MS = 30 * 24 * 60 * 60_000;
/** An entry `name@version` replaces other versions, which are removed after this time, when no drill uses them any more. */
export const REPLACED_LIMIT_MS = 3 * 24 * 60 * 60_000;

/**
 * Entries that this process is looking up or making, by path.
 * @type {Map<string, Promise<string>>}
 */
const underWay = new Map();

/**
 * Returns the path of an entry, and makes it first if it is missing. Concurrent callers, also in other processes, make it once.
 * @param {string} name relative to the cache directory, with a key in it
 * @param {(path: string) => Promise<unknown>} make
 * @returns {Promise<string>}
 */
export function cached(name, make) {
  const path = join(cacheDirectory(), name);
  const entry = underWay.get(path) ?? findOrMake(path, name, make).finally(() => underWay.delete(path));
  underWay.set(path, entry);
  return entry;
}

/**
 * @param {string} path
 * @param {string} name
 * @param {(path: string) => Promise<unknown>} make
 */
async function findOrMake(path, name, make) {
  const use = async () => {
    const now = new Date();
    await utimes(path, now, now).catch(() => undefined); // a cache that can only be read is used, too
    return path;
  };
  if (existsSync(path)) return use();
  return withLock(
    path,
    async () => {
      if (existsSync(path)) return use();
      await removeUnused(path);
      const unfinished = `${path}.unfinished`;
      await rm(unfinished, { recursive: true, force: true });
      await mkdir(dirname(path), { recursive: true });
      await make(unfinished);
      await rename(unfinished, path);
      return path;
    },
    { waiting: () => progress(`waiting for another swarm-drill that is making ${name}`) },
  );
}

/**
 * Best effort: an entry that can't be removed stays.
 * @param {string} made the new entry, whose neighbours are checked
 */
async function removeUnused(made) {
  const directory = dirname(made);
  const [family = '', version] = basename(made).split('@');
  for (const name of await readdir(directory).catch(() => /** @type {string[]} */ ([]))) {
    const path = join(directory, name);
    const used = (await stat(path).catch(() => undefined))?.mtimeMs ?? Date.now();
    const isReplaced = version !== undefined && name.startsWith(`${family}@`);
    if (Date.now() - used > (isReplaced ? REPLACED_LIMIT_MS : UNUSED_LIMIT_MS))
      await rm(path, { recursive: true, force: true }).catch(() => undefined);
  }
}
