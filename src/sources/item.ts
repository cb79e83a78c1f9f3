// What a drill gets of a match: its files, its bytes, and the same of the backups before.
import { posix } from 'node:path';
import { readNames } from '../support/dates-in-names.ts';
import { noteNames, shownFile } from '../support/redaction/file-name.ts';
import { reiterable } from '../support/reiterable.ts';
import { ABOUT } from './age.ts';
import { NEWEST_FILE } from './wording.ts';
import { decrypt } from './archives/decrypt.ts';
import { splitAtTar } from './archives/inside.ts';
import { entriesOf, pathIn } from './entries.ts';
import { asPattern, findIn, openPart } from './find.ts';
import { lookNear } from './look-near.ts';
import { type Limits, type Match, matchInside, missing, newestIn, newestOfSeries } from './match.ts';
import { partOf, select } from './part.ts';
import type { RecoveryPoint, StoredFile, StoredItem } from './store.ts';
import type { LiveFile } from './copied-file.ts';

/** As the drill names it, also inside of a tar. */
export const pathOf = ({ file, tar }: Match): string => (tar ? pathOf(tar) : '') + file.path;

/** An earlier backup may lack what those before it have: so many are looked into. */
const PATIENCE = 8;

/**
 * Returns the newest match of one machine that was made until then. The first recovery point after that time may have it, too: a snapshot holds
 * the dump that was written before it.
 */
export async function newestUntil(
  points: readonly RecoveryPoint[],
  pattern: string,
  limits: Limits,
): Promise<Match | undefined> {
  const { until = Infinity } = limits;
  const next = points.findLast(({ takenAt, isSlow }) => !isSlow && Number(takenAt) > until);
  const later = next && (await newestIn(next, pattern, limits));
  const before = points.filter(({ takenAt }) => !(Number(takenAt) > until));
  const isSearch = until !== Infinity && !before[0]?.isSlow;
  for (const point of isSearch ? before.slice(0, PATIENCE) : newestOfSeries(before)) {
    const match = await newestIn(point, pattern, limits);
    if (match) return later && later.age.at > match.age.at ? later : match;
  }
  return later;
}

/** @param own all recovery points of the same machine */
export async function itemOf(
  match: Match,
  own: readonly RecoveryPoint[],
  pattern: string,
  now: Date,
  live?: LiveFile,
): Promise<StoredItem> {
  const { point, file, tar, age, isCopy } = match;
  const isDirectory = file.type === 'directory';
  const below = isDirectory ? await point.listAll(file.path) : [];
  const damaged = file.damage === undefined ? [] : [file];
  const links = new Set<string>();
  let { bytes } = file;
  for (const one of below) {
    bytes += one.bytes;
    if (one.damage !== undefined) damaged.push(one);
    if (one.type === 'symlink') links.add(one.path);
  }
  if (damaged[0]) throw missing(describeDamage(file.path, damaged[0], damaged.length - 1));
  // borg has files below a link if another path of its job went through it: it would write where that leads on this machine.
  const isSafe =
    isDirectory &&
    (links.size === 0 || !Iterator.from(below).some(({ path }) => links.has(posix.dirname(path))));
  const previous = own.find(
    ({ series, takenAt }) => series === point.series && Number(takenAt) < Number(point.takenAt),
  );
  let inside: Promise<Match | undefined> | undefined;
  const item: StoredItem = {
    pointName: point.name,
    location: { point, file, tar, previous, below: isDirectory ? below : undefined },
    path: pathOf(match),
    kind: isDirectory ? 'directory' : 'file',
    changedAt: age.at,
    datedBy: age.by,
    ...(isCopy && age.by === NEWEST_FILE && !point.isSlow && { datedIn: posix.dirname(file.path) }),
    doubts: age.doubts,
    bytes,
    entries: entriesOf(file, below),
    open: (options) => point.open(file, options),
    ...(!isDirectory && { decrypt: (stored) => decrypt(stored, { path: pathOf(match) }, point) }),
    packed: async () => (await point.packed?.(file)) ?? { root: file.path.slice(1) || '.', members: [] },
    isSlow: point.isSlow,
    restoreTo: isSafe ? point.restoreTo?.bind(point, file) : undefined,
    restoreBy: isSafe ? point.restoreBy?.bind(point, file) : undefined,
    inParts: isSafe
      ? {
          files: reiterable(() => Iterator.from(below).map((one) => ({ ...one, path: pathIn(file, one) }))),
          take: (paths) => partOf(item, point, select(file, below, paths)),
        }
      : undefined,
    async beside(ending) {
      // What is known of a folder in a tar is beside the tar.
      const named = isDirectory && tar ? tar : match;
      const [other] = await findIn(named.point, asPattern(named.file.path) + ending);
      return other && named.point.open(other);
    },
    async near(pattern) {
      const found = await findIn(point, posix.join(asPattern(posix.dirname(file.path)), pattern));
      return found.map((one) => ({ ...one, path: pathOf({ ...match, file: one }) }));
    },
    lookNear: (paths) => lookNear(point, posix.dirname(file.path), paths),
    asFolder: isDirectory
      ? undefined
      : async () => {
          const top = await (inside ??= matchInside(match, '/', { now }));
          if (!top) throw missing(`${pathOf(match)}: contains no files`);
          return itemOf(top, own, `${pattern}/`, now);
        },
    async backupTimes() {
      const outer = (tar ?? match).point;
      if (outer.takenAt) return own.flatMap(({ takenAt }) => takenAt?.getTime() ?? []);
      // A plain directory has no snapshots: each match is a backup.
      const named = (tar && splitAtTar(pattern)?.tar) ?? pattern;
      const files = (await findIn(outer, named)).filter(({ path }) => !ABOUT.test(path));
      const names = readNames(files.map(({ path }) => ({ name: openPart(named, path) })));
      return files.map(({ changedAt }, index) => names[index]?.date?.at ?? changedAt);
    },
    async *earlier() {
      const older = isCopy ? own.filter(({ takenAt }) => !(Number(takenAt) >= Number(age.at))) : own;
      const before = await newestUntil(older, pattern, { now, live, until: Number(age.at) - 1 });
      const earlier = before && (await itemOf(before, own, pattern, now, live));
      if (!earlier || (isCopy && earlier.changedAt >= age.at)) return;
      yield earlier;
      // Each further archive would be read from its beginning to its end.
      if (!before.point.isSlow) yield* earlier.earlier();
    },
  };
  return item;
}

/** @param top the path of the item @param others how many more files are damaged */
function describeDamage(top: string, { path, damage }: StoredFile, others: number): string {
  const reason = `${damage}${others > 0 ? ` (and ${others} more)` : ''}`;
  const shown = path === top ? path : posix.join(top, shownFile(posix.relative(top, path)));
  noteNames(`${path}: ${reason}`, `${shown}: ${reason}`);
  return `${shown}: ${reason}`;
}
