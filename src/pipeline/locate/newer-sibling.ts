// Finds a newer dump or archive beside the restored one that no pattern matches. The drill would stay green on an old backup until its RPO ends.
import { posix } from 'node:path';
import { matches, partsOf } from '../../sources/find.ts';
import type { StoredFile } from '../../sources/store.ts';
import { HOUR } from '../../support/dates-in-names.ts';
import {
  isCalledZip,
  isTar,
  plainNameOf,
  withoutArchiveExtension,
  withoutEncryption,
} from '../../support/file-extensions.ts';
import { readClaims, readDrillsIn, seenFromDirectory } from '../../project/drill-file/claims.ts';
import type { StoredTarget } from './find-stored.ts';
import { isOfCalendar, readPaths } from './search/dated-paths.ts';
import { isNamedAsDump } from './search/stored-dumps.ts';

type Sibling = Pick<StoredFile, 'path' | 'changedAt'>;

export interface NewerSibling {
  readonly path: string;
  /** With `*` for its date. */
  readonly pattern: string;
  /** The file that the drill restores. */
  readonly restored: string;
}

/** A job may write a compressed copy a moment later. Under another name, it has to be of a later night. */
const LATER = { withSameWords: HOUR, withOtherWords: 20 * HOUR };

const isBackupFile = (path: string): boolean =>
  isTar(path) || isCalledZip(path) || isNamedAsDump(withoutEncryption(path));

/** Returns `shop` for `shop-2026-12-30-017Z.sql.gz` and for `shop_weekly.dump`. */
const wordsOf = (path: string): string =>
  (
    withoutArchiveExtension(plainNameOf(posix.basename(path)))
      .replace(/\.[a-z]+$/i, '')
      .match(/\p{L}{2,}/gu) ?? []
  )
    .filter((word) => !isOfCalendar(word))
    .join(' ');

/** @param base directory of the drills: what another drill restores, or without-drill.yml excludes, does not count */
export async function findNewerSiblings(
  one: StoredTarget,
  base: string | undefined,
): Promise<NewerSibling[]> {
  const found = await listAround(one);
  if (!found) return [];
  const { own, patterns, others } = found;
  const siblings = others.filter(
    ({ path }) =>
      path !== own.path && isBackupFile(path) && !patterns.some((pattern) => covers(pattern, path)),
  );
  const [ofOwn, ...names] = readPaths([own, ...siblings].map(({ path }) => path));
  const newer = siblings.flatMap((sibling, index) => {
    const { date, series = sibling.path } = names[index] ?? {};
    // A copy to another disk gives all files the same time, and a name may have only the day.
    const later = date && ofOwn?.date ? date.at - ofOwn.date.at : sibling.changedAt - own.changedAt;
    const least = wordsOf(sibling.path) === wordsOf(own.path) ? LATER.withSameWords : LATER.withOtherWords;
    return later >= least ? { path: sibling.path, pattern: series, restored: own.path } : [];
  });
  if (newer.length === 0 || base === undefined) return newer;
  const claims = (await readClaims(base, await readDrillsIn(base))).flatMap((claim) =>
    found.isOfStore && claim.reason === undefined ? seenFromDirectory(claim) : claim,
  );
  return newer.filter(({ path }) => !claims.some(({ pattern }) => covers(pattern, path)));
}

/** Whether the pattern matches the file, a directory above it, or something in it. */
export function covers(pattern: string, path: string): boolean {
  const parts = partsOf(path);
  return partsOf(pattern).every((part, index) => index >= parts.length || matches(part, parts[index] ?? ''));
}

interface Around {
  readonly own: Sibling;
  readonly others: readonly Sibling[];
  /** What the drill itself would pick up. */
  readonly patterns: readonly string[];
  /** Whether they are the recovery points of `archives`, and not files in one. */
  readonly isOfStore: boolean;
}

async function listAround({ target, item, store, mounted }: StoredTarget): Promise<Around | undefined> {
  const { point, file } = item.location?.tar ?? item.location ?? {};
  if (!point || !file) return undefined;
  if (store.archives) {
    const own = store.archives.all.find(({ path }) => path === `/${point.id}`);
    return own && { own, others: store.archives.all, patterns: store.archives.matched, isOfStore: true };
  }
  if (file.type !== 'file' || mounted || !isBackupFile(file.path)) return undefined;
  const others = Iterator.from(await point.list([posix.dirname(file.path)])).filter(
    ({ type, bytes }) => type === 'file' && bytes > 0,
  );
  return { own: file, others: others.toArray(), patterns: [target.path], isOfStore: false };
}
