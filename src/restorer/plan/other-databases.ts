// A server is set aside as a whole. Finds the databases on it that the backup does not restore, which would then be offline.
import { findNotInDump } from '../../databases/common/databases-of-dump.ts';
import { dataStoreOf, ownDatabaseOf, runsSql } from '../../databases/recognise.ts';
import { openStoredDump } from '../../pipeline/restore/load-dumps.ts';
import { readBeginning } from '../../pipeline/restore/load/hand-over.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { serviceOf } from '../../lab/swarm/service/containers.ts';
import { isAlive } from '../../pipeline/deploy/containers.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { isPhysical, isTyped, type LoadTarget } from '../../project/drill-file/load-target.ts';
import type { DumpTarget } from '../../project/drill-file/targets.ts';
import { count } from '../../support/count.ts';
import { type ExistingServer, listDatabases } from '../machine/list-databases.ts';
import type { RestoreRequest } from './request.ts';
import { unnamedVolumesOf } from './obstacles-containers.ts';
import { note, type Row, stop } from './row.ts';
import type { SeenMachine, Survey } from './survey.ts';

export interface OtherDatabases {
  readonly service: ServiceFacts;
  /** Undefined if the restore can't tell which databases the server or the backup has. */
  readonly names: readonly string[] | undefined;
}

type Backup = StoredTarget<DumpTarget | LoadTarget>;

/** A physical backup has the whole server. */
const mayHaveSome = (one: StoredTarget): one is Backup => {
  const { target } = one;
  if (target.kind === 'dump') return !target.file;
  if (target.kind !== 'load' || isPhysical(target)) return false;
  return runsSql(target.service) || dataStoreOf(target.service)?.databasesIn !== undefined;
};

export async function findOtherDatabases(
  request: RestoreRequest,
  { machines }: Survey,
): Promise<OtherDatabases[]> {
  if (!request.setsAside) return [];
  const byServer = Map.groupBy(request.found.stored.filter(mayHaveSome), ({ target }) => target.service);
  const all = [...byServer].flatMap(([service, backups]) =>
    machines
      .flatMap((seen) => findExisting(service, backups, seen) ?? [])
      .map(async (server) => {
        const databases = (await listDatabases(server))?.filter(
          (name) => !isDisposable(request, service, name),
        );
        return { service, names: databases && (await findNotRestored(databases, backups)) };
      }),
  );
  return (await Promise.all(all)).filter(({ names }) => names?.length !== 0);
}

const isDisposable = ({ targets }: RestoreRequest, service: ServiceFacts, database: string): boolean =>
  targets.some(
    ({ kind, name }) =>
      kind === 'empty' && [service.name, service.fullName].some((one) => name === `${one}/${database}`),
  );

/** Returns undefined if the machine has no such server, or only what an earlier attempt has left of it. */
function findExisting(
  service: ServiceFacts,
  backups: readonly Backup[],
  { machine, containers, foreign, places }: SeenMachine,
): ExistingServer | undefined {
  const own = containers.filter((one) => serviceOf(one) === service.fullName && foreign.includes(one.Id));
  const withData = places.filter(
    ({ has, isShare, isFile, entries }) =>
      has === 'data of the user' &&
      !isShare &&
      !isFile &&
      backups.some(({ target }) => entries.includes(target.name)),
  );
  const sources = [
    ...withData.map(({ source }) => source),
    ...own.flatMap((one) => Object.values(unnamedVolumesOf(one))),
  ];
  const running = own.find(isAlive)?.Id;
  return sources.length > 0 || running !== undefined ? { service, machine, running, sources } : undefined;
}

/** Returns undefined if it can't tell, as for a command of the user's. A dump is read only while a database is unaccounted for. */
async function findNotRestored(
  databases: readonly string[],
  backups: readonly Backup[],
): Promise<string[] | undefined> {
  const named = await Promise.all(backups.map(listNamed));
  let left = databases.filter((name) => !named.flat().includes(name));
  for (const { target, item } of backups) {
    if (left.length === 0) break;
    if (target.kind === 'load' && isTyped(target.by)) return undefined;
    if (target.kind === 'dump' && item.kind === 'file')
      left = await findNotInDump(left, (await openStoredDump(item)).stream);
  }
  // The one that is left may be the image's own, whose name the compose file does not show.
  return left.length === 1 && backups.some(loadsIntoUnnamed) ? undefined : left;
}

function loadsIntoUnnamed({ target }: Backup): boolean {
  const { environment } = target.service;
  const withFiles = Object.entries(environment).map(
    ([name, value]) => [name.replace(/_FILE$/, ''), value] as const,
  );
  const named = ownDatabaseOf({ ...target.service, environment: Object.fromEntries(withFiles) });
  return (
    target.kind === 'dump' && target.databaseName === undefined && named !== ownDatabaseOf(target.service)
  );
}

/** Returns the databases of a backup that are known without reading all of it. */
async function listNamed(one: Backup): Promise<string[]> {
  const { target, item } = one;
  if (target.kind === 'dump') return [target.databaseName ?? ownDatabaseOf(target.service) ?? []].flat();
  if (isTyped(target.by)) return [];
  const start = () => readBeginning({ ...one, target });
  return (
    (await dataStoreOf(target.service)?.databasesIn?.({
      path: item.path,
      entries: item.entries,
      into: target.into,
      start,
    })) ?? []
  );
}

export const describeDatabases = (names: readonly string[]): string =>
  `${count(names.length, 'database')} (${names.join(', ')})`;

export const judgeOtherDatabases = (
  { setsAsideOthers }: RestoreRequest,
  all: readonly OtherDatabases[],
): Row[] =>
  all.map(({ service, names }) => {
    if (!names)
      return note(
        service.name,
        'all of its data will be set aside, and the restore can’t tell whether the backup has all of its databases',
      );
    const detail = `also has ${describeDatabases(names)} that the backup does not restore. The whole server is set aside, so ${names.length === 1 ? 'that database' : 'those'} will be offline`;
    return setsAsideOthers
      ? note(service.name, detail)
      : stop(
          service.name,
          detail,
          'Dump what you need first, or add its backup to the drill file. To go on anyway, add --set-aside-other-databases.',
        );
  });
