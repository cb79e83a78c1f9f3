// A Postgres server in the container of a service: found by its process, so that no port, user or password has to be the usual one.
import type { Seconds } from '../../support/clock.ts';
import { DrillError, finding } from '../../support/errors.ts';
import {
  type ConnectOptions,
  findServerProcess,
  readImageSettings,
  readLine,
} from '../../lab/containers/server-process.ts';
import {
  execInTask,
  findTask,
  type ServiceRef,
  type ServiceTask,
  type TaskExecOptions,
} from '../../lab/containers/task.ts';
import { knowNames, knowSecrets } from '../../support/redaction/names.ts';
import type { SqlClient } from '../sql-server.ts';

/** The service of a Postgres server, and how to connect to it. */
export interface PostgresService extends ServiceRef {
  /** The superuser that the image created. */
  readonly user: string;
  readonly database: string;
  /**
   * The file in the container with the password of `user`, if the server's socket asks for one.
   * Default: what the image's set-up used, `POSTGRES_PASSWORD` or `POSTGRES_PASSWORD_FILE`.
   */
  readonly passwordFile?: string;
  /** How long a dump or its restore may wait for a locked table, in seconds. Default 60. */
  readonly lockLimit?: Seconds;
}

/** Those of the official image, then those of Bitnami's. The account that they name there is no superuser, unless it is `postgres`. */
export const VARIABLES = {
  user: ['POSTGRES_USER', 'POSTGRESQL_USERNAME', 'POSTGRESQL_USER', 'POSTGRES_USERNAME'],
  password: ['POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD'],
  database: ['POSTGRES_DB', 'POSTGRESQL_DATABASE', 'POSTGRES_DATABASE'],
  superuserPassword: ['POSTGRESQL_POSTGRES_PASSWORD', 'POSTGRES_POSTGRES_PASSWORD'],
} as const;

export const HOW_TO_LET_IN =
  'Set the superuser credentials in the environment of the service: POSTGRES_USER and POSTGRES_PASSWORD, or POSTGRESQL_POSTGRES_PASSWORD for a Bitnami image.';

export interface PostgresServer {
  readonly task: ServiceTask;
  readonly service: PostgresService;
  /** The user that the server runs as, in numbers: `999:999`. */
  readonly owner: string;
  /** Environment of client programs: socket, port, superuser and, if the server asks for it, password. */
  readonly environment: readonly string[];
  /** A database for statements about the whole server. */
  readonly maintenance: string;
  /** E.g. `17.6 (Debian 17.6-1)`. */
  readonly version: string;
  /** Whether the account is no superuser. */
  readonly isLimited?: boolean;
}

/** Finds the server and connects to it. @throws DrillError `not-running`, `no-server`, `no-access` */
export async function findServer(
  service: PostgresService,
  options: ConnectOptions = {},
): Promise<PostgresServer> {
  const task = await findTask(service);
  return connectTo(task, service, options);
}

type Place = Pick<PostgresServer, 'owner' | 'environment'>;

/** By node and container, where its server has last answered. To look for it takes two programs there. */
const lastPlaces = new WeakMap<ServiceTask['node'], Map<string, Place>>();

/** The same, in a container that is known. */
export async function connectTo(
  task: ServiceTask,
  service: PostgresService,
  { connectTimeout }: ConnectOptions = {},
): Promise<PostgresServer> {
  // A refusal names it.
  knowNames([service.user]);
  const places = lastPlaces.get(task.node) ?? new Map<string, Place>();
  lastPlaces.set(task.node, places);
  const connect = async (place: Place): Promise<PostgresServer> => {
    const environment = [
      ...place.environment,
      `PGUSER=${service.user}`,
      ...(connectTimeout === undefined ? [] : [`PGCONNECT_TIMEOUT=${connectTimeout}`]),
    ];
    const server = await openMaintenance({
      ...place,
      task,
      service,
      environment,
      maintenance: 'postgres',
      version: '',
    });
    places.set(task.id, place);
    return server;
  };
  const last = places.get(task.id);
  return (last && (await connect(last).catch(() => undefined))) ?? connect(await findPlace(task));
}

async function findPlace(task: ServiceTask): Promise<Place> {
  const { pid, owner } = await findServerProcess(task, 'Postgres', ['postgres', 'postmaster']);
  const pidFile = await execInTask(
    task,
    ['sh', '-c', 'cat "/proc/$0/cwd/postmaster.pid" 2>/dev/null; true', pid],
    {
      user: owner,
      code: 'no-server',
    },
  );
  // Names and texts are read and written as UTF-8, in which not every database is.
  return { owner, environment: ['LC_ALL=C', 'PGCLIENTENCODING=UTF8', ...addressIn(pidFile.output)] };
}

/** Lines of `postmaster.pid`: process, data directory, start, port, socket directory, address. */
function addressIn(pidFile: string): string[] {
  const [, , , port = '', socket = '', address = ''] = pidFile.split('\n').map((line) => line.trim());
  const host = socket || (address === '*' ? '127.0.0.1' : address);
  return [...(port ? [`PGPORT=${port}`] : []), ...(host ? [`PGHOST=${host}`] : [])];
}

const NEEDS_PASSWORD = /no password supplied/;
const NO_DATABASE = /database "postgres" does not exist/;
/** Refusals of a server that runs. One that starts or ends has other reasons: "the database system is …", "terminating connection …". */
const REFUSED = /no password supplied|FATAL: +(?!the database system is |terminating )/;

