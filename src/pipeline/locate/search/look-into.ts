// Looks into a store for `init`: what the newest backup has of each database and volume of a stack.
import { realpath } from 'node:fs/promises';
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { namesFiles } from '../../../sources/archives/archives.ts';
import { machinesOf, nameOfMachine } from '../../../sources/machines.ts';
import { datePoints, newestOfSeries } from '../../../sources/match.ts';
import { openStore } from '../../../sources/open.ts';
import type { StoreSource } from '../../../sources/kinds.ts';
import type { RecoveryPoint, Store } from '../../../sources/store.ts';
import { noBackupIn } from '../../../sources/unreadable.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { databaseOfKind, dataStoreOf } from '../../../databases/recognise.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { pickBackup } from './pick-backup.ts';
import { type Files, findFolder, findPlace, type FoundFolder, theOnly } from './folders.ts';
import { findRecordedServices } from './recorded-services.ts';
import { findInstead } from './instead.ts';
import { asEntryHasIt, findOwnArchives, inOwnArchive, type ListedArchive } from './own-archives.ts';
import { search } from './search.ts';
import type { Sources } from './sources.ts';
import { primariesOf } from './dump-jobs.ts';
import { dumpFor, dumpsToOffer, type StoredDump } from './stored-dumps.ts';
import type { Stored } from './tars.ts';
import { findDumpsOfServer } from './dumps-of-server.ts';
import { hostPathOf, pathsInCompanions } from './archive.ts';
import { listUnused } from './left-over.ts';
import { readStarts } from './starts.ts';
import { type DataPlace, findData } from '../../../project/mounts/data.ts';
import { type Candidate, MOST_PATHS, outermost, sizeFolders, toCandidate } from './candidates.ts';
import { findEmbedded } from './embedded.ts';
import { listOtherFolders } from './place-candidates.ts';

/** What was backed up within this time belongs to one night: dumps and volumes may have a snapshot each. */
const ONE_NIGHT_MS = 20 * 3_600_000;

/** @returns all recovery points, and those of the newest night; the newest first */
export function lastNight(listed: readonly RecoveryPoint[]) {
  const { points } = datePoints(listed, new Date());
  const lastAt = Math.max(...points.map(({ takenAt }) => Number(takenAt ?? 0)));
  return {
    points,
    night: points.filter(({ takenAt }) => !takenAt || lastAt - Number(takenAt) < ONE_NIGHT_MS),
  };
}

/**
 * Lists what the newest night has of each machine, by path.
 * @throws DrillError as `Store.points`, and a finding for a store without a backup
 */
export async function listMachines(store: Store) {
  const { points, night } = lastNight(await store.points());
  const [last] = night;
  if (!last) throw noBackupIn(store);
  const machines = await Promise.all(
    machinesOf(night).map(async (ofMachine) => {
      const files = new Map<string, Stored>();
      const lists: ListedArchive[] = [];
      // Each night has the same: the newest comes first.
      for (const point of newestOfSeries(ofMachine)) {
        const listed = await point.listAll('/');
        lists.push({ point, files: listed });
        for (const file of listed) if (!files.has(file.path)) files.set(file.path, { point, file });
      }
      return { host: nameOfMachine(ofMachine), files, lists };
    }),
  );
  return { points, last, machines };
}

/** What the newest night has of one machine. `host` is set if the store has others. */
export type Night = Awaited<ReturnType<typeof listNight>>;

/** Of several machines, the one counts that is named, or else the one that has most volumes of the stack. @throws as `listMachines` */
export async function listNight(store: Store, stack: StackFacts, named?: string) {
  const { points, last, machines } = await listMachines(store);
  const rankOf = ({ host, files }: (typeof machines)[number]): number =>
    named !== undefined && host === named
      ? Number.MAX_SAFE_INTEGER
      : stack.volumes.filter(({ fullName, name }) => findFolder(files, fullName, name).length > 0).length;
  const nothing = { host: undefined, files: new Map() as Files, lists: [] };
  const [{ host, files, lists } = nothing] = machines.toSorted((a, b) => rankOf(b) - rankOf(a));
  return { points, last, files, lists, host: machines.length > 1 ? host : undefined };
}

/** The part of a machine's backup that may belong to one project. */
export interface Share {
  readonly night: Night;
  readonly files: Files;
  readonly isOwn: (path: string) => boolean;
  /** The dumps that are called like no project. They are offered, and never taken. */
  readonly spareDumps: () => Promise<readonly StoredDump[]>;
  /** By the full name of a server, the databases that other projects keep in it. */
  readonly databases: ReadonlyMap<string, readonly string[]>;
}

