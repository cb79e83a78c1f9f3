// A database server of this machine in namespaces of its own, as a service's container has them: what loads dumps finds it and its client
// programs there, so that no lab is needed. Server and programs are Debian's.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { chown, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ContainerProcess, ExecOptions } from '../../src/lab/engine/start-process.ts';
import { waitUntil } from '../../src/support/poll.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';
import { asContainerProcess } from './container-process.ts';
import { childrenOf } from './processes.ts';

/** No server runs as root. */
const NOBODY = '65534:65534';
const AS_NOBODY = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups', 'sh', '-c'];
const DATABASE = 'shop';
const PASSWORD = 'only-here';
/** Where Debian and others have the programs of the servers. */
const DIRECTORIES = [...(process.env['PATH'] ?? '').split(':'), '/usr/sbin', '/usr/local/sbin'];
/** The clients beside the Postgres server come first: Debian's wrapper takes four times as long to start. */
const PATH = DIRECTORIES.map((directory) => join(directory, 'postgres'))
  .filter((server) => existsSync(server))
  .slice(0, 1)
  .map((server) => dirname(realpathSync(server)))
  .concat(DIRECTORIES)
  .join(':');

interface ServerKind {
  /** Both get the directory as `$0`. */
  readonly setUp: string;
  readonly start: string;
  readonly isReady: readonly string[];
  /** As the images take it. */
  readonly env: Readonly<Record<string, string>>;
  /** The conda environment with its programs, if they are not Debian's. */
  readonly prefix?: string;
}

const KINDS = {
  postgres: {
    setUp: 'initdb --auth=trust --username=owner --no-sync --encoding=UTF8 --locale=C "$0/data"',
    start: 'exec postgres -D "$0/data" -c unix_socket_directories="$0" -c listen_addresses= -c fsync=off',
    isReady: ['psql', '-U', 'owner', '-d', 'postgres', '-c', `CREATE DATABASE ${DATABASE}`],
    env: { POSTGRES_USER: 'owner', POSTGRES_DB: DATABASE },
  },
  mariadb: {
    setUp:
      'mariadb-install-db --no-defaults --datadir="$0/data" --auth-root-authentication-method=normal --skip-test-db --innodb-use-native-aio=0',
    start:
      'exec mariadbd --no-defaults --datadir="$0/data" --socket="$0/socket" --skip-networking --innodb-flush-log-at-trx-commit=0 --innodb-use-native-aio=0',
    isReady: [
      'mariadb',
      '-e',
      `CREATE DATABASE ${DATABASE}; SET PASSWORD FOR root@localhost = PASSWORD('${PASSWORD}')`,
    ],
    env: { MARIADB_ROOT_PASSWORD: PASSWORD, MARIADB_DATABASE: DATABASE },
  },
} satisfies Readonly<Record<string, ServerKind>>;

export type LocalKind = keyof typeof KINDS;

/** MySQL in the place of MariaDB. Its client gets the name `mariadb`, which hides Debian's. */
export const mysqlIn = (programs: string): ServerKind => ({
  prefix: dirname(programs),
  setUp:
    'ln -s "$(command -v mysql)" "$0/mariadb"; mysqld --no-defaults --initialize-insecure --datadir="$0/data" --innodb-use-native-aio=0',
  start: `${KINDS.mariadb.start.replace('mariadbd', 'mysqld')} --mysqlx=0 --skip-log-bin`,
  isReady: ['mariadb', '-e', `CREATE DATABASE ${DATABASE}; SET PASSWORD = '${PASSWORD}'`],
  env: KINDS.mariadb.env,
});

const pathOf = ({ prefix }: ServerKind, directory: string): string =>
  prefix === undefined ? PATH : `${directory}:${directory}/prefix/bin:${PATH}`;

export class LocalDatabase implements AsyncDisposable {
  readonly kind: LocalKind;
  /** The environment of its container, which names the account that swarm-drill signs in with. */
  env: ServerKind['env'];
  readonly #how: ServerKind;
  readonly #directory: string;
  #server: ChildProcess;
  #pid: number;

  private constructor(
    kind: LocalKind,
    how: ServerKind,
    directory: string,
    server: ChildProcess,
    pid: number,
  ) {
    this.kind = kind;
    this.env = how.env;
    this.#how = how;
    this.#directory = directory;
    this.#server = server;
    this.#pid = pid;
  }

  /** Starts a new server with the empty database `shop`. */
  static async start(kind: LocalKind, how: ServerKind = KINDS[kind]): Promise<LocalDatabase> {
    const { setUp, isReady } = how;
    const directory = await mkdtemp(join(tmpdir(), `swarm-drill-${kind}-`));
    await chown(directory, 65_534, 65_534);
    // Only root can read the cache.
    if (how.prefix)
      spawnSync('sh', ['-c', 'cp -al "$0" "$1" || cp -anT "$0" "$1"', how.prefix, join(directory, 'prefix')]);
    const options = { cwd: directory, env: { PATH: pathOf(how, directory), HOME: directory } };
    const [first = '', ...rest] = AS_NOBODY;
    const made = spawnSync(first, [...rest, setUp, directory], { ...options, encoding: 'utf8' });
    if (made.status !== 0) throw new Error(`${setUp}: ${made.stdout}${made.stderr}`);
    return LocalDatabase.#launch(kind, how, directory, isReady, {});
  }

