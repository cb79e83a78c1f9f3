// Tells by image, variables and command which database a service is, and where it keeps its data.
import { shortNameOf } from '../lab/named/name.ts';
import {
  DATA_STORES,
  type DatabaseKind,
  DATABASES,
  type DumpField,
  EMBEDDED_DATABASES,
  programsOfAll,
  SQL_SERVERS,
  type SqlKind,
} from './all.ts';
import type { DataStore } from './data-store.ts';
import type { Database, EmbeddedDatabase } from './database.ts';
import type { Described, Variables } from './described.ts';
import type { SqlServer } from './sql-server.ts';
import { guarded } from './guarded-server.ts';

/** Returns what is known of a database that a service is told to be, or that an entry of `restore` names. */
export const databaseOfKind = (kind: string | undefined): Database | undefined =>
  kind === undefined ? undefined : DATABASES.find((one) => one.kind === kind);

const findKind = (matches: (database: Database) => boolean): DatabaseKind | undefined =>
  DATABASES.find((one) => one.kind !== undefined && matches(one))?.kind as DatabaseKind | undefined;

const isOfImage = ({ images, imagesIn }: Database, image: string): boolean =>
  images.test(shortNameOf(image)) && imagesIn?.test(image) !== false;

export const kindOfImage = (image: string): DatabaseKind | undefined =>
  findKind((one) => isOfImage(one, image));

/** Returns the data store that the service is, by its image or by what else has told its kind. */
export const dataStoreOf = ({ image, database }: Told): DataStore | undefined =>
  DATA_STORES.find((one) => isOfImage(one, image) || (database !== undefined && one.kind === database));

/** Returns what is known of the service, whichever kind of database it is. */
export const databaseOf = (service: Told): Database | undefined =>
  databaseOfKind(service.database) ?? dataStoreOf(service);

/** Whether a drill can count what the service has. */
export const isCountable = (service: Told): boolean =>
  runsSql(service) || databaseOf(service)?.count !== undefined;

type Told = Pick<Described, 'image'> & { readonly database: DatabaseKind | undefined };

/** Applications that read the variables of a database have another one with its address. */
const ADDRESS = /(?:^|_)(?:HOST|HOSTNAME|SERVER|ADDR|ADDRESS|URL|URI|DSN|CONNECTION)$/i;
const SERVER_ADDRESS = /_ROOT_HOST$/;

/** `mysqld --datadir=/srv/db`, `postgres -D /srv/db`. */
const DATA_OPTION = /(?:--(?:datadir|dbpath|dir)[= ]|\s-D ?)(?<path>\/\S*)/;

