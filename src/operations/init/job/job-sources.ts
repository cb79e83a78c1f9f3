// Follows each dump and volume through the commands of a backup job, to learn where its backup will have them.
import { posix, relative } from 'node:path';
import { isCalledEncrypted } from '../../../support/file-extensions.ts';
import { readTextSync } from '../../../support/read-text.ts';
import { hereOf, type ServiceFacts, type StackFacts } from '../../../project/compose/facts.ts';
import { parseAddress } from '../../../project/drill-file/address.ts';
import { type DataPlace, findData } from '../../../project/mounts/data.ts';
import { readArchive } from '../../../pipeline/locate/search/archive.ts';
import { primariesOf } from '../../../pipeline/locate/search/dump-jobs.ts';
import type { Sources } from '../../../pipeline/locate/search/sources.ts';
import { follow, isArchive } from './follow.ts';
import type { JobStep } from './find-job.ts';
import {
  dumpLocation,
  isInside,
  type Location,
  placeLocation,
  splitRepository,
  whyUnknown,
} from './locations.ts';
import { isSqlite } from './sqlite.ts';
import { readTransfers } from './transfers.ts';
import { View } from './view.ts';

export interface Store {
  /** Its field in `from`. */
  readonly field: string;
  readonly at: Location;
}

interface Saved {
  readonly store: Store;
  /** In the store, with `*` for what changes from night to night. */
  readonly path: string;
}

export interface JobSources {
  readonly sources: Sources;
  /** That of `sources.from` first. Empty if the job does not show where it writes. */
  readonly stores: readonly Store[];
  /** Whether the job shows where some data goes, and no command of it reads this place. */
  readonly isUnsaved: (place: Pick<DataPlace, 'kind' | 'name'>) => boolean;
  /** The paths of the SQLite databases in the backup. */
  readonly sqlite: ReadonlyMap<Location, string>;
  /** Returns the `from` of a path that is in another store than the first. */
  readonly ownFrom: (path: string) => object | undefined;
}

const UNKNOWN =
  'where the job writes: a path, a volume, `user@host:/path` or `s3://bucket`. For a repository, write `restic` or `borg` instead of `directory`. If a variable or a configuration file tells the job, set that under `env` or `place`, too';

const KEY = 'a file with the test key that decrypts the backup; or `passphrase-file` instead of `key`';

/** @param base the directory of the drill file */
export function readJobSources(steps: readonly JobStep[], stack: StackFacts, base: string): JobSources {
  const transfers = steps.flatMap(({ calls, service, mounts }) =>
    readTransfers(calls, View.of(service, stack, mounts), stack),
  );
  const places = findData(stack).filter(({ role }) => role === 'data');
  const origins = [
    ...primariesOf(stack).flatMap((server) => [dumpLocation(server, 'data'), dumpLocation(server, 'roles')]),
    ...places.map((place) => placeLocation(place, stack)),
    ...transfers.map(({ source }) => source).filter(isSqlite),
  ];
  const computed = steps.flatMap(({ calls, service }) => {
    const view = View.of(service, stack);
    return [...new Set(calls.map(({ folder }) => folder))].map((folder) => view.locate('$?', { folder }));
  });
  const ends = new Map(origins.map((origin) => [origin, follow(origin, transfers, computed)]));
  const all = [...ends.values()].flat();
  const doubt = all.map(whyUnknown).find((reason) => reason !== undefined);
  const saved = all.length > 0 ? splitStores(ends) : readSidecars(steps, places, stack);
  const stores = [...new Map([...saved.values()].flat().map(({ store }) => [store.at, store])).values()];
  const [first] = stores;
  const written = [
    ...steps.map(({ text }) => text),
    ...stack.files.map((file) => readTextSync(hereOf(stack, file))),
  ];
  const toFrom = ({ field, at }: Store): object => ({ [field]: inDrill(at, stack, base, written) });
  const ownFrom = (path: string): object | undefined => {
    const own = [...saved.values()].flat().find((one) => one.path === path.replace(/(?<=.)\/$/, ''));
    return own && own.store.at !== first?.at ? toFrom(own.store) : undefined;
  };
  const dumpsOf = (server: ServiceFacts): Saved[] =>
    // `*` alone would match any file beside the dump.
    (saved.get(dumpLocation(server, 'data')) ?? []).filter(({ path }) => !/\/\*?$/.test(path));
  const from = first ? toFrom(first) : { directory: 'TODO-address' };
  const isEncrypted = [...saved.values()].flat().some(({ path }) => path.split('/').some(isCalledEncrypted));
  const todos = [
    JSON.stringify(from).includes('TODO-') && `${UNKNOWN}${doubt === undefined ? '' : ` (${doubt})`}`,
    isEncrypted && KEY,
  ];
  const sources: Sources = {
    from: { ...from, ...(isEncrypted && { key: 'TODO-file' }) },
    todo: todos.filter(Boolean).join('; ') || undefined,
    missing: doubt ?? 'the commands of the job do not show that it saves this',
    instead: doubt,
    isOfJob: true,
    dumps: [],
    dumpOf(server, chosen) {
      const [only, another] = dumpsOf(server).filter(({ path }) => chosen === undefined || path === chosen);
      const roles = saved.get(dumpLocation(server, 'roles'))?.[0]?.path;
      return only && !another ? { pattern: only.path, roles } : undefined;
    },
    dumpsFor: (server) => dumpsOf(server).map(({ path }) => ({ value: path })),
    folderOf(place) {
      const path = saved.get(placeLocation(place, stack))?.at(-1)?.path;
      // With the slash, a drill does not ask whether a directory in the tar was meant.
      return path !== undefined && isArchive(path) ? `${path}/` : path;
    },
    ...(first && { has: () => true }),
  };
  const originals = transfers
    .filter(({ source, isMove }) => !isMove && !transfers.some(({ target }) => isInside(source, target)))
    .map(({ source }) => source);
  const isUnsaved: JobSources['isUnsaved'] = (place) =>
    (first !== undefined || doubt !== undefined) &&
    !ends.get(placeLocation(place, stack))?.length &&
    // It may save a part.
    !originals.some((source) => isInside(source, placeLocation(place, stack))) &&
    sources.folderOf(place) === undefined;
  const sqlite = new Map(
    [...saved].flatMap(([origin, [one]]) => (isSqlite(origin) && one ? [[origin, one.path] as const] : [])),
  );
  return { sources, stores, isUnsaved, sqlite, ownFrom };
}

