// What restic and borg keep of a repository while a run reads it. It ends with the run: next to a repository that was damaged since, last
// night's copy would be restored, and the drill would be green.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../support/cache-directory.mjs';
import { ownerIsGone, ownerOf } from '../support/owner.ts';
import { sha256 } from '../support/sha256.ts';

/** Tells the drills of a run, which are processes of their own, where its cache is: a remote repository sends its index once. */
const SHARED = 'SWARM_DRILL_STORE_CACHE';

const allCaches = (): string => join(cacheDirectory(), 'stores');

/**
 * Returns the directory of this run's caches. It is removed when the process that asked first exits, as `run` also does after Ctrl-C. What a
 * killed process leaves is removed by the next one that opens a store.
 */
export async function storeCache(): Promise<string> {
  const shared = process.env[SHARED];
  if (shared !== undefined) return shared;
  // Without a pause between the question and the answer: a drill opens several stores at once.
  mkdirSync(allCaches(), { recursive: true });
  process.env[SHARED] = mkdtempSync(join(allCaches(), `${ownerOf(process.pid)}:`));
  const own = process.env[SHARED];
  process.once('exit', endStoreCache);
  await sweepStoreCaches();
  return own;
}

/**
 * Returns the directory for what is kept of one repository. A copy elsewhere has the same id, by which the tools know a repository: what was read
 * of one would answer for what the other has lost.
 */
export const cacheOf = async (address: string): Promise<string> =>
  join(await storeCache(), sha256(address).slice(0, 16));

/** Ends the cache of this run: whoever reads a store afterwards reads all of it again. */
export function endStoreCache(): void {
  const own = process.env[SHARED];
  if (own === undefined) return;
  Reflect.deleteProperty(process.env, SHARED);
  process.off('exit', endStoreCache);
  try {
    // A tool that is just being stopped may still write.
    rmSync(own, { recursive: true, force: true, maxRetries: 5 });
  } catch {
    // The next run removes it. An error would change the exit code of this one.
  }
}

/** Removes what killed runs left. @returns how many caches */
export async function sweepStoreCaches(): Promise<number> {
  let removed = 0;
  for (const owner of await readdir(allCaches()).catch(() => [])) {
    const path = join(allCaches(), owner);
    const found = await stat(path).catch(() => undefined);
    if (!found || !ownerIsGone(owner, found.mtimeMs)) continue;
    await rm(path, { recursive: true, force: true });
    removed++;
  }
  return removed;
}
