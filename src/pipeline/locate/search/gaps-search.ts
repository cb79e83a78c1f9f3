// Looks in the backup for the data of a volume or bind mount that no restore target covers.
import { posix } from 'node:path';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { StoredTarget } from '../find-stored.ts';
import { hostPathOf, pathsInCompanions } from './archive.ts';
import { type Files, findPlace } from './folders.ts';
import { listNight } from './look-into.ts';
import { findOwnArchives, inOwnArchive } from './own-archives.ts';
import { dumpFor, findDumps, seriesOf } from './stored-dumps.ts';
import { bareNameOf, filesIn, findTars, type Stored, type Tar, tarsAmong } from './tars.ts';
import { findKept, type KeptPlace } from '../../../project/mounts/kept.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { isTar } from '../../../support/file-extensions.ts';
import { openInside } from '../../../sources/archives/inside.ts';
import type { StoredFile, StoredItem } from '../../../sources/store.ts';
import { once } from '../../../support/once.ts';
import { sampleFiles, sampleStore } from './gaps-sample.ts';

export interface FoundData {
  /** The path in the backup, with `*` for a date. */
  readonly pattern: string;
  readonly isDump?: true;
  /** The restore target in whose backup source it was found. */
  readonly beside: StoredTarget;
  /** Set if it is in another archive or snapshot of that source. */
  readonly isSeparate?: boolean;
}

export type Search = (place: KeptPlace) => Promise<FoundData | undefined>;

const distinct = <T>(all: readonly T[], keyOf: (one: T) => unknown): T[] => [
  ...new Map(all.map((one) => [JSON.stringify(keyOf(one)), one])).values(),
];

/** A directory that contains what is restored is the backup job's own, such as a volume for dumps. */
const holdsRestored = (path: string, stored: readonly StoredTarget[]): boolean =>
  stored.some(({ item }) => isWithin(item.path, path));

/** Looks next to the restored paths and at the host path of a volume, which takes only a few directory listings. */
export function searchNearby(stored: readonly StoredTarget[], stack: StackFacts): Search {
  const parents = distinct(stored, ({ target, item }) => [
    target.from,
    posix.dirname(item.path.replace(/\/_data$/, '')),
  ]).map((beside) => {
    const up = beside.item.path.endsWith('/_data') ? '../' : '';
    return { beside, up, list: once(() => listNear(beside.item, `${up}*`)) };
  });
  return async (place) => {
    const volume = stack.volumes.find(({ name }) => name === place.name);
    const names = [volume?.fullName, posix.basename(place.name)];
    for (const { beside, up, list } of parents)
      for (const { path, type, bytes } of await list()) {
        const name = isTar(path)
          ? bareNameOf(patternOf(path)).replace(/[-_.]*\*.*/, '')
          : posix.basename(path);
        if (!names.includes(name) || holdsRestored(path, stored)) continue;
        const inner = up === '' ? '' : '/_data';
        const hasData =
          type === 'directory'
            ? (await firstIn(beside.item, up + name + inner)) !== undefined
            : type === 'file' && bytes > 0;
        if (hasData) return { pattern: patternOf(path + inner), beside };
      }
    const onHost = volume && hostPathOf(place, stack);
    if (onHost === undefined || holdsRestored(onHost, stored)) return undefined;
    for (const beside of distinct(stored, ({ target, item }) => [target.from, item.pointName])) {
      const toRoot = posix.relative(posix.dirname(beside.item.path), '/');
      const file = await firstIn(beside.item, posix.join(toRoot, onHost));
      if (file) return { pattern: patternOf(posix.dirname(file.path)), beside };
    }
    return undefined;
  };
}

const listNear = async (item: StoredItem, pattern: string): Promise<readonly StoredFile[]> =>
  (await item.near?.(pattern)) ?? [];

/** As in a shell, `*` matches no hidden file. */
const firstIn = async (item: StoredItem, directory: string): Promise<StoredFile | undefined> =>
  (await listNear(item, `${directory}/*`))[0] ?? (await listNear(item, `${directory}/.*`))[0];

const patternOf = (path: string): string => seriesOf([path])[0] ?? path;

/** Returns the base names by which `findPlace` recognises the stack's data. */
const soughtNames = (stack: StackFacts): string[] =>
  [
    ...stack.files,
    ...stack.volumes.map(({ fullName }) => fullName),
    ...findKept(stack).flatMap((one) => [
      one.name,
      hostPathOf(one, stack) ?? '',
      ...pathsInCompanions(one, stack),
    ]),
  ].flatMap((path) => posix.basename(path) || []);

async function hasFiles(files: Files, path: string): Promise<boolean> {
  if (Iterator.from(files.values()).some(({ file }) => file.type === 'file' && isWithin(file.path, path)))
    return true;
  // The sample may lack all files of this directory.
  return Iterator.from((await files.get(path)?.point.listAll(path)) ?? []).some(
    ({ type }) => type === 'file',
  );
}

const sampledTars = (files: Files, names: readonly string[]): Tar[] =>
  tarsAmong(files.values()).map((tar) => ({
    ...tar,
    async list() {
      const { point, file } = files.get(tar.path) as Stored;
      const inside = openInside(point, file);
      return filesIn(inside, sampleFiles(await inside.listAll('/'), names), tar.path);
    },
  }));

/** Lists the whole newest backup on first use, and matches by the rules of `init`. */
export function searchEverywhere(stored: readonly StoredTarget[], stack: StackFacts): Search {
  const names = soughtNames(stack);
  const sources = distinct(stored, ({ target }) => target.from).map((beside) => ({
    beside,
    list: once(() => listNight(sampleStore(beside.store, names), stack, beside.target.from.host)),
  }));
  return async (place) => {
    for (const { beside, list } of sources) {
      const { files, lists } = await list();
      for (const { path, pattern } of findPlace(files, place, stack))
        if (!holdsRestored(path, stored) && (await hasFiles(files, path))) return { pattern, beside };
      const archives = findOwnArchives(beside.target.from, lists);
      const tars = await findTars([...archives, ...sampledTars(files, names)], [place], stack);
      const [packed] = tars.get(place.name)?.folders ?? [];
      const own = packed && inOwnArchive(packed.pattern, archives);
      if (packed)
        return { pattern: own?.path ?? packed.pattern, beside, isSeparate: own?.from !== undefined };
      const dump = place.server && dumpFor(place.server, stack, await findDumps(files.values(), stack));
      // A replica that is left out matches the dump of its primary.
      if (
        dump &&
        !stored.some(({ target, item }) => [target.path, patternOf(item.path)].includes(dump.pattern))
      )
        return { pattern: dump.pattern, isDump: true, beside };
    }
    return undefined;
  };
}