/** `$?` and `$NAME` stand for what only a run would tell, and `TODO-name` for a variable that the user has yet to set. */
const asPattern = (path: string): string => path.replaceAll(/(?:\$(?:\?|\w+)|TODO(?:-[a-z]+)+)+/g, '*');

/** A directory is the outermost one with a fixed name that has a file of the backup. */
function splitStores(followed: ReadonlyMap<Location, readonly Location[]>): Map<Location, Saved[]> {
  const ends = new Map(
    [...followed].map(([origin, all]) => [origin, all.filter((one) => whyUnknown(one) === undefined)]),
  );
  const directoryOf = (location: Location): Location => {
    const fixed = location.slice(0, location.includes('$') ? location.indexOf('$') : undefined);
    const [, beforeTar = fixed] = /^(.*?\.(?:tar|tgz|zip)\b)/.exec(fixed) ?? [];
    const parent = beforeTar.slice(0, Math.max(beforeTar.lastIndexOf('/'), 0));
    if (parseAddress(parent) || parent.startsWith('@volume/')) return parent;
    // The user has to name a bucket or server that only a run would tell.
    return /^[^$]*\$[^/]*(?=\/)/.exec(location)?.[0] ?? location;
  };
  const directories = [...ends.values()]
    .flat()
    .map(directoryOf)
    .sort((a, b) => a.length - b.length);
  const split = (location: Location): Saved => {
    const { tool, at, path } = splitRepository(location) ?? {};
    if (tool && at && path) return { store: { field: tool, at }, path: asPattern(path) };
    const directory = directories.find((one) => isInside(location, one)) ?? location;
    return {
      store: { field: 'directory', at: directory },
      path: asPattern(location.slice(directory.length) || '/'),
    };
  };
  return new Map([...ends].map(([origin, all]) => [origin, all.map(split)]));
}

/** For an image that has its own backup script, the compose file may still show where it writes. */
function readSidecars(
  steps: readonly JobStep[],
  places: readonly DataPlace[],
  stack: StackFacts,
): Map<Location, Saved[]> {
  const own = steps.flatMap(({ service }) => service ?? []);
  const services = stack.services.filter((one) => own.includes(one) || one.backsUp === undefined);
  const archive = readArchive({ ...stack, services });
  const toStore = (from: object): Store => {
    const [[field, at] = ['', '']] = Object.entries(from) as [string, string][];
    return { field, at };
  };
  const dumps = primariesOf(stack).map((server): [Location, Saved[]] => {
    const { pattern, from = archive.from } = archive.dumpOf(server) ?? {};
    return [
      dumpLocation(server, 'data'),
      pattern ? [{ store: toStore(from), path: posix.join('/', pattern) }] : [],
    ];
  });
  const files = places.map((place): [Location, Saved[]] => {
    // Without a service that copies files, `folderOf` only assumes a backup of the whole host.
    const path = archive.missing === undefined ? undefined : archive.folderOf(place);
    return [placeLocation(place, stack), path ? [{ store: toStore(archive.from), path }] : []];
  });
  return new Map([...dumps, ...files]);
}

/**
 * Returns the address as `from` has it. One with a password, or that the lab can't serve, is left to the user.
 * @param written the texts of the scripts and compose files
 */
function inDrill(at: Location, stack: StackFacts, base: string, written: readonly string[]): string {
  for (const { name } of stack.volumes) {
    const root = placeLocation({ kind: 'volume', name }, stack);
    if (isInside(at, root)) return name + at.slice(root.length);
  }
  if (/\$|TODO-/.test(at) || !parseAddress(at)) return 'TODO-address';
  const [project, above] = [posix.dirname(base), posix.dirname(posix.dirname(base))];
  // `$ROOT/../backups` is another path in each checkout.
  const isBeside = isInside(at, above) && !written.some((text) => text.includes(above));
  return isInside(at, project) || isBeside ? relative(base, at) || '.' : at;
}
