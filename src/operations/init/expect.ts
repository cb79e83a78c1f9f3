// Proposes expectations: rows, pages and files that only the backup has, and ports that answer.
import { posix } from 'node:path';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import {
  addressOf,
  mostTelling,
  proposeQuestion,
  proposeCount,
} from '../../pipeline/verify/expect/proposal.ts';
import { matchProjects } from '../../pipeline/verify/production/projects.ts';
import { fullPath, usersOf } from '../../project/mounts/lookup.ts';
import { primariesOf } from '../../pipeline/locate/search/dump-jobs.ts';
import type { FoundDump, Sources } from '../../pipeline/locate/search/sources.ts';
import { DAY_MS, quietDaysOf, type TimeColumn } from '../../pipeline/locate/search/newest-row.ts';
import { isCountable, runsSql } from '../../databases/recognise.ts';
import { isForTool } from '../../project/drill-file/load-target.ts';
import type { RestoreEntry } from '../../project/drill-file/definition.ts';
import type { Entry } from './drill-text.ts';
import { comesAndGoes } from '../../pipeline/locate/search/comes-and-goes.ts';
import type { CountedTable } from '../../pipeline/locate/search/read-dump.ts';
import type { Choices } from './choices.ts';
import { filesOfRows, findMissedFiles, findMissedTable } from './missed.ts';
import { dumpOf } from './restore-entries.ts';
import { findKept } from '../../project/mounts/kept.ts';

export function proposeExpectations(
  stack: StackFacts,
  restored: readonly Entry[],
  sources: Sources,
  choices: Choices,
): Entry[] {
  // The manifest tells a deletion from a loss, and a fixed minimum can't.
  const hasManifest = matchProjects([{ services: sources.recorded ?? [] }], [stack]).size > 0;
  const floorOf = (count: number): number => (hasManifest ? 1 : minimumOf(count));
  const byTool = stack.services.flatMap((service) => {
    const entry = restored.find(({ name }) => name === service.name || name === service.fullName);
    return entry && isForTool(entry.value as RestoreEntry) && isCountable(service)
      ? [{ service, entry }]
      : [];
  });
  const counts = byTool.map(({ service, entry: { number } }) =>
    proposeCount(service, number === undefined && !hasManifest ? undefined : floorOf(number ?? 0)),
  );
  // Keys expire: nobody knows how many there have to be.
  const keys = stack.services
    .filter(({ name, database }) =>
      restored.some((one) => one.name === name && `${database}` in (one.value as object)),
    )
    .filter((service) => !runsSql(service))
    .map((service) => proposeCount(service, 1));
  const servers = primariesOf(stack).filter(
    (server) => isLoaded(server, restored, stack) && !byTool.some(({ service }) => service === server),
  );
  const isOneOfSeveral = primariesOf(stack).length > 1;
  const folders = restored.flatMap(({ name = '', value }) => {
    const { files: folder } = value as { readonly files?: string };
    return folder === undefined || serverAt(name, stack) || comesAndGoes(posix.basename(name))
      ? []
      : { name, paths: sources.filesIn?.(folder) ?? [] };
  });
  const filesOf = filesOfRows(folders.flatMap(({ paths }) => paths));
  const dumps = servers.map((server) => ({ server, isOneOfSeveral, dump: dumpOf(server, sources, choices) }));
  const rows = dumps.map((one) =>
    askForRows(one, findMissedTable(one.dump?.tables ?? [], filesOf), { choices, floorOf }),
  );
  const named = new Set(dumps.flatMap(({ dump }) => dump?.tables ?? []).flatMap(filesOf));
  const files = (hasManifest ? [] : folders).flatMap(({ name, paths }): Entry[] => {
    const found = findMissedFiles(paths, named);
    return found
      ? [{ value: { files: `${name}/${found.pattern}`, 'at-least': minimumOf(found.count) } }]
      : [];
  });
  const ports = new Map(stack.services.flatMap(portOf));
  const asked = rows.length + counts.length + keys.length === 0 ? askForFiles(stack, restored) : [];
  const ages = dumps.flatMap((one) => askForAge(one, choices));
  return [...rows, ...ages, ...counts, ...keys, ...asked, ...ports.values(), ...files];
}

interface Loaded {
  readonly server: ServiceFacts;
  readonly dump: FoundDump | undefined;
  readonly isOneOfSeveral: boolean;
}

