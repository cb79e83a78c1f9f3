// Looks into a store for `init`: what the newest backup has of each database and volume of a stack.
import { posix } from 'node:path';
import { EMBEDDED_DATABASES } from '../../../databases/all.ts';
import { openDump } from '../../../databases/common/dump-format.ts';
import { namesFiles } from '../../../store/archives/archives.ts';
import { machinesOf, nameOfMachine } from '../../../store/machines.ts';
import { datePoints, newestOfSeries } from '../../../store/match.ts';
import { openStore } from '../../../store/open.ts';
import type { StoreSource } from '../../../store/kinds.ts';
import type { RecoveryPoint, Store } from '../../../store/store.ts';
import { noBackupIn } from '../../../store/unreadable.ts';
import type { StackFacts } from '../../compose/facts.ts';
import { databaseOfKind, dataStoreOf } from '../../../databases/recognise.ts';
import { isWithin } from '../../places/project.ts';
import { groupBy, iterate } from '../../../support/backports/backports.ts';
import { pickBackup } from './pick-backup.ts';
import { type Files, findFolder, findPlace } from './folders.ts';
import { findInstead } from './instead.ts';
import { findOwnArchives, inOwnArchive, type ListedArchive } from './own-archives.ts';
import { search } from './search.ts';
import type { EmbeddedFile, Sources } from './sources.ts';
import { dumpFor } from './stored-dumps.ts';
import type { Stored } from './tars.ts';
import { findDumpsOfServer } from './dumps-of-server.ts';
import { hostPathOf, pathsInCompanions } from './archive.ts';
import { listUnused } from './left-over.ts';
import { readStarts } from './starts.ts';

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

/** Of several machines, the one counts that is named, or else the one that has most volumes of the stack. @throws as `listMachines` */
export async function listNight(store: Store, stack: StackFacts, named?: string) {
  const { points, last, machines } = await listMachines(store);
  const rankOf = ({ host, files }: (typeof machines)[number]): number =>
    named !== undefined && host === named
      ? Number.MAX_SAFE_INTEGER
      : stack.volumes.filter(({ fullName, name }) => findFolder(files, fullName, name)).length;
  const nothing = { host: undefined, files: new Map() as Files, lists: [] };
  const [{ host, files, lists } = nothing] = machines.toSorted((a, b) => rankOf(b) - rankOf(a));
  return { points, last, files, lists, host: machines.length > 1 ? host : undefined };
}

interface LookOptions {
  readonly open?: (source: StoreSource) => Promise<Store>;
  /** Says of a path in the backup whether it may be the stack's. Default: each may. */
  readonly isOwn?: (path: string) => boolean;
}

/** @param base directory that its relative paths start from @throws DrillError as `openStore` and `listNight` */
export async function lookInto(
  source: StoreSource,
  base: string,
  stack: StackFacts,
  { open = (one) => openStore(one, { base }), isOwn }: LookOptions = {},
): Promise<Sources> {
  const store = await open(source);
  const { points, last, files: ofAll, lists, host } = await listNight(store, stack, source.host);
  const listed = isOwn ? new Map(iterate(ofAll).filter(([path]) => isOwn(path))) : ofAll;
  const archives = findOwnArchives(source, lists).filter(({ name }) => isOwn?.(`/${name}`) ?? true);
  const instead = findInstead(store, listed);
  const { files, dumps, tars, guess } = await search(listed, archives, stack);
  const embedded = await findEmbedded([...listed.values()]);
  const starts = await readStarts(stack.services.some(dataStoreOf) ? files.values() : []);
  const ofRoles = dumps.flatMap(({ isRoles, pattern }) => (isRoles ? pattern : []));
  const roles =
    ofRoles.find((pattern) => pattern.includes(stack.name)) ?? (dumps.length > 2 ? undefined : ofRoles[0]);
  const inTars = [...tars.values()].flatMap((tar) => tar.files);
  const all = [...files.values(), ...inTars].map(({ file }) => file);
  // By pattern, the newest folder that it matches.
  const newest = new Map<string, string>();
  const inNewest = (path: string): string => {
    const [pattern = '', folder = ''] = iterate(newest).find(([one]) => path.startsWith(one)) ?? [];
    return folder + path.slice(pattern.length);
  };
  return {
    from: {
      ...source,
      ...onlyOwn(source, points),
      ...(host !== undefined && { host }),
    },
    missing:
      instead === undefined && 'archives' in source && lists.length > 1
        ? 'no archive is called like it, or has such a folder'
        : `${last.name} has ${instead ?? 'no folder of that name'}`,
    instead: instead && `${last.name} has ${instead}`,
    dumps: dumps.filter(({ isRoles }) => !isRoles).map(({ pattern }) => pattern),
    folderOf(place) {
      const found = tars.get(place.name) ?? findPlace(files, place, stack);
      if (found) newest.set(found.pattern, found.path);
      return found?.pattern;
    },
    dumpOf(server) {
      const first = dumpFor(server, stack, dumps);
      const dump = findDumpsOfServer(server, stack, dumps, first) ?? first;
      if (!dump || dump.hasRoles || !databaseOfKind(server.database)?.dumps?.hasRolesApart) return dump;
      const [own, other] = ofRoles.filter((path) => posix.dirname(path) === posix.dirname(dump.pattern));
      return { ...dump, roles: other === undefined && own !== undefined ? own : roles };
    },
    backupOf: (service, find) =>
      pickBackup(
        service,
        find,
        [...files.values()].map(({ file }) => ({ ...file, start: starts.get(file.path) })),
        stack,
      ),
    guess,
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
    has(path) {
      const start = inNewest(path);
      return all.some((one) => one.path.startsWith(start));
    },
    databaseIn(folder) {
      const start = inNewest(`${folder}/`);
      const [own, other] = embedded.filter(({ path }) => path.startsWith(start));
      return own && !other ? { kind: own.kind, path: own.path.slice(start.length) } : undefined;
    },
    filesIn(folder) {
      const start = inNewest(`${folder}/`);
      const own = all.filter(({ type, path }) => type === 'file' && path.startsWith(start));
      return countEndings(own.map(({ path }) => path));
    },
  };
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

/** Returns the files of databases without a server. Other programs call their files `.db`, too. */
async function findEmbedded(files: readonly Stored[]): Promise<EmbeddedFile[]> {
  const named = files.filter(({ file }) => file.bytes > 0 && /\.(?:sqlite3?|db3?)$/i.test(file.path));
  const looked = named.slice(0, 20).map(async ({ point, file }) => {
    const dump = await openDump(await point.open(file), file.path);
    dump.stream.destroy();
    return EMBEDDED_DATABASES.filter((one) => one.isFile(dump)).map(({ kind }) => ({
      kind,
      path: file.path,
    }));
  });
  return (await Promise.all(looked.map((one) => one.catch(() => [])))).flat();
}

/** Images bring such files, too: they don't show that the data is back. */
const OF_PROGRAMS = /^\.(?:php|js|mjs|css|html?|py|rb|so|json|ya?ml|xml|map|svg|md|txt|lock|log|tmp)$/i;

function countEndings(paths: readonly string[]): ReturnType<NonNullable<Sources['filesIn']>> {
  const [most] = [...groupBy(paths, (path) => posix.extname(path))]
    .filter(([ending]) => /^\.\w{2,5}$/.test(ending) && !OF_PROGRAMS.test(ending))
    .sort(([, a], [, b]) => b.length - a.length);
  return most && { pattern: `**/*${most[0]}`, count: most[1].length };
}
