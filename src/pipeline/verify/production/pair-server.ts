// Assigns each database of a production server to the entry that restored it.
import type { Production } from '../trends/production.ts';
import { DATABASES } from '../../../databases/all.ts';
import { nameOfDefinition } from '../../../databases/common/definition.ts';
import type { SqlServer } from '../../../databases/sql-server.ts';
import type { Database, ServerRecord, Table } from './manifest/format.ts';
import {
  type DatabasePair,
  emptyPair,
  toProduction,
  uncountedAfterRestore,
  uncountedInProduction,
} from './database-pair.ts';
import type { ServerSource } from './server-sources.ts';

interface RestoredServer {
  readonly name: string;
  readonly sources: readonly ServerSource[];
  /** The database that the compose file tells the image to create. */
  readonly configured: string | undefined;
  /** Whether the drill says that this database needs no restore. */
  readonly isExcluded: (database: string) => boolean;
}

/** Returns a pair per source. A database with rows is missing if no source has any of its tables. */
export function pairServer(
  record: ServerRecord,
  { name, sources, configured, isExcluded }: RestoredServer,
): DatabasePair[] {
  if (record.unknown !== undefined && record.databases.length === 0)
    return [uncountedInProduction(name, record.unknown)];
  const { sql, count } = DATABASES.find((one) => one.name === record.product) ?? {};
  // A drill's variables may give the image's database another name than in production.
  const connectedTo = ({ database = configured }: ServerSource): string | undefined =>
    database === configured && !record.databases.some((one) => one.name === database)
      ? record.defaultDatabase
      : database;
  const locate = (database: Database) => {
    if (!sql) return sources.map((source) => ({ source, prefix: undefined, tables: database.tables })).at(-1);
    const named = (source: ServerSource, prefix?: string) => ({
      source,
      prefix,
      tables: database.tables.map((table) => ({ ...table, name: sql.countedName(table.name, prefix) })),
    });
    return [
      ...sources.filter((source) => connectedTo(source) === database.name).map((source) => named(source)),
      ...sources.map((source) => named(source, database.name)),
    ].find(({ source, tables }) =>
      tables.some((table) => Object.hasOwn(source.counted.amounts.tables ?? {}, table.name)),
    );
  };
  const located = record.databases.map((database) => ({ database, found: locate(database) }));
  const absent = located.flatMap(({ database, found }) =>
    found || isExcluded(database.name) ? [] : database,
  );

  const [first = emptyPair(name), ...others] = sources.map((source): DatabasePair => {
    const { counted, uncounted, takenAt, isDump } = source;
    if (uncounted !== undefined) return uncountedAfterRestore(source.name, uncounted);
    const own = located.flatMap(({ database, found }) =>
      found?.source === source ? { ...found, name: database.name } : [],
    );
    const tables = own.flatMap((one) => one.tables).filter(({ isVolatile }) => isDump || !isVolatile);
    const production = {
      ...toProduction(tables, record.countedAt, takenAt, count?.kind),
      ...(sql && record.definitions && nameDefinitions(record.definitions, own, sql)),
      ...(counted.words && { words: counted.words }),
    };
    return {
      name: source.name,
      production,
      restored: counted,
      missingDatabases: [],
      ...(takenAt && { takenAt }),
    };
  });
  // A source that was not counted may contain any database.
  const missingDatabases = sources.some(({ uncounted }) => uncounted !== undefined)
    ? []
    : absent
        .filter(({ tables }) => tables.some(({ rows }) => rows !== 0))
        .map((one) => ({ name: one.name || name, tables: one.tables.length, rows: sumRows(one.tables) }));
  const unreadable = record.databases.flatMap((one) =>
    one.unknown === undefined || isExcluded(one.name)
      ? []
      : uncountedInProduction(`${name}/${one.name}`, one.unknown),
  );
  return [
    ...(sources.length + missingDatabases.length > 0 ? [{ ...first, missingDatabases }] : []),
    ...others,
    ...unreadable,
    // An account that is not root has counted all that the service can use.
    ...(record.unknown === undefined || record.unknown.includes('is not root')
      ? []
      : [uncountedInProduction(name, record.unknown)]),
  ];
}

/** Gives production's definitions the names that restored ones have. @param databases those that the source has restored */
function nameDefinitions(
  definitions: NonNullable<ServerRecord['definitions']>,
  databases: readonly { readonly name: string; readonly prefix: string | undefined }[],
  { countedName }: SqlServer,
): Pick<Production, 'definitions' | 'otherDefinitions'> {
  const prefixes = new Map(databases.map(({ name, prefix }) => [name, prefix]));
  const own: Record<string, string> = {};
  const others: Record<string, string> = {};
  for (const one of definitions) {
    const isOwn = prefixes.has(one.database);
    const prefix = isOwn ? prefixes.get(one.database) : one.database;
    (isOwn ? own : others)[nameOfDefinition(one, (name) => countedName(name, prefix))] = one.hash;
  }
  return { definitions: own, otherDefinitions: others };
}

const sumRows = (tables: readonly Table[]): number => tables.reduce((sum, { rows }) => sum + (rows ?? 0), 0);
