// Keys that earlier releases left in the temporary folder: they imported the key of an encrypted dump into a folder that `mktemp -d` had made, and
// were sometimes ended before they removed it.
import { lstat, readdir, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { MADE_BY_MKTEMP, removeFolder } from '../../support/folder-keeper.ts';

const KEYS = 'private-keys-v1.d';
/** What GPG writes when it imports a key and decrypts. Who makes keys, signs or encrypts has more: `random_seed`, `openpgp-revocs.d`, settings. */
const OF_IMPORT =
  /^(?:private-keys-v1\.d|pubring\.kbx~?|trustdb\.gpg|S\.gpg-agent(?:\.\w+)?|\.#lk\S+|\S+\.lock)$/;
const KEY = /^[\dA-F]{40}\.key$/;
/** Programs that GPG starts and that stay when it has ended. */
const HELPERS = /^(?:gpg-agent|scdaemon|keyboxd)\n$/;

export interface EarlierKeys {
  /** Folders that are gone now. */
  readonly removed: readonly string[];
  /** Why the others are still there, each with its path. */
  readonly left: readonly string[];
}

/** Removes the folders that look exactly like those of earlier releases. All other key rings there are only named. */
export async function removeEarlierKeys(): Promise<EarlierKeys> {
  const removed: string[] = [];
  const left: string[] = [];
  for (const path of await findKeyRings()) {
    const reason = await reasonToStay(path);
    if (reason === undefined) {
      await removeFolder(path);
      removed.push(path);
    } else left.push(`${path}: ${reason}`);
  }
  return { removed, left };
}

async function findKeyRings(): Promise<string[]> {
  const found: string[] = [];
  const place = resolve(tmpdir());
  for (const name of await readdir(place).catch(() => [])) {
    if (!MADE_BY_MKTEMP.test(name)) continue;
    const path = join(place, name);
    if ((await isOwnDirectory(path)) && (await isOwnDirectory(join(path, KEYS)))) found.push(path);
  }
  return found;
}

/** A link to a directory is none: it may lead to somebody's real keys. */
async function isOwnDirectory(path: string): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  return found !== undefined && found.isDirectory() && found.uid === process.getuid?.();
}

async function reasonToStay(path: string): Promise<string | undefined> {
  const [files, keys] = [await readdir(path), await readdir(join(path, KEYS))];
  const more = [...files.filter((name) => !OF_IMPORT.test(name)), ...keys.filter((name) => !KEY.test(name))];
  if (more.length > 0) return `a key ring that also has ${more.join(', ')}`;
  const user = await findUser(path);
  return user === undefined ? undefined : `a key ring in use by process ${user}`;
}

/** Returns a process that has the path in its arguments or its environment, other than what GPG leaves running. */
async function findUser(path: string): Promise<string | undefined> {
  const read = (pid: string, file: string) => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '');
  for (const pid of await readdir('/proc').catch(() => []))
    if (/^\d+$/.test(pid) && `${await read(pid, 'cmdline')}\n${await read(pid, 'environ')}`.includes(path))
      if (!HELPERS.test(await read(pid, 'comm'))) return pid;
  return undefined;
}
