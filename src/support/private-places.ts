// Where private folders are, and their names, which say whose they are: in memory, since what was on a disk can be read there after its removal.
import { access, constants, mkdir, stat, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { isAbsolute, resolve } from 'node:path';
import { cacheDirectory } from './cache-directory.mjs';
import { ownerOfTag, tagOf } from './owner.ts';

/** Types of file systems in memory, as statfs(2) has them. */
export const IN_MEMORY = [0x01_02_19_94, 0x85_84_58_f6];
/** In bytes: a key ring has some thousands. */
const NEEDED = 1024 * 1024;
const STICKY = 0o1000;

const SHARED_MEMORY = '/dev/shm';
const runtimeDirectory = (): string => process.env['XDG_RUNTIME_DIR'] ?? '';

/** Returns a directory in memory that this user may write to and that has room, else the program's cache. */
export async function placeInMemory(): Promise<string> {
  for (const place of [runtimeDirectory(), SHARED_MEMORY]) if (await isUsable(place)) return place;
  await mkdir(cacheDirectory(), { recursive: true });
  return cacheDirectory();
}

async function isUsable(place: string): Promise<boolean> {
  if (!isAbsolute(place)) return false;
  try {
    await access(place, constants.W_OK | constants.X_OK);
    const [{ uid, mode }, { type, bavail, bsize }] = await Promise.all([stat(place), statfs(place)]);
    // After `su`, the variable may name the directory of another user, which goes when they log out.
    const isForUs = uid === process.getuid?.() || (mode & STICKY) !== 0;
    return isForUs && IN_MEMORY.includes(type) && bavail * bsize >= NEEDED;
  } catch {
    return false;
  }
}

/** Returns every directory that may have private folders: cron jobs have no variable for the first. */
export function everyPlace(): ReadonlySet<string> {
  const ofUser = [runtimeDirectory(), `/run/user/${process.getuid?.()}`].filter(isAbsolute);
  return new Set([...ofUser, SHARED_MEMORY, resolve(cacheDirectory()), resolve(tmpdir())]);
}

/** @param unique six hexadecimal digits */
export const nameOfFolder = (pid: number, unique: string): string => `swarm-drill-${tagOf(pid)}-${unique}`;

/** Returns the owner, as `ownerOf` does, that the name of a private folder has; undefined for any other name. */
export function ownerIn(name: string): string | undefined {
  const [, tag] = /^swarm-drill-([\da-f]{8}-\d+-\d*)-[\da-f]{6}$/.exec(name) ?? [];
  return tag === undefined ? undefined : ownerOfTag(tag);
}