interface LookOptions {
  readonly open?: (source: StoreSource) => Promise<Store>;
  /** Default: all of the backup may be the stack's. */
  readonly share?: Share | undefined;
}

/** @param base directory that its relative paths start from @throws DrillError as `openStore` and `listNight` */
export async function lookInto(
  source: StoreSource,
  base: string,
  stack: StackFacts,
  { open = (one) => openStore(one, { base }), share }: LookOptions = {},
): Promise<Sources> {
  const store = await open(source);
  const {
    points,
    last,
    files: ofAll,
    lists,
    host,
  } = share?.night ?? (await listNight(store, stack, source.host));
  const listed = share?.files ?? ofAll;
  const archives = findOwnArchives(source, lists).filter(({ name }) => share?.isOwn(`/${name}`) ?? true);
  const instead = findInstead(store, listed);
  const { files, dumps, tars, unreadable } = await search(listed, archives, stack);
  const lacksDump = primariesOf(stack).some((server) => !dumpFor(server, stack, dumps));
  const offered = [...dumps, ...(share && lacksDump ? await share.spareDumps() : [])];
  const starts = await readStarts(stack.services.some(dataStoreOf) ? files.values() : []);
  const ofRoles = dumps.flatMap(({ isRoles, pattern }) => (isRoles ? pattern : []));
  const roles =
    ofRoles.find((pattern) => pattern.includes(stack.name)) ?? (dumps.length > 2 ? undefined : ofRoles[0]);
  const inTars = [...tars.values()].flatMap((tar) => tar.files);
  const stored = [...files.values(), ...inTars.filter(({ file }) => !files.has(file.path))];
  const all = stored.map(({ file }) => file);
  // Where each archive has a volume, their files are not those of one tree.
  const ofArchives =
    archives.length > 1 ? (await Promise.all(archives.map(({ list }) => list()))).flat() : undefined;
  const fittingFor = (place: Pick<DataPlace, 'kind' | 'name'>): readonly FoundFolder[] =>
    tars.get(place.name)?.folders ?? findPlace(files, place, stack);
  // By pattern, the newest folder that it matches.
  const newest = new Map<string, string>();
  const remember = <T extends FoundFolder>(folders: readonly T[]): readonly T[] => {
    for (const { pattern, path } of folders) if (pattern !== path) newest.set(pattern, path);
    return folders;
  };
  const inNewest = (path: string): string => {
    const [pattern = '', folder = ''] = Iterator.from(newest).find(([one]) => isWithin(path, one)) ?? [];
    return folder + path.slice(pattern.length);
  };
  // Each walks through all files, and `init` proposes anew after each answer.
  let knownSizes: ReturnType<typeof sizeFolders> | undefined;
  let knownParts: Parts | undefined;
  return {
    from: {
      ...source,
      ...onlyOwn(source, points),
      ...(host !== undefined && { host }),
    },
    missing:
      instead === undefined && unreadable !== undefined
        ? unreadable
        : instead === undefined && 'archives' in source && lists.length > 1
          ? 'no archive has this name or contains such a directory'
          : `${last.name} has ${instead ?? 'no folder of that name'}`,
    instead: instead ? `${last.name} has ${instead}` : unreadable,
    recorded: await findRecordedServices(ofAll, inTars, last),
    dumps: dumps.filter(({ isRoles }) => !isRoles).map(({ pattern }) => pattern),
    embedded: await findEmbedded(
      archives.some(({ path }) => inTars[0]?.file.path.startsWith(`${path}/`)) ? inTars : stored,
    ),
    folderOf: (place) => theOnly(remember(fittingFor(place)))?.pattern,
    foldersFor(place) {
      const sizes = (knownSizes ??= sizeFolders(all));
      const taken = findData(stack).flatMap((one) => theOnly(fittingFor(one))?.path ?? []);
      const fitting = remember(fittingFor(place)).map(({ pattern, path }) =>
        toCandidate({ ...sizes.get(path), pattern }),
      );
      const others =
        fitting.length > 0
          ? []
          : listOtherFolders(ofArchives?.map(({ file }) => file) ?? all, place.name, [
              ...taken,
              ...ownFilesOf(stack),
            ]);
      const asWritten = (one: Candidate): Candidate => asEntryHasIt(one, archives);
      return { fitting: fitting.map(asWritten), others: remember(others).map(toCandidate).map(asWritten) };
    },
    parts: () => (knownParts ??= listParts(listed)).parts,
    hasMoreParts: () => (knownParts ??= listParts(listed)).hasMore,
    dumpsFor: (server) => dumpsToOffer(server, offered).map(toCandidate),
    dumpOf(server, chosen) {
      const first =
        chosen === undefined
          ? dumpFor(server, stack, dumps)
          : dumpsToOffer(server, offered).find(({ pattern }) => pattern === chosen);
      const dump =
        findDumpsOfServer(server, stack, dumps, first, share?.databases.get(server.fullName)) ?? first;
      if (!dump || dump.hasRoles || !databaseOfKind(server.database)?.dumps?.hasRolesApart) return dump;
      const [own, other] = ofRoles.filter((path) => posix.dirname(path) === posix.dirname(dump.pattern));
      return { ...dump, roles: other === undefined && own !== undefined ? own : roles };
    },
    backupsOf: (service, find) =>
      pickBackup(
        service,
        find,
        all.map((file) => ({ ...file, start: starts.get(file.path) })),
        stack,
      ),
    inOwnArchive: (path) => inOwnArchive(path, archives),
    linkTo(place) {
      const paths = [hostPathOf(place, stack) ?? [], pathsInCompanions(place, stack)].flat();
      const links = all.flatMap(({ type, path }) => (type === 'symlink' ? path : []));
      return (
        links.find((link) => paths.some((path) => isWithin(path, link))) ??
        links.find((link) => posix.basename(link) === posix.basename(place.name))
      );
    },
    unusedBy: (patterns) => listUnused(patterns, { dumps, files: all, stack }),
    absentAbove(path) {
      const above = path.split('/').map((_, index, parts) => parts.slice(0, index + 1).join('/'));
      return above.find((one) => one !== '' && !ofAll.has(one));
    },
    async readNamesakes(path) {
      const names = [path, await realpath(path).catch(() => path)].map((one) => posix.basename(one));
      const named = stored.filter(
        ({ file }) =>
          file.type === 'file' && file.bytes <= LARGEST_NAMESAKE && names.includes(posix.basename(file.path)),
      );
      const newest = named.sort((a, b) => b.file.changedAt - a.file.changedAt).slice(0, MOST_NAMESAKES);
      return Promise.all(
        newest.map(({ point, file }) =>
          point
            .open(file)
            .then(buffer)
            .catch(() => Buffer.alloc(0)),
        ),
      );
    },
    has(path) {
      const start = inNewest(path);
      return all.some((one) => one.path.startsWith(start));
    },
    filesIn(folder) {
      const start = inNewest(posix.join(folder, '/'));
      return all.flatMap(({ type, path }) =>
        type === 'file' && path.startsWith(start) ? path.slice(start.length) : [],
      );
    },
  };
}

