// Finds what matches a pattern in one recovery point, or what was probably meant.
import { posix } from 'node:path';
import { noteNames } from '../support/redaction/file-name.ts';
import { shownPath } from '../support/redaction/path.ts';
import { nearestName } from '../support/nearest-name.ts';
import type { RecoveryPoint, StoredFile } from './store.ts';

/** Returns the files and directories that match, newest first, then by name from the last. */
export async function findIn(point: RecoveryPoint, pattern: string): Promise<readonly StoredFile[]> {
  const { start, rest, isNamed } = startOf(pattern);
  const listed = Iterator.from(await point.list([start], isNamed));
  let found = listed.filter(({ path }) => !isNamed || path === start).toArray();
  // macOS stores `ä` as `a` and a combining mark.
  const decomposed = pattern.normalize('NFD');
  if (found.length === 0 && decomposed !== pattern) return findIn(point, decomposed);
  for (const [index, part] of rest.entries()) {
    const depth = partsOf(start).length + index;
    if (index > 0) {
      const directories = found.filter(({ type }) => type === 'directory').map(({ path }) => path);
      if (directories.length === 0) return [];
      found = [...(await point.list(directories))];
    }
    found = found.filter(
      ({ path }) => partsOf(path).length === depth + 1 && matches(part, posix.basename(path)),
    );
  }
  // `shop-latest.dump` is often a link to the newest one, which matches, too.
  const real = found.filter(({ type }) => type === 'file' || type === 'directory');
  return (real.length > 0 ? real : found).toSorted(newestFirst);
}

/** Returns the path that is listed first, and the parts that are then compared. */
export function startOf(pattern: string) {
  const parts = partsOf(pattern);
  const firstWild = parts.findIndex((part) => /[*?]/.test(part));
  const known = firstWild < 0 ? parts : parts.slice(0, firstWild);
  return { start: pathOf(known), rest: parts.slice(known.length), isNamed: firstWild < 0 };
}

const newestFirst = (a: StoredFile, b: StoredFile): number =>
  b.changedAt - a.changedAt || (a.path < b.path ? 1 : -1);

/** Returns what a pattern leaves open of a path, and its last part: the names that tell one backup from the next. */
export const openPart = (pattern: string, path: string): string =>
  partsOf(path)
    .filter((_, index, { length }) => index === length - 1 || /[*?]/.test(partsOf(pattern)[index] ?? ''))
    .join('/');

/** Tolerates a missing first slash, and repeated ones. */
export const partsOf = (path: string): string[] =>
  path.split('/').filter((part) => part !== '' && part !== '.');
export const pathOf = (parts: readonly string[]): string => `/${parts.join('/')}`;

const WILDCARDS: Readonly<Record<string, string>> = { '*': '.*', '?': '.' };

/** Returns the pattern that matches only this path. */
export const asPattern = (path: string): string => path.replaceAll(/[*?]/g, '\\$&');

/** As in a shell, a name with a leading dot (unfinished copies have one) only matches a pattern with one. */
export function matches(pattern: string, name: string): boolean {
  if (name.startsWith('.') && !pattern.startsWith('.')) return false;
  const source = pattern
    .normalize('NFC')
    .replaceAll(/\\[*?]|[^]/g, (one) => WILDCARDS[one] ?? RegExp.escape(one.slice(-1)));
  return new RegExp(`^${source}$`, 'su').test(name.normalize('NFC'));
}

/**
 * Names the path most like the pattern, or the part of it that exists and what is there: `these entries in /backup: dump, files`.
 * @param above the path of the archive that `point` is the inside of
 */
export async function describeNearest(point: RecoveryPoint, pattern: string, above = ''): Promise<string> {
  const describe = await findNearest(point, pattern, above);
  const shown = describe(shownPath);
  noteNames(describe(String), shown);
  return shown;
}

/** The pattern may lead into a volume, whose files are named after people. The result words it with a filter for such names. */
async function findNearest(
  point: RecoveryPoint,
  pattern: string,
  above: string,
): Promise<(show: (name: string) => string) => string> {
  const parts = partsOf(pattern);
  // One listing for the part that exists, then one for each part after the mistake.
  const written = parts.map((_, index) => pathOf(parts.slice(0, index)));
  const known = await point.list(written);
  let at = '/';
  // What is nearly as the user wrote it is no secret. A wildcard may have matched any name.
  const showAt = (show: (name: string) => string): string =>
    above + pathOf(partsOf(at).map((name, index) => (/[*?]/.test(parts[index] ?? '') ? show(name) : name)));
  for (const part of parts) {
    const parent = at;
    const names = [...(written.includes(parent) ? known : await point.list([parent]))]
      .filter(({ path }) => path !== parent && posix.dirname(path) === parent)
      .sort(newestFirst)
      .map(({ path }) => posix.basename(path));
    const name = names.find((each) => matches(part, each)) ?? nearestName(part, names);
    if (name === undefined) {
      const isTop = above === '' && at === '/';
      return (show) => {
        const directory = isTop ? 'its top directory' : showAt(show);
        const some = names.slice(0, 5).map((one) => show(one));
        if (names.length > 5) some.push(`and ${names.length - 5} more`);
        return some.length === 0
          ? `nothing in ${directory}`
          : `these entries in ${directory}: ${some.join(', ')}`;
      };
    }
    at = posix.join(at, name);
  }
  return (show) => `the similar path ${showAt(show)}`;
}
