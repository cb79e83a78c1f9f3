// The directories at the top of a production volume are often named after users. Reports and histories have a digest in place of such a name.
import { scryptSync } from 'node:crypto';
import { showsFixtures } from './fixtures.ts';
import { noteInFull } from './in-full.ts';
import { DIRECTORY_DIGITS, noteDirectory } from './left-out.ts';
import { hasOnlyCommonWords } from './path.ts';

/** What stands for a name in stored files and in `accept` commands. */
const ID = new RegExp(String.raw`^@[\da-f]{${DIRECTORY_DIGITS}}$`);
export const isDirectoryId = (name: string): boolean => ID.test(name);

const idsByName = new Map<string, string>();
const namesById = new Map<string, string>();

/**
 * The digest has no key: in unsigned CI, nothing secret lasts from one night to the next. It takes a millisecond or two, which slows
 * down guessing. Stored files depend on it, so it must never change.
 */
const digestOf = (name: string): string =>
  scryptSync(name, 'swarm-drill directory', DIRECTORY_DIGITS / 2, { N: 512 }).toString('hex');

/** Returns its id, which `revealDirectory` can read from now on. @param id if it is known already */
export function knowDirectory(name: string, id?: string): string {
  if (isDirectoryId(name)) return name;
  const known = idsByName.getOrInsertComputed(name, () => id ?? `@${digestOf(name)}`);
  namesById.set(known, name);
  return known;
}

/** Returns the name if this process has met it, and otherwise the id. */
export const revealDirectory = (stored: string): string => namesById.get(stored) ?? stored;

/** Each may be a name or an id. */
export const isSameDirectory = (one: string, other: string): boolean =>
  isDirectoryId(one) || isDirectoryId(other) ? knowDirectory(one) === knowDirectory(other) : one === other;

/** An address, or a number that is no date, identifies somebody even if each of its parts is common. */
const isHarmless = (name: string): boolean =>
  !name.includes('@') && !/^(?!20)\d{6}/.test(name.replaceAll(/\D/g, '')) && hasOnlyCommonWords(name);

/** Returns `avatars` or `2026-12` as it is, and an id such as `@3fa9c1d2e4` for any other name. */
export const storedDirectory = (name: string): string => (isHarmless(name) ? name : knowDirectory(name));

/** Returns the name for a sentence: as it is, or `…3fa9c1d2e4`, which a terminal replaces. @param directory a name or an id */
export function shownDirectory(directory: string): string {
  const name = revealDirectory(directory);
  const stored = showsFixtures() ? name : storedDirectory(name);
  if (!isDirectoryId(stored)) return stored;
  const digest = stored.slice(1);
  if (name !== stored) {
    noteDirectory({ digest, name });
    noteInFull(`…${digest} is the directory ${name}`);
  }
  return `…${digest}`;
}
