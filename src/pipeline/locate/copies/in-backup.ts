// Looks for files of this machine in the backup: at their own paths, and near what the drill restores. A list of all of it may take minutes.
import { realpath } from 'node:fs/promises';
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { openInside, splitAtTar } from '../../../sources/archives/inside.ts';
import { partsOf } from '../../../sources/find.ts';
import { datePoints, newestOfSeries } from '../../../sources/match.ts';
import type { RecoveryPoint, StoredFile } from '../../../sources/store.ts';
import type { StoredTarget } from '../find-stored.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { NeededFile } from './needed-files.ts';

export interface Candidate {
  /** In the backup. */
  readonly path: string;
  /** Whether its path shows that it is the same file. Any other may be that of another project. */
  readonly isSure: boolean;
  readonly read: () => Promise<Buffer>;
}

/** In bytes. No larger copy is read. */
export const LARGEST_COPY = 16 * 2 ** 20;
/** Of the folders beside what is restored, so many are looked into. */
const MOST_FOLDERS = 200;

interface Area {
  readonly point: RecoveryPoint;
  /** The path of the tar, if the point is one among the files of the store. */
  readonly tar: string;
  /** Of what is restored from it, or what its job was told to back up. */
  readonly paths: readonly string[];
}

/** Yields the files that are called like this one: first those of the backups that are restored, then those of the machine's other jobs. */
export async function* findCandidates(
  file: NeededFile,
  areas: readonly Area[],
  stored: readonly StoredTarget[],
): AsyncGenerator<Candidate> {
  const restoredAt = stored.flatMap(({ target, item }) =>
    target.kind === 'files' && isWithin(file.path, target.source)
      ? posix.join(item.path, posix.relative(target.source, file.path))
      : [],
  );
  const ownEnd = isWithin(file.path, file.folder)
    ? `/${posix.relative(posix.dirname(file.folder), file.path)}`
    : file.path;
  // The backup may have the file that a symlink points to.
  const names = [...new Set([file.path, await realpath(file.path)])];
  const endings = names.map((name) => partsOf(name).map((_, index, parts) => parts.slice(index).join('/')));
  const [ends, shortEnds] = [endings.flat(), endings.flatMap((all) => all.slice(-3))];
  for (const area of areas) {
    const { point, tar } = area;
    const above = [...new Set(area.paths.flatMap(foldersAbove))];
    const beside = Iterator.from(await point.list(above))
      .filter(({ type }) => type === 'directory')
      .map(({ path }) => path)
      .toArray()
      .slice(-MOST_FOLDERS);
    const near = [
      ...restoredAt.map((path) => path.slice(tar.length)),
      ...above.flatMap((folder) => ends.map((end) => posix.join(folder, end))),
    ];
    const further = beside.flatMap((folder) => shortEnds.map((end) => posix.join(folder, end)));
    for (const found of await listFiles(point, [...near, ...further])) {
      if (await isItself(file, point, found)) continue;
      const path = tar + found.path;
      const isSure = restoredAt.includes(path) || (near.includes(found.path) && path.endsWith(ownEnd));
      if (found.bytes > 0 && found.bytes <= LARGEST_COPY)
        yield { path, isSure, read: async () => buffer(await point.open(found)) };
    }
  }
}

/** A directory of backups may contain the project itself. */
async function isItself({ path }: NeededFile, point: RecoveryPoint, found: StoredFile): Promise<boolean> {
  const here = await point.localPath?.(found);
  return here !== undefined && (await realpath(here)) === (await realpath(path));
}

const foldersAbove = (path: string): string[] =>
  path === '/' ? [path] : [posix.dirname(path), ...foldersAbove(posix.dirname(path))];

/** In the order of the paths. */
async function listFiles(point: RecoveryPoint, paths: readonly string[]): Promise<StoredFile[]> {
  const wanted = [...new Set(paths)].filter((path) => path.startsWith('/'));
  const listed = new Map(Iterator.from(await point.list(wanted)).map((one) => [one.path, one] as const));
  return wanted.flatMap((path) => listed.get(path) ?? []).filter(({ type }) => type === 'file');
}

/** Returns where to look. Archives of other jobs are left out: all of each would have to be read. */
export async function findAreas(stored: readonly StoredTarget[]): Promise<Area[]> {
  const areas: Area[] = [];
  for (const [store, entries] of Map.groupBy(stored, (one) => one.store)) {
    const { points } = datePoints(await store.points(), new Date());
    const pathsIn = ({ name }: RecoveryPoint): string[] =>
      entries.flatMap(({ item }) => (item.pointName === name ? item.path : []));
    const restored = points.filter((point) => pathsIn(point).length > 0);
    const others = newestOfSeries(
      points.filter(({ host }) => restored.some((one) => one.host === host)),
    ).filter(({ isSlow, series }) => !isSlow && !restored.some((one) => one.series === series));
    for (const point of [...restored, ...others]) {
      const paths = pathsIn(point);
      areas.push({ point, tar: '', paths: [...paths, ...(point.paths ?? []), '/'] });
      const inTars = Map.groupBy(
        paths.flatMap((path) => splitAtTar(path) ?? []),
        ({ tar }) => tar,
      );
      for (const [tar, parts] of inTars)
        for (const file of await listFiles(point, [tar]))
          areas.push({ point: openInside(point, file), tar, paths: parts.map(({ inside }) => inside) });
    }
  }
  return areas;
}
