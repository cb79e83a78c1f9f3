// Lists the files of a backup that may be manifests, without listing a whole snapshot or reading an archive again.
import { posix } from 'node:path';
import { DAY } from '../../../sources/age.ts';
import { openInside, splitAtTar } from '../../../sources/archives/inside.ts';
import { findIn, partsOf, pathOf } from '../../../sources/find.ts';
import { isNamedAsManifest } from '../../../sources/manifest-name.ts';
import { newestIn } from '../../../sources/match.ts';
import type { Location, RecoveryPoint, StoredFile } from '../../../sources/store.ts';
import { HOUR, readNames } from '../../../support/dates-in-names.ts';

/** A recovery point, or a tar in one, from which the drill restores something. */
export interface Area {
  readonly point: RecoveryPoint;
  /** The path of the tar; otherwise empty. */
  readonly prefix: string;
  readonly restored: readonly (StoredFile & Pick<Location, 'below'>)[];
  /** When this backup was made, in ms. */
  readonly takenAt: number;
}

export interface Candidate extends Omit<Area, 'restored'> {
  readonly file: StoredFile;
}

/** The directory that the manual uses. */
export const DOCUMENTED = '/srv/dumps';
const JOB_OUTPUT = /dump|backup|manifest/i;

/**
 * Looks in the restored directories, the directories above them, the snapshot's own paths, and their subdirectories for dumps. In an archive
 * that is listed in full anyway, a recent file counts anywhere outside the application's data.
 */
export async function listByName(area: Area): Promise<Candidate[]> {
  const { point, restored, takenAt } = area;
  const data = restored.flatMap(({ type, path }) => (type === 'directory' ? path : []));
  const above = restored.flatMap(({ path }) => partsOf(path).map((_, end, all) => pathOf(all.slice(0, end))));
  const near = new Set([
    ...data,
    ...above,
    ...(point.paths ?? []),
    ...above.map((path) => posix.join(path, DOCUMENTED)),
  ]);
  const isInData = (path: string): boolean => data.some((one) => path.startsWith(posix.join(one, '/')));
  const isLikely = ({ path, changedAt }: StoredFile): boolean =>
    near.has(posix.dirname(path)) ||
    ((!isInData(path) || JOB_OUTPUT.test(posix.basename(posix.dirname(path)))) &&
      changedAt > takenAt - 7 * DAY);
  // A plain directory may also contain the backups of other days and machines.
  const summary = point.takenAt || point.isSlow ? await point.summary?.() : undefined;
  const files = summary ? summary.manifests.filter(isLikely) : await listNear(area, near);
  return files.map((file) => ({ ...area, file }));
}

/** Lists only the snapshot's own paths and these directories: a repository may have large snapshots of many other machines. */
export async function listInOther(area: Area, directories: readonly string[]): Promise<Candidate[]> {
  const files = await listNear(area, new Set([...(area.point.paths ?? []), DOCUMENTED, ...directories]));
  return files.map((file) => ({ ...area, file }));
}

async function listNear({ point, restored }: Area, near: ReadonlySet<string>): Promise<StoredFile[]> {
  const list = async (wanted: readonly string[]): Promise<StoredFile[]> => {
    // A restored directory may have a million entries, and is already listed.
    const known = restored.filter(({ path, below }) => below && wanted.includes(path));
    const paths = wanted.filter((path) => !known.some((one) => one.path === path));
    // On a local disk, an unreadable directory must not hide the others.
    const batches = point.localPath ? paths.map((path) => [path]) : [paths];
    const lists: Iterable<StoredFile>[] = await Promise.all(
      batches.map((batch) => point.list(batch).catch(skipForbidden)),
    );
    for (const { path, below = [] } of known)
      lists.push(Iterator.from(below).filter((one) => posix.dirname(one.path) === path));
    return lists.flatMap((files) =>
      Iterator.from(files)
        .filter(({ path }) => JOB_OUTPUT.test(posix.basename(path)))
        .toArray(),
    );
  };
  const first = await list([...near]);
  // `backup.1` and `backup-2026-12-20` are other backups.
  const isOutput = ({ type, path }: StoredFile): boolean =>
    type === 'directory' && !near.has(path) && !isOneOfSeries(posix.basename(path));
  const second = await list(first.filter(isOutput).map(({ path }) => path));
  const found = [...first, ...second].filter(({ type, path }) => type === 'file' && isNamedAsManifest(path));
  return [...new Map(found.map((file) => [file.path, file])).values()];
}

const isOneOfSeries = (name: string): boolean => /\d/.test(name) || readNames([{ name }])[0]?.series !== name;

function skipForbidden(error: NodeJS.ErrnoException): StoredFile[] {
  if (error.code === 'EACCES') return [];
  throw error;
}

/** @param pattern the drill's field `manifest`; it may continue inside a tar */
export async function listByPattern(areas: readonly Area[], pattern: string): Promise<Candidate[]> {
  const parts = splitAtTar(pattern);
  const found: Candidate[] = [];
  for (const outer of areas.filter(({ prefix }) => prefix === '')) {
    const tar =
      parts && (await newestIn(outer.point, parts.tar, { now: new Date(), until: outer.takenAt + HOUR }));
    let [area, path] = [outer, pattern];
    if (parts && tar?.file.type === 'file') {
      const prefix = tar.file.path;
      const listed = areas.find(({ point }) => point.id === `${outer.point.id}:${prefix}`);
      area = listed ?? { ...outer, prefix, point: openInside(outer.point, tar.file) };
      path = parts.inside;
    }
    for (const file of await findIn(area.point, path))
      if (file.type === 'file') found.push({ ...area, file });
  }
  return found;
}