/** Connects once: with the password of the image's set-up if the server asks for one, and to `template1` if `postgres` was dropped. */
async function openMaintenance(server: PostgresServer): Promise<PostgresServer> {
  const argv = [...psql(server.maintenance), '-c', 'SHOW server_version', '-c', 'SHOW is_superuser'];
  const answer = await runClient(server, argv, { ownFailure: REFUSED }).catch(failureOf);
  if (!(answer instanceof DrillError)) {
    const [version = '', isSuperuser] = answer.output.trim().split('\n');
    return { ...server, version, isLimited: isSuperuser === 'off' };
  }
  if (NO_DATABASE.test(answer.output ?? '') && server.maintenance === 'postgres')
    return openMaintenance({ ...server, maintenance: 'template1' });
  const hasPassword = server.environment.some((setting) => setting.startsWith('PGPASSWORD='));
  if (NEEDS_PASSWORD.test(answer.output ?? '') && !hasPassword) {
    const password = await readPassword(server);
    knowSecrets([password]);
    if (password !== '')
      return openMaintenance({ ...server, environment: [...server.environment, `PGPASSWORD=${password}`] });
  }
  const { task, service } = server;
  // With the whole message of the cause in it, `reasonOf` does not add that a second time.
  throw finding(`service ${service.service}: can't connect as ${service.user} (${answer.message})`, {
    code: 'no-access',
    node: task.node.name,
    output: answer.output ?? '',
    hint: `In the drill's code, add the login of a superuser to the options of the backup or restore call: \`{ swarm, service: '${service.service}', user: '<name>', passwordFile: '<path in the container>' }\`.`,
    cause: answer,
  });
}

/** Returns what the image's set-up took as the superuser's password. It stays in memory. */
export const readPassword = async ({ task, service }: PostgresServer): Promise<string> =>
  service.passwordFile === undefined
    ? (await readImageSettings(task))(
        ...(service.user === 'postgres' ? VARIABLES.superuserPassword : []),
        ...VARIABLES.password,
      )
    : readLine(task, service.passwordFile);

export interface ClientOptions<T> extends Partial<Omit<TaskExecOptions<T>, 'user' | 'env'>> {
  /** Settings of the session. */
  readonly settings?: Readonly<Record<string, string | number>>;
}

/** Runs a client program of Postgres next to the server. @throws DrillError `postgres-failed`; otherwise as `execInTask` does */
export const runClient = <T = string>(
  { task, owner, environment, isLimited }: PostgresServer,
  argv: readonly string[],
  { settings, ...options }: ClientOptions<T> = {},
) => {
  const set = Object.entries(settings ?? {})
    .filter(([name]) => !(isLimited && OF_SUPERUSERS.test(name)))
    .map(([name, value]) => `-c ${name}=${value}`);
  const env = [...environment, ...(settings ? [`PGOPTIONS=${set.join(' ')}`] : [])];
  return execInTask(task, argv, { code: FAILED, ...options, user: owner, env });
};

const FAILED = 'postgres-failed';

/** A server refuses the connection of any other account that sets one of these. */
const OF_SUPERUSERS = /^(?:lc_messages|log_\w+)$/;

/** Returns an error that the client program itself reported. @throws any other */
export function failureOf(error: unknown): DrillError {
  if (error instanceof DrillError && error.code === FAILED) return error;
  throw error;
}

/** Returns the argument of `--dbname` for a database of any name: client programs read one with `=` as connection options. */
export const connectionTo = (database: string): string =>
  `dbname='${database.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;

/** Returns the command that runs SQL from its standard input, to the first error. */
export const psql = (database: string): string[] => [
  ...['psql', '-XAtqw', '-v', 'ON_ERROR_STOP=1'],
  ...['-d', connectionTo(database)],
];

export async function startClient(
  { task, owner, environment }: PostgresServer,
  database: string,
): Promise<SqlClient> {
  // No notices that a table exists.
  const env = [...environment, 'PGOPTIONS=-c client_min_messages=warning'];
  const running = await task.node.engine.containers.startProcess(task.id, psql(database), {
    user: owner,
    env,
  });
  return { running, echo: (text) => `\\echo ${text}` };
}

/**
 * Selects one row: SQL expressions by the name that each column gets.
 * @param options `database`: default one that every server has
 * @throws DrillError `postgres-failed` with the server's message
 */
export async function selectRow<Column extends string>(
  server: PostgresServer,
  columns: Readonly<Record<Column, string>>,
  { from, database = server.maintenance }: { readonly from?: string; readonly database?: string } = {},
): Promise<Readonly<Record<Column, string>>> {
  const names = Object.keys(columns) as Column[];
  const sql = `SELECT ${Object.values(columns).join(', ')}${from === undefined ? '' : ` FROM ${from}`}`;
  const { output } = await runClient(server, [...psql(database), '-F', '\t', '-c', sql]);
  // NULL is an empty column, also at the beginning and the end.
  const values = output.replace(/\n$/, '').split('\t');
  return Object.fromEntries(names.map((name, index) => [name, values[index]])) as Record<Column, string>;
}

/**
 * Returns the service with the superuser and the database that its image created.
 * @param database another one of that server
 * @throws DrillError `not-running`, `no-access`
 */
export async function withImageAccount(service: ServiceRef, database?: string): Promise<PostgresService> {
  const setting = await readImageSettings(await findTask(service));
  const named = (await setting(...VARIABLES.user)) || 'postgres';
  const usual = (await setting('BITNAMI_APP_NAME')) === '' ? named : 'postgres';
  return {
    ...service,
    user: (await setting(...VARIABLES.superuserPassword)) === '' ? named : 'postgres',
    database: database ?? ((await setting(...VARIABLES.database)) || usual),
  };
}
