// Pairs production's database servers and SQLite files with what the drill has restored.
import { isKnownSidecar } from '../../../project/compose/roles.ts';
import { DUMPS } from '../../../databases/all.ts';
import { isCountable, namedDatabaseOf } from '../../../databases/recognise.ts';
import type { Manifest, ServerRecord } from './manifest/format.ts';
import { oneNamed } from '../../../project/compose/by-name.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { databaseOfDump } from '../../locate/search/stored-dumps.ts';
import type { DatabasePair, RestoredDatabases } from './database-pair.ts';
import { pairServer } from './pair-server.ts';
import { pairSqlite } from './pair-sqlite.ts';
import { matchProjects } from './projects.ts';
import { coversData, findSources } from './server-sources.ts';

export type { DatabasePair };

/** Skips other projects, and what the drill leaves out or declares empty. */
export async function pairDatabases(
  manifests: readonly Manifest[],
  restored: RestoredDatabases,
): Promise<DatabasePair[]> {
  const projects = matchProjects(manifests, restored.asked.stacks);
  const byService = Map.groupBy(
    manifests.flatMap(({ servers }) => servers),
    ({ project, service }) => `${project}/${service}`,
  );
  const servers = [...byService.values()].map(async (records) => {
    // A service that has moved leaves a stopped container on its previous node.
    const record = (records.find(({ databases }) => databases.length > 0) ?? records[0]) as ServerRecord;
    const stack = projects.get(record.project);
    return stack ? pairService(record, stack, restored) : [];
  });
  return (await Promise.all([...servers, pairSqlite(manifests, restored)])).flat();
}

async function pairService(
  record: ServerRecord,
  stack: StackFacts,
  restored: RestoredDatabases,
): Promise<DatabasePair[]> {
  const { asked, drill, targets, gaps, replaced } = restored;
  const service = oneNamed(stack.services, record.service);
  const { name, fullName } = service ?? { name: record.service, fullName: `${stack.name}_${record.service}` };
  if (asked.leftOut.has(fullName) || isKnownSidecar(service)) return [];
  // A stopped job with a server's image, or a store that no client can count.
  if (record.databases.length === 0 && !(service && isCountable(service))) return [];
  const empty = targets.filter(({ kind }) => kind === 'empty');
  const isEmpty = (suffix: string): boolean =>
    empty.some((one) => one.name === name + suffix || one.name === fullName + suffix);
  const isDisposable =
    isEmpty('') || (service !== undefined && empty.some((one) => coversData(one, service, stack)));
  if (isDisposable && restored.runbook) return [];
  const sources = service ? await findSources(restored, service, stack) : [];
  // `restore --only` and TypeScript drills restore a selection.
  if (sources.length === 0 && (isDisposable || gaps || replaced)) return [];
  const databases = record.databases.map((one) => one.name || name);
  const unused = Object.keys(drill.unused ?? {}).map((pattern) => databaseOfDump(pattern, databases));
  const isPartial =
    gaps !== undefined && sources.length < countDumps(drill.restore[name] ?? drill.restore[fullName]);
  return pairServer(record, {
    name: nameOf({ name, fullName }, asked.stacks),
    sources,
    configured: service && namedDatabaseOf(service),
    isExcluded: (database) => isPartial || isEmpty(`/${database}`) || unused.includes(database || name),
  });
}

/** An entry has one pattern, or one per database. */
function countDumps(entry: object = {}): number {
  const patterns: unknown = Object.entries(entry).find(([field]) => field in DUMPS)?.[1];
  return patterns instanceof Object ? Object.keys(patterns).length : 1;
}