/** Returns the fields that say where a statement is asked, as far as they are needed. */
const whereToAsk = ({ server, isOneOfSeveral }: Loaded, database: string | undefined): object => ({
  ...(isOneOfSeveral && { in: server.name }),
  ...(database !== undefined && !Object.values(server.environment).includes(database) && { database }),
});

function askForRows(
  loaded: Loaded,
  missed: CountedTable | undefined,
  { choices, floorOf }: { readonly choices: Choices; readonly floorOf: (count: number) => number },
): Entry {
  const { tables = [] } = loaded.dump ?? {};
  const { value, todo } = choices.choose(
    {
      about: `expect.sql in ${loaded.server.name}`,
      what: 'a table with important data',
      placeholder: 'TODO-table',
    },
    {
      fitting: (missed ? [missed] : tables.filter(({ name }) => !comesAndGoes(name))).map(({ name }) => ({
        value: name,
      })),
      others: tables.map(({ name }) => ({ value: name })),
    },
  );
  const { database, rows = 0 } = missed ?? tables.find(({ name }) => name === value) ?? {};
  return {
    value: {
      sql: `select count(*) from ${value}`,
      ...whereToAsk(loaded, database),
      'at-least': floorOf(rows),
    },
    todo,
  };
}

/** The date of a dump says nothing about its rows: it may be of a replica that has stopped. */
function askForAge(loaded: Loaded, choices: Choices): Entry[] {
  const { times = [] } = loaded.dump ?? {};
  const [first] = times;
  if (!first) return [];
  const queryOf = ({ table, column }: TimeColumn): string => `select max(${column}) from ${table}`;
  const entry = (sql: string, days: number) => ({
    value: { sql, ...whereToAsk(loaded, first.database), 'not-older-than': `${days}d` },
  });
  const { written } = first;
  if (written) {
    const [days, age] = [quietDaysOf(written), Math.floor(Date.now() / DAY_MS) - written.lastDay];
    const todo = `its newest row is ${age} days old: is this a dump from a stopped replica? If nobody has written since, remove this line`;
    return [{ ...entry(queryOf(first), days), ...(age > days && { todo }) }];
  }
  // The rows of an archive are packed, and the name of a column does not show whether anybody writes to it.
  const { value, todo } = choices.choose(
    {
      about: `expect.not-older-than in ${loaded.server.name}`,
      what: 'the newest time in a table that gets rows every week, to notice a dump of a stopped replica',
      placeholder: 'TODO-query',
    },
    { fitting: [], others: times.map((one) => ({ value: queryOf(one) })) },
  );
  return [{ ...entry(value, 8), todo }];
}

/** Files are where the restore puts them, and a port answers without any data: only a service shows that it can use what came back. */
function askForFiles(stack: StackFacts, restored: readonly Entry[]): Entry[] {
  const places = restored.filter(({ value }) => !('empty' in (value as object)));
  const users = places.flatMap(({ name = '' }) => usersOf(fullPath(name, stack), [stack]));
  const services = stack.services.filter(
    ({ fullName, backsUp, schedules }) =>
      users.includes(fullName) && backsUp === undefined && schedules === undefined,
  );
  const service = mostTelling(services);
  return service ? [proposeQuestion(service)] : [];
}

/** Returns the server that has its own files in the place with this name. */
const serverAt = (name: string, stack: StackFacts): ServiceFacts | undefined =>
  findKept(stack).find((place) => place.name === fullPath(name, stack))?.server;

/** From a dump, or as a copy of its files. */
const isLoaded = (server: ServiceFacts, restored: readonly Entry[], stack: StackFacts): boolean =>
  restored.some(({ name = '', value }) =>
    'files' in (value as object)
      ? serverAt(name, stack) === server
      : name === server.name && !('empty' in (value as object)),
  );

/** A tenth, in round numbers: more than an application creates by itself, and less than deletions leave. Other checks find smaller losses. */
function minimumOf(count: number): number {
  const tenth = Math.floor(count / 10);
  const unit = 10 ** Math.max(0, String(tenth).length - 2);
  return Math.max(1, Math.floor(tenth / unit) * unit);
}

/** Which page answers with which status, no compose file says. */
function portOf(service: ServiceFacts): [string, Entry][] {
  const { database, backsUp, schedules, mode } = service;
  if ((database ?? backsUp ?? schedules) !== undefined || mode.endsWith('job')) return [];
  const tcp = addressOf(service);
  return tcp ? [[tcp, { value: { tcp } }]] : [];
}
