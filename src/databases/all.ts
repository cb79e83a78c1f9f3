// Every database that swarm-drill knows. A further one is a folder, and a line in this list.
import type { Alone } from './alone.ts';
import { COUCHDB } from './couchdb/couchdb.ts';
import type { DataStore } from './data-store.ts';
import type { Database, EmbeddedDatabase, Programs } from './database.ts';
import type { Dumps } from './dumps.ts';
import { ETCD } from './etcd/etcd.ts';
import { INFLUXDB } from './influxdb/influxdb.ts';
import { MARIADB, MYSQL } from './mariadb/mariadb.ts';
import { MINIO } from './minio/minio.ts';
import { MONGODB } from './mongodb/mongodb.ts';
import { OPENLDAP } from './openldap/openldap.ts';
import type { ByTool, CopiedFiles } from './physical-backup.ts';
import { hasLiveCopy } from './postgres/live-copy.ts';
import { POSTGRES } from './postgres/postgres.ts';
import { RABBITMQ } from './rabbitmq/rabbitmq.ts';
import type { SqlServer } from './sql-server.ts';
import { countCopy } from './sqlite/count-copy.ts';
import { SQLITE } from './sqlite/sqlite.ts';
import { UNTRIED } from './untried/untried.ts';
import { REDIS, VALKEY } from './valkey/valkey.ts';

/** Whoever reads variables or folders takes the first that fits. */
const ALL = [
  POSTGRES,
  MARIADB,
  MYSQL,
  SQLITE,
  VALKEY,
  REDIS,
  MONGODB,
  MINIO,
  RABBITMQ,
  COUCHDB,
  ETCD,
  OPENLDAP,
  INFLUXDB,
  ...UNTRIED,
] as const;

type With<Fields> = Extract<(typeof ALL)[number], { readonly kind: string } & Fields>;
/** What a service is told to be, whatever its image is called. */
export type DatabaseKind = With<{ readonly images: RegExp }>['kind'];
export type SqlKind = With<{ readonly sql: object }>['kind'];
/** The field of an entry of `restore` that names a dump. */
export type DumpField = With<{ readonly dumps: object }>['kind'];
export type DumpFields = With<{ readonly dumps: object }>['dumps']['fields'];
export type PhysicalFields = Extract<
  With<{ readonly physical: object }>['physical'][number],
  { readonly fields: object }
>['fields'];

const KNOWN: readonly (Database | EmbeddedDatabase)[] = ALL;

/** Those with a server. */
export const DATABASES: readonly Database[] = KNOWN.filter((one) => 'images' in one);
export const EMBEDDED_DATABASES: readonly EmbeddedDatabase[] = KNOWN.filter((one) => 'isFile' in one);
/** Counts an embedded database in a private copy. A failure becomes the result's `unknown`. */
export const countDatabaseFile = countCopy;
/** Those whose backups a tool of their own restores. */
export const DATA_STORES: readonly DataStore[] = DATABASES.filter(
  (one): one is DataStore => 'writtenBy' in one,
);
export const SQL_SERVERS: readonly SqlServer[] = [...new Set(DATABASES.flatMap(({ sql }) => sql ?? []))];

export type StandaloneDatabase = (Database | EmbeddedDatabase) & {
  readonly kind: string;
  readonly alone: Alone;
};
/** Those whose dump a drill can test without a compose file. */
export const STANDALONE: readonly StandaloneDatabase[] = KNOWN.filter(
  (one): one is StandaloneDatabase => one.alone !== undefined,
);

/** Stands in where a dump is too damaged to say which database wrote it. Its drill fails before it needs a server. */
export const OF_DAMAGED_DUMP: StandaloneDatabase = POSTGRES;

export const DUMPS = Object.fromEntries(
  KNOWN.flatMap(({ kind, dumps }) => (dumps ? [[kind, dumps]] : [])),
) as Readonly<Record<DumpField, Dumps>>;

/** Physical backups that a drill restores by itself, each with the kind of its database. */
export const PHYSICAL_TOOLS: readonly (ByTool & { readonly of: DatabaseKind })[] = DATABASES.flatMap(
  ({ kind, physical = [] }) =>
    physical.flatMap((one) => ('tool' in one ? { ...one, of: kind as DatabaseKind } : [])),
);

/** For each database whose files show it: whether a data directory among them was copied while its server ran. */
export const LIVE_COPY_TESTS: Readonly<Record<string, (files: CopiedFiles) => Promise<boolean>>> = {
  [POSTGRES.kind]: hasLiveCopy,
};

/** What a server that answers SQL is taken for if nothing shows which it is. */
export const USUAL_SQL: SqlKind = POSTGRES.kind;

/** Returns a pattern for these programs of all databases, to be put into a larger one. */
export const programsOfAll = (...roles: readonly (keyof Programs)[]): string =>
  [
    ...new Set(DATABASES.flatMap(({ programs }) => roles.flatMap((role) => programs?.[role]?.source ?? []))),
  ].join('|');
