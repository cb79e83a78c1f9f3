// The names behind the ids of directories, in a private file of this machine. A terminal can then name a directory that no backup has any more.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { cacheDirectory } from '../cache-directory.mjs';
import { withLock } from '../lock.mjs';
import { parseLoosely } from '../parse-loosely.ts';
import { isSwitchedOn } from '../switched-on.ts';
import { replaceAtomically } from '../write-file.ts';
import { knowDirectory, revealDirectory } from './directory-name.ts';
import { keepLeftOut } from './left-out.ts';

/** By id. `usedAt` is in ms since 1970. */
const Kept = z.record(z.string(), z.object({ name: z.string(), usedAt: z.number() }));

/** A name is deleted when no history has had its id for this long. */
const KEPT_MS = 90 * 86_400_000;

const keptFile = (): string => join(cacheDirectory(), 'directory-names.json');

const readKept = async (): Promise<z.infer<typeof Kept>> =>
  Kept.safeParse(parseLoosely(await readFile(keptFile(), 'utf8').catch(() => ''))).data ?? {};

/** Makes the names known that drills on this machine have seen. */
export async function recallDirectories(): Promise<void> {
  for (const [id, { name }] of Object.entries(await readKept())) {
    knowDirectory(name, id);
    keepLeftOut('', { digest: id.slice(1), name });
  }
}

/** Keeps nothing in CI, where caches are shared and no terminal shows a name. A failure only costs the names. */
export async function keepDirectories(ids: readonly string[]): Promise<void> {
  const usedAt = Date.now();
  const added = ids
    .map((id) => [id, { name: revealDirectory(id), usedAt }] as const)
    .filter(([id, { name }]) => id !== name);
  if (isSwitchedOn('CI') || added.length === 0) return;
  try {
    await mkdir(cacheDirectory(), { recursive: true });
    await withLock(keptFile(), async () => {
      const recent = Object.entries(await readKept()).filter(([, one]) => usedAt - one.usedAt < KEPT_MS);
      const text = JSON.stringify(Object.fromEntries([...recent, ...added]));
      await replaceAtomically(keptFile(), (temporary) => writeFile(temporary, text, { mode: 0o600 }));
    });
  } catch {
    // The cache directory may be read-only.
  }
}