const [LARGEST_NAMESAKE, MOST_NAMESAKES] = [2 ** 20, 8];

/** Returns the paths in the backup of its compose files, and of what they name. */
const ownFilesOf = ({ backedUp }: StackFacts): string[] =>
  backedUp?.files.map(({ path }) => posix.join(backedUp.path, posix.relative(backedUp.folder, path))) ?? [];

interface Parts {
  readonly parts: ReturnType<NonNullable<Sources['parts']>>;
  readonly hasMore: boolean;
}

function listParts(listed: Files): Parts {
  const own = [...listed.values()].map(({ file }) => file).filter(({ type }) => type === 'file');
  const all = [...sizeFolders(own).values(), ...own];
  const parts = outermost(all).map((one) => ({
    ...toCandidate(one),
    isFolder: one.files !== undefined,
  }));
  return { parts, hasMore: all.length > MOST_PATHS };
}

/** Others may put their archives there, too: those with another name are none of this stack. */
function onlyOwn(source: StoreSource, points: readonly RecoveryPoint[]): { archives?: string } {
  const [series = '', other] = new Set(points.map((point) => point.series));
  if (!('archives' in source) || other !== undefined || !series.includes('*')) return {};
  const { archives } = source;
  // The job may begin to encrypt them: what follows the name stays open.
  const names = series.endsWith('*') ? series : `${series}.*`;
  return namesFiles(archives) ? {} : { archives: `${archives.replace(/\/$/, '')}/${names}` };
}