  /** Shuts the server down, lets `change` edit its data directory, and starts it again. */
  async restart(change: (data: string) => Promise<unknown>): Promise<void> {
    const ended = once(this.#server, 'exit');
    process.kill(this.#pid, 'SIGTERM');
    await ended;
    await change(join(this.#directory, 'data'));
    const client = [KINDS[this.kind].isReady[0] ?? '', DATABASE];
    const started = await LocalDatabase.#launch(this.kind, this.#how, this.#directory, client, LOGIN);
    [this.#server, this.#pid] = [started.#server, started.#pid];
  }

  static async #launch(
    kind: LocalKind,
    how: ServerKind,
    directory: string,
    isReady: readonly string[],
    login: Readonly<Record<string, string>>,
  ): Promise<LocalDatabase> {
    const options = { cwd: directory, env: { PATH: pathOf(how, directory), HOME: directory } };
    const apart = [
      '--net',
      '--pid',
      '--fork',
      '--kill-child',
      '--mount-proc',
      ...AS_NOBODY,
      `${how.start} 2>"$0/log"`,
      directory,
    ];
    const server = spawn('unshare', apart, { ...options, stdio: 'ignore' });
    const database = await waitUntil('the server', async () => {
      const [child] = await childrenOf(server.pid ?? 0);
      if (!child) return { notYet: 'it starts' };
      const started = new LocalDatabase(kind, how, directory, server, child.pid);
      const { status, stderr } = started.byHand(isReady, '', login);
      return status === 0 ? { done: started } : { notYet: stderr };
    });
    return database;
  }

  /** Runs a program next to the server as somebody types it, e.g. `['psql', 'shop']`. */
  byHand(
    argv: readonly string[],
    input: string | Buffer = '',
    more: Readonly<Record<string, string>> = LOGIN,
  ) {
    const env = {
      PATH: pathOf(this.#how, this.#directory),
      PGHOST: this.#directory,
      PGUSER: 'owner',
      MYSQL_UNIX_PORT: this.#socket,
      ...more,
    };
    const [client = '', ...rest] = argv;
    // Debian's settings name the socket of another server.
    const own = client.startsWith('mariadb') ? ['--no-defaults', '--user=root'] : [];
    const [program = '', ...args] = this.#inside([client, ...own, ...rest], NOBODY);
    const { status, stdout, stderr } = spawnSync(program, args, { env, input, maxBuffer: 2 ** 30 });
    return { status, stdout, stderr: String(stderr) };
  }

  /** The server as a service. Of a swarm, it has only what runs programs in a container. */
  get service(): {
    readonly swarm: Swarm;
    readonly service: string;
    readonly database: string;
    readonly user: string;
  } {
    const engine = {
      containers: {
        startProcess: async (_id: string, argv: readonly string[], options?: ExecOptions) =>
          this.#startProcess(argv, options),
        logs: () => readFile(join(this.#directory, 'log'), 'utf8'),
        inspect: async () => ({
          State: { Running: this.#server.exitCode === null },
          Config: { Env: Object.entries(this.env).map((one) => one.join('=')) },
        }),
      },
    };
    const node = { name: 'manager-1', engine, exec: async () => '' };
    const swarm = { taskContainer: async () => ({ node, id: 'db' }) } as unknown as Swarm;
    const user = this.kind === 'postgres' ? 'owner' : 'root';
    return { swarm, service: 'shop_db', database: DATABASE, user };
  }

  get #socket(): string {
    return join(this.#directory, 'socket');
  }

  #inside(argv: readonly string[], user: string): string[] {
    const [uid = '', gid = ''] = user.split(':');
    const enter = ['nsenter', `--target=${this.#pid}`, '--net', '--pid', '--mount'];
    return [...enter, 'setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', ...argv];
  }

  #startProcess(argv: readonly string[], { user = '0:0', env = [] }: ExecOptions = {}): ContainerProcess {
    const [program = '', ...args] = this.#inside(argv, user);
    const given = Object.fromEntries(env.map((one) => one.split(/=(.*)/s).slice(0, 2) as [string, string]));
    const child = spawn(program, args, {
      env: { PATH: pathOf(this.#how, this.#directory), ...this.env, ...given },
    });
    return asContainerProcess(child);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#server.exitCode === null) {
      const ended = once(this.#server, 'exit');
      // With the first process of its namespace, all others end. Killing `unshare` would not end one that has changed its user.
      process.kill(this.#pid, 'SIGKILL');
      await ended;
    }
    await rm(this.#directory, { recursive: true, force: true });
  }
}
const LOGIN = { MYSQL_PWD: PASSWORD };
