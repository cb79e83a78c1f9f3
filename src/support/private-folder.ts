// Folders for what is secret: keys, logins, restored data. Their owner may be killed at any moment, so another process makes each folder, and
// removes it as soon as its owner has ended or needs it no longer.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { labFailure } from './errors.ts';
import { removeFolder, startKeeper } from './folder-keeper.ts';
import { ownerIsGone } from './owner.ts';
import { everyPlace, nameOfFolder, ownerIn, placeInMemory } from './private-places.ts';

export interface PrivateFolder extends AsyncDisposable {
  /** Only this user may enter it. */
  readonly path: string;
}

const openFolders = new Set<PrivateFolder>();

/**
 * Makes a folder that is removed when it is disposed, and when this process ends, however it does.
 * @param options.at an existing directory, for what is large or has to outlive the user's login. Default: in memory, where this machine allows it
 * @throws DrillError `no-private-folder` with the directory that is full or can't be written
 */
export async function createPrivateFolder({ at }: { readonly at?: string } = {}): Promise<PrivateFolder> {
  const place = at ?? (await placeInMemory());
  const path = resolve(place, nameOfFolder(process.pid, randomBytes(3).toString('hex')));
  const keeper = startKeeper(path);
  const ended = once(keeper, 'exit');
  ended.catch(() => undefined); // awaited when the folder is removed
  const complaint = await text(keeper.stdout);
  if (!existsSync(path))
    throw labFailure(
      `cannot create a directory in ${place} (${complaint.trim() || 'the helper process that runs mkdir ended without a message'})`,
      {
        code: 'no-private-folder',
        hint: `Check that ${place} has free space, and that the user who runs swarm-drill may write to it.`,
      },
    );
  // A folder that nobody disposes must not keep this process alive.
  keeper.unref();
  (keeper.stdin as Socket).unref();
  let removed: Promise<void> | undefined;
  const remove = async (): Promise<void> => {
    keeper.ref();
    keeper.stdin.end();
    await ended;
    if (existsSync(path)) await removeFolder(path);
    openFolders.delete(folder);
  };
  const folder = { path, [Symbol.asyncDispose]: () => (removed ??= remove()) };
  openFolders.add(folder);
  return folder;
}

/** Removes the folders of this process, before it ends: else they are there for a moment longer than the program. */
export async function removePrivateFolders(): Promise<void> {
  await Promise.allSettled([...openFolders].map((folder) => folder[Symbol.asyncDispose]()));
}

/** Removes the folders of processes that were killed together with those that look after them. @returns how many */
export async function sweepPrivateFolders(): Promise<number> {
  let removed = 0;
  for (const place of everyPlace())
    for (const name of await readdir(place).catch(() => [])) {
      const owner = ownerIn(name);
      if (owner === undefined) continue;
      const path = join(place, name);
      const found = await lstat(path).catch(() => undefined);
      // Everybody may write to some of these places.
      if (!found?.isDirectory() || found.uid !== process.getuid?.()) continue;
      if (!ownerIsGone(owner, found.mtimeMs)) continue;
      await removeFolder(path);
      removed++;
    }
  return removed;
}
