// A MariaDB or MySQL server in the container of a service, and the client programs of its own image.
import type { Readable } from 'node:stream';
import { DrillError, finding } from '../../support/errors.ts';
import { type ConnectOptions, findServerProcess } from '../../lab/containers/server-process.ts';
import {
  execInTask,
  findTask,
  type ServiceRef,
  type ServiceTask,
  type TaskExecOptions,
} from '../../lab/containers/task.ts';
import type { SqlClient } from '../sql-server.ts';
import { withoutRows } from './client-error.ts';
import { readLogins } from './logins.ts';

/** The service of a MariaDB or MySQL server, and how to connect to it. */
export interface MariadbService extends ServiceRef {
  /** Default: root, or the application's user if root is not let in. */
  readonly user?: string;
  /** Default: the one that the image created, from `MARIADB_DATABASE` or `MYSQL_DATABASE`. */
  readonly database?: string;
  /** The file in the container with the password of `user`. Default: what the container's environment gave the image. */
  readonly passwordFile?: string;
}

export interface MariadbServer extends ConnectOptions {
  readonly task: ServiceTask;
  readonly user: string;
  /** Stays in memory. */
  readonly password: string;
  /** The database that the image created, or that the service names. */
  readonly database: string | undefined;
  /** The user that the server runs as, in numbers: `999:999`. */
  readonly owner: string;
  readonly socket: string;
  /** Newer images of MariaDB have no `mysql`, and those of MySQL no `mariadb`. */
  readonly client: 'mariadb' | 'mysql';
  /** E.g. `11.8.3-MariaDB-ubu2404`. */
  readonly version: string;
}

export const isMariadb = ({ version }: Pick<MariadbServer, 'version'>): boolean => /mariadb/i.test(version);

/** Finds the server and logs in. @throws DrillError `not-running`, `no-server`, `no-access` */
export async function findServer(
  service: MariadbService,
  options: ConnectOptions = {},
): Promise<MariadbServer> {
  const task = await findTask(service);
  const { owner } = await findServerProcess(task, 'MariaDB or MySQL', ['mariadbd', 'mysqld']);
  const script = 'command -v mariadb || command -v mysql; cat /proc/net/unix';
  const { output } = await execInTask(task, ['sh', '-c', script], { code: 'no-server' });
  const { logins, database } = await readLogins(task, service);
  const place = {
    ...options,
    task,
    owner,
    database: service.database ?? database,
    client: /^\S*mariadb\n/.test(output) ? 'mariadb' : 'mysql',
    socket: findSocket(output) ?? '/var/run/mysqld/mysqld.sock',
  } as const;
  let first: DrillError | undefined;
  for (const login of logins) {
    const server = { ...place, ...login, version: '' };
    try {
      const [version = ''] = await query(server, 'SELECT version()');
      return { ...server, version };
    } catch (cause) {
      if (!(cause instanceof DrillError) || cause.code !== FAILED) throw cause;
      first ??= cause;
      if (!DENIED.test(cause.message)) break;
    }
  }
  throw finding(
    `service ${service.service}: the connection as database user ${logins[0]?.user} failed (${first?.output || first?.message})`,
    {
      code: 'no-access',
      node: task.node.name,
      hint: `In the drill's code, add the login of a database administrator to the options of the backup or restore call: \`{ swarm, service: '${service.service}', user: '<name>', passwordFile: '<path in the container>' }\`.`,
    },
  );
}

/** The server has refused the account, and may take another one. */
const DENIED = /ERROR (?:1045|1698) /;

/** Sockets that wait for connections, in `/proc/net/unix`: the first that is not of MySQL's X protocol. */
const findSocket = (table: string): string | undefined =>
  [...table.matchAll(/ 00010000 0001 01 +\d+ (\/.*)$/gm)]
    .map(([, path]) => path)
    .find((path) => !path?.includes('mysqlx'));

export const FAILED = 'mariadb-failed';

/** Returns how a client program is started next to the server, without settings of the image. */
export const clientCommand = (
  { owner, socket, user, password, connectTimeout }: MariadbServer,
  [program, ...args]: readonly [string, ...string[]],
) => ({
  // MYSQL_HOST of an env file that the server shares with its application would send the client there.
  argv: [
    program,
    '--no-defaults',
    '--host=localhost',
    '--protocol=socket',
    `--socket=${socket}`,
    `--user=${user}`,
    ...(connectTimeout === undefined ? [] : [`--connect-timeout=${connectTimeout}`]),
    ...args,
  ],
  user: owner,
  env: ['LC_ALL=C', `MYSQL_PWD=${password}`],
});

/** Runs a client program next to the server. @throws DrillError `mariadb-failed` without anything of a row; otherwise as `execInTask` does */
export async function runClient<T = string>(
  server: MariadbServer,
  program: readonly [string, ...string[]],
  options: Partial<Pick<TaskExecOptions<T>, 'read' | 'input'>> = {},
): Promise<T> {
  const { argv, ...access } = clientCommand(server, program);
  try {
    return (await execInTask(server.task, argv, { code: FAILED, ownFailure: DENIED, ...options, ...access }))
      .output;
  } catch (cause) {
    throw cause instanceof DrillError && cause.command === argv.join(' ') ? withoutRows(cause) : cause;
  }
}

/** Of a client that loads a dump. Otherwise its character set is that of a terminal, and it takes no row of more than 16 MiB. */
export const LOAD_OPTIONS = ['--default-character-set=utf8mb4', '--max-allowed-packet=1G'];
/** The same for this program's own scripts: every byte is taken as it is, and the client's commands are off, except DELIMITER. */
export const SCRIPT_OPTIONS = ['--binary-mode', ...LOAD_OPTIONS];

/**
 * Runs SQL and returns its rows: columns are separated by tabs, and `\t`, `\n`, `\\` stand for themselves in values.
 * @param more options of the client
 */
export async function query(
  server: MariadbServer,
  sql: string,
  more: readonly string[] = [],
): Promise<string[]> {
  const options = ['--batch', '--skip-column-names', ...SCRIPT_OPTIONS, ...more];
  return (await runClient(server, [server.client, ...options], { input: sql })).split('\n').slice(0, -1);
}

export async function startClient(server: MariadbServer, database: string): Promise<SqlClient> {
  const options = ['--batch', '--skip-column-names', '--unbuffered', ...SCRIPT_OPTIONS];
  const { argv, ...access } = clientCommand(server, [server.client, ...options, `--database=${database}`]);
  const { node, id } = server.task;
  const running = await node.engine.containers.startProcess(id, argv, access);
  return { running, echo: (text) => `SELECT '${text}';` };
}

/** For statements about what may not exist: they return nothing, and the others go on. */
export const IF_IT_EXISTS = ['--force'];

/** Returns a function that runs SQL in the service's container, for checks of a database. Find the server anew when its task is another. */
export async function mariadbQuery(service: MariadbService): Promise<(sql: string) => Promise<string[]>> {
  const server = await findServer(service);
  return (sql) => query(server, sql);
}

/** Runs the dump program of the server's image. It must not write where a replica goes on: another server refuses that. */
export const runDump = <T = string>(
  server: MariadbServer,
  args: readonly string[],
  read?: (sql: Readable) => Promise<T>,
): Promise<T> => {
  const program = server.client === 'mariadb' ? 'mariadb-dump' : 'mysqldump';
  const own = isMariadb(server) ? [] : ['--set-gtid-purged=OFF'];
  // Not --hex-blob: a row would need twice its size, and a server that has it may not take it back.
  return runClient(server, [program, ...LOAD_OPTIONS, '--no-tablespaces', ...own, ...args], read && { read });
};