/** Whether a database has its own files at this path, or below it. */
export function isDataDirectory(
  {
    database: kind,
    environment,
    run,
    image = '',
  }: Omit<Described, 'image'> & { readonly image?: string; readonly database: DatabaseKind | undefined },
  path: string,
): boolean {
  const database = databaseOfKind(kind);
  if (!database) return false;
  const below = path.replace(/\/*$/, '/');
  const named = [
    database.variables?.data && environment[database.variables.data],
    DATA_OPTION.exec(` ${run}`)?.groups?.['path'],
  ];
  // The images of LinuxServer.io have all data in one folder.
  if (image.includes('linuxserver/')) named.push('/config');
  return named.some((own) => own !== undefined && `${own}/`.startsWith(below)) || database.data.test(path);
}

/** @param others the kinds that the stack's images already name: an application of the same stack uses one of these */
export function kindOfService(
  {
    name: service,
    image,
    environment,
    mounts,
    run,
  }: Described & { readonly name: string; readonly mounts: readonly { readonly target: string }[] },
  others: readonly DatabaseKind[],
): DatabaseKind | undefined {
  const ofImage = kindOfImage(image);
  if (ofImage !== undefined) return startsServer(run) ? ofImage : undefined;
  const names = Object.keys(environment);
  const has = (pattern: RegExp | undefined): boolean =>
    pattern !== undefined && names.some((name) => pattern.test(name));
  const isClient = names.some((name) => ADDRESS.test(name) && !SERVER_ADDRESS.test(name));
  const isThere = (kind: string | undefined): boolean =>
    others.some((other) => other === kind || databaseOfKind(other)?.variables?.alsoOf === kind);
  return (
    // An application may share the env file of its server.
    findKind(({ variables }) => !(isClient && others.length > 0) && has(variables?.own)) ??
    findKind(
      ({ data, isToldByData }) => isToldByData === true && mounts.some(({ target }) => data.test(target)),
    ) ??
    findKind(({ kind, variables }) => !isClient && !isThere(kind) && has(variables?.shared)) ??
    // The image alone may be that of an application for this database: `umami:postgresql-latest`.
    findKind(
      ({ images }) => !isClient && images.test(service) && image.includes(service) && startsServer(run),
    )
  );
}

/** Options alone are those of the server that the image starts. */
const SERVERS = new RegExp(String.raw`^\s*-|\bdocker-entrypoint\b|${programsOfAll('servers')}`);
/** Jobs use the images of databases for their clients: `until pg_isready -h db; do sleep 1; done; psql -h db …`. */
const CLIENTS = new RegExp(String.raw`\b(?:${programsOfAll('clients')})(?:\s+\S|\s*$)`);
/** What keeps a container for somebody who runs a client in it: a shell, or `sleep infinity` as its last command or with `exec`. */
const IDLES =
  /^\s*(?:\/\S*\/)?(?:ba)?sh\s*$|\bexec\s+sleep\b|\b(?:sleep|tail\s+-[fF])\s+[\w./]+(?:\s*;\s*done)?\s*$/;
const startsServer = (run: string): boolean => SERVERS.test(run) || !(CLIENTS.test(run) || IDLES.test(run));

/** Whether it answers SQL, and loads a dump while it runs. */
export const runsSql = <T extends { readonly database: string | undefined }>(
  one: T,
): one is T & { readonly database: SqlKind } => databaseOfKind(one.database)?.sql !== undefined;

export const sqlServerOf = (kind: SqlKind): SqlServer => guarded(databaseOfKind(kind)?.sql as SqlServer);

/** MariaDB and MySQL load each other's dumps, Valkey those of Redis. */
export const familyOf = (kind: string): string => databaseOfKind(kind)?.dumps?.family ?? kind;

/** Returns the database that the variables of a service name. One that does not show which server it is may have the variables of any. */
export function namedDatabaseOf({ database, environment }: ToldByVariables): string | undefined {
  const own = databaseOfKind(database)?.sql;
  const variables = (own ? [own] : SQL_SERVERS).flatMap(({ databaseVariables }) => databaseVariables);
  return variables.map((name) => environment[name]).find((value) => value !== undefined);
}

/** Returns the database that the image of the service creates, as far as the compose file tells. */
export const ownDatabaseOf = (service: ToldByVariables): string | undefined =>
  namedDatabaseOf(service) ?? databaseOfKind(service.database)?.sql?.defaultDatabase?.(service.environment);

type ToldByVariables = Pick<Described, 'environment'> & Pick<Told, 'database'>;

/** Returns the database without a server that a file may be, by its name. */
export const embeddedDatabaseAt = (path: string): EmbeddedDatabase | undefined =>
  EMBEDDED_DATABASES.find((one) => one.isCalled(path));

/** Whether the dumps that this field names are of a database without a server. */
export const isWithoutServer = (field: DumpField): boolean =>
  EMBEDDED_DATABASES.some(({ kind }) => kind === field);

/** Returns the variables that the lab sets so that the service's server starts on its kernel, and their sentence for the report. */
export function kernelSettingsOf(
  service: Described & Told,
): { variables: Variables; difference: string } | undefined {
  const { name, kernels } = databaseOfKind(service.database) ?? {};
  const variables = kernels?.variables(service);
  return (
    variables && {
      variables,
      difference: `runs with another ${Object.keys(variables).join(', ')}, without which ${name} refuses some kernels`,
    }
  );
}
