// Finds the folder of a volume or directory in a backup: by its path on the host, where the stack's own backup service has it, or by its name.
import { posix } from 'node:path';
import type { StoredFile } from '../../../sources/store.ts';
import { type DataPlace, findData, isPerTask } from '../../../project/mounts/data.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { hostPathOf, pathsInCompanions } from './archive.ts';
import { newestOfEach } from './candidates.ts';
import { bareNameOf, type Stored } from './tars.ts';

/** All of a backup, by path. */
export type Files = ReadonlyMap<string, Stored>;

export interface FoundFolder {
  /** What a drill names, with `*` for the date. */
  readonly pattern: string;
  /** The same of the newest one. */
  readonly path: string;
}

export const theOnly = <T>(all: readonly T[]): T | undefined => (all.length === 1 ? all[0] : undefined);

/** Returns the folders that the best evidence speaks for: the path of its host, that in its project, or its name. */
export function findPlace(
  files: Files,
  place: Pick<DataPlace, 'kind' | 'name'>,
  stack: StackFacts,
): readonly FoundFolder[] {
  const types: readonly StoredFile['type'][] = place.kind === 'bind' ? ['directory', 'file'] : ['directory'];
  const { backedUp } = stack;
  // macOS stores `ä` as `a` and a combining mark.
  const fileAt = (path: string): StoredFile | undefined =>
    [path, path.normalize('NFD')]
      .map((one) => files.get(one)?.file)
      .find((one) => one && types.includes(one.type));
  if (backedUp && place.kind === 'bind') {
    const below = posix.relative(backedUp.folder, place.name);
    const found = fileAt(posix.join(backedUp.path, below));
    if (found)
      return [
        {
          pattern: posix.join(backedUp.pattern, posix.relative(backedUp.path, found.path)),
          path: found.path,
        },
      ];
  }
  for (const path of [hostPathOf(place, stack), ...pathsInCompanions(place, stack)]) {
    const found = path === undefined ? undefined : fileAt(path);
    if (found) return [{ pattern: found.path, path: found.path }];
  }
  const { fullName = place.name } = stack.volumes.find(({ name }) => name === place.name) ?? {};
  if (place.kind === 'anonymous') return [];
  // The project is elsewhere in the backup than on this machine: `/opt/ghost/data/ghost` for `./data/ghost`.
  const folder = posix.dirname(stack.files[0] ?? '/');
  const inProject =
    place.kind === 'bind' && isWithin(place.name, folder)
      ? posix.relative(posix.dirname(folder), place.name)
      : undefined;
  const below = inProject?.split('/').slice(1).join('/');
  // In a project that is called like its folder, `gitea/gitea` may as well be a folder in that one.
  const ends = [
    below === posix.basename(folder) ? undefined : inProject,
    below?.includes('/') ? below : undefined,
  ];
  const found =
    [
      ...ends.map((end) => (end === undefined ? [] : findEnding(files, `/${end}`, types))),
      findFolder(files, fullName, isOnlyKey(place.name, fullName, stack) ? fullName : place.name, types),
    ].find(({ length }) => length > 0) ?? [];
  const composeFile = posix.basename(stack.files[0] ?? '');
  const beside = found.filter(({ path }) => below && files.has(path.slice(0, -below.length) + composeFile));
  const mounts = findData(stack)
    .flatMap((one) => hostPathOf(one, stack) ?? [])
    .filter((path) => !isWithin(path, place.name) && files.has(path));
  const project = backedUp && place.kind === 'bind' ? [backedUp.path] : [];
  // A directory that only has the same name is not this one if it contains the compose file or another mount, or lies in one.
  return (beside.length > 0 ? beside : found).filter(
    ({ path }) =>
      ![...mounts, ...project].some((other) => isWithin(other, path)) &&
      !(project.length > 0 && mounts.some((other) => isWithin(path, other))),
  );
}

/** Whether only the compose file calls the volume so: `data`, if it has the `name` captain--blog-wp-data. No backup tool knows that key. */
const isOnlyKey = (key: string, fullName: string, { name }: StackFacts): boolean =>
  ![key, `${name}_${key}`, `${name}-${key}`].includes(fullName);

const findEnding = (files: Files, end: string, types: readonly StoredFile['type'][]): FoundFolder[] =>
  newestOfEach(ofTypes(files, types).filter(({ path }) => path.endsWith(end)));

const ofTypes = (files: Files, types: readonly StoredFile['type'][]): StoredFile[] =>
  [...files.values()].flatMap(({ file }) => (types.includes(file.type) ? file : []));

/** Returns the folders that are called like the volume: as the engine does, else as the program that copied it did. */
export function findFolder(
  files: Files,
  fullName: string,
  name: string,
  types: readonly StoredFile['type'][] = ['directory'],
): FoundFolder[] {
  const folders = ofTypes(files, types);
  // Each task has a volume of its own, and a drill restores one.
  if (isPerTask(fullName)) {
    const start = fullName.split(/\{\{[^}]*\}\}/).map((part) => part.replaceAll(/\W/g, '\\$&'));
    const isOfTask = new RegExp(`/${start.join('[^/]+')}(?:/_data)?$`);
    const own = folders
      .map(({ path }) => path)
      .filter((path) => isOfTask.test(path))
      .sort();
    const path = own.find((one) => one.endsWith('/_data')) ?? own[0];
    return path === undefined ? [] : [{ pattern: path, path }];
  }
  // What is in a volume, or in the folder of another application, is not this volume.
  const isOwn = (path: string): boolean => {
    const parent = bareNameOf(posix.dirname(path.replaceAll(/[-_./]?\*/g, '')));
    return !/\/_data\/./.test(path) && (OF_ALL.test(parent) || `${fullName}${name}`.includes(parent));
  };
  const bare = `/${posix.basename(name)}`;
  const steps: readonly (readonly [end: string, without?: RegExp])[] = [
    [`/${fullName}/_data`],
    [`/${fullName}`],
    [`/${fullName}`, OF_NIGHT],
    [bare],
    [bare, OF_NIGHT],
  ];
  for (const [end, without] of steps) {
    const named = newestOfEach(
      folders.filter(({ path }) => (without ? path.replace(without, '') : path).endsWith(end)),
    );
    const own = named.filter(({ pattern }) => end !== bare || isOwn(pattern));
    // Of folders with one name that lie in each other, each may be the right one.
    if (own.length > 0)
      return named
        .filter(({ path }) => own.some((one) => isWithin(path, one.path) || isWithin(one.path, path)))
        .sort((a, b) => a.path.length - b.path.length);
  }
  return [];
}

/** `nextcloud-dirbkp_20261220`: the folder itself has the date. */
const OF_NIGHT = /(?:[-_.](?:dir)?(?:bkp|backup|copy))?[-_.]20\d\d[-_.]?\d\d[-_.]?\d\d[-_.\dT]*$/;

/** Folders that have those of several applications. */
const OF_ALL =
  /^(?:|all|full|.*(?:backups?|volumes?)|(?:app|my|user|docker[-_]?)?data|sources?|srv|mnt|home|opt|apps?|stacks?|docker|containers|live|prod(?:uction)?)$/i;
