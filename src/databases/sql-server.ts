// All that a drill does with a running server that answers SQL, whichever database it is.
import type { Duplex, Readable } from 'node:stream';
import type { Client } from 'pg';
import type { ServiceRef } from '../lab/containers/task.ts';
import type { ContainerProcess } from '../lab/engine/start-process.ts';
import type { Counted } from '../model/contents.ts';
import type { Seconds } from '../support/clock.ts';
import type { DumpFiles } from './common/dump-files.ts';
import type { Integrity } from './common/integrity.ts';
import type { LiveLimits, LiveServer } from './common/live-count.ts';
import type { DataSource } from './common/reading.ts';
import type { RowSource } from './common/row-source.ts';
import type { Variables } from './described.ts';
import type { Loaded } from './dumps.ts';

/** Each function signs in as the image of the service has set the server up. */
export interface SqlServer {
  /** Variables that name the database which its image creates; the first that is set counts. */
  readonly databaseVariables: readonly string[];
  /** Returns the database that its image creates without them. */
  defaultDatabase?(environment: Variables): string;
  /** Databases of the server itself. */
  readonly systemDatabases: readonly string[];
  /** How its addresses begin, without `://`. */
  readonly schemes: RegExp;
  /** What an application has in the names of its variables or in an address if it uses such a server, and not the usual one. */
  readonly namedByClients?: RegExp;
  /** A line for the shell in its container that succeeds if a server is ready at 127.0.0.1 and `$port`, also if it wants a password. */
  readonly ping: string;
  /** What to do if the drill is not let in, or lacks rights. */
  readonly howToLetIn: string;
  /** A file that is in its data directory while it runs; what to call such a server, and the methods that can back it up then. */
  readonly whileRunning: { readonly file: string; readonly name: string; readonly methods: string };
  /** How a backup job counts the rows of each table. */
  readonly countLine: { readonly sql: string; readonly client: (setting: SettingInShell) => string };
  /** A file by which its data folder is known, relative to that folder. */
  readonly inDataFolder: string;
  /** Lists the databases of a server that does not run: `script` runs in its data folder, and `read` parses what it prints. */
  readonly listAtRest: { readonly script: string; readonly read: (printed: string) => string[] };
  /** The files that its backup protocol adds to a copy of that folder, before and after the server has started on it. */
  readonly backupLabels?: readonly string[];

  /** Returns the user and the database that the image created. @throws DrillError `usage` if it created no database */
  readonly findAccount: (service: NamedService) => Promise<SqlAccount>;
  /** Returns the values of the first rows of a user's statement, which may not write. @throws DrillError `query-failed`, `usage` */
  readonly query: (server: ServerRef, sql: string, limit: Seconds) => Promise<readonly (string | null)[]>;
  readonly count: (server: ServerRef) => Promise<Counted>;
  /** Returns the name that `count` and `load` give a table of `countLive`. @param database undefined for the one that they connect to */
  readonly countedName: (table: string, database: string | undefined) => string;
  /** Counts the same tables in production, without blocking a writer. @throws DrillError `no-server`, `no-access` */
  readonly countLive: (service: ServiceRef, limits: LiveLimits) => Promise<LiveServer>;
  /** Reads all tables with the server's own checker, which may write. @param deadline on the monotonic clock */
  readonly checkIntegrity: (service: ServiceRef, deadline: number) => Promise<Integrity>;
  /** Whether it still applies an archived log, although it answers. */
  readonly isReplaying?: (service: ServiceRef) => Promise<boolean>;
  /** Returns all its databases. */
  readonly openRows: (service: ServiceRef) => Promise<RowSource[]>;
  /** For the exact comparison. */
  readonly openData: (service: ServiceRef) => Promise<DataSource>;
  /** Returns each account by its name, as an application in another container finds it. */
  readonly listAccounts: (service: ServiceRef) => Promise<ReadonlyMap<string, AccountState>>;
  /** Removes what the image has put into the database, if a dump can't be loaded beside it. */
  readonly makeRoom?: (
    server: ServerRef & NamedService,
    createsTables: () => Promise<boolean>,
  ) => Promise<void>;
  /** @param roles for a database whose dumps have them apart @throws DrillError a finding with the server's own reason */
  readonly load: (
    server: LoadingServer,
    dump: Readable | DumpFiles,
    roles: Readable | undefined,
  ) => Promise<Loaded>;

  /** What `openData` leaves out of the schema. */
  readonly notCompared: string;
  /** For the records of a drill: its name, and the statements that create it unless it is there. */
  readonly ownTable: { readonly name: string; readonly create: string };
  /** Prints a line for each setting with which a commit is acknowledged before it is on disk: `<name> <value> <safe value>`. */
  readonly listUnsafeSettings: string;
  /** Starts a client that reads statements from its input, and ends when one fails. */
  readonly startClient: (account: SqlAccount) => Promise<SqlClient>;
  /** Set if the `pg` library can talk to the server. @param dial connects to a port of its container */
  readonly connectPg?: (
    account: SqlAccount,
    dial: (port: number) => Promise<Duplex>,
    options: PgOptions,
  ) => Promise<PgClient>;
}

export type PgClient = Client;

/** The defaults are the superuser and the database that the image created. */
export interface PgOptions {
  readonly database?: string;
  readonly user?: string;
  readonly password?: string;
}

export interface ServerRef extends ServiceRef {
  /** Default: the one that the image created. */
  readonly database?: string;
}

export interface LoadingServer extends ServerRef {
  /** Whether the server is the drill's own. It then gets the roles and locales that the dump names. Default false. */
  readonly isAlone?: boolean;
}

export interface NamedService extends ServiceRef {
  /** As the compose file calls it, for messages. */
  readonly name: string;
}

export interface SqlAccount extends ServiceRef {
  readonly user: string;
  readonly database: string;
}

/** `ready` does not say that an application has the right password. */
export type AccountState = 'ready' | 'no password' | 'no login';

export interface SqlClient {
  readonly running: ContainerProcess;
  /** Returns the request to print a text on a line of its own. */
  readonly echo: (text: string) => string;
}

/** Returns a word for the shell of a container: the value of the first of these variables that its service has, also as `…_FILE`. */
export type SettingInShell = (...names: readonly string[]) => string | undefined;
