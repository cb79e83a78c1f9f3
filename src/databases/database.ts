// All that swarm-drill knows of one kind of database: what tells it, what its dumps are like, how to count its data.
import type { Readable } from 'node:stream';
import type { ServiceRef } from '../lab/containers/task.ts';
import type { Volume } from '../lab/containers/volume.ts';
import type { Alone } from './alone.ts';
import type { Archiving } from './archiving.ts';
import type { Dump } from './common/dump-format.ts';
import type { Numbers } from '../model/contents.ts';
import type { Seconds } from '../support/clock.ts';
import type { LiveTable } from './common/live-count.ts';
import type { Advise } from './common/reading.ts';
import type { RowSource } from './common/row-source.ts';
import type { Described, Variables } from './described.ts';
import type { Dumps } from './dumps.ts';
import type { PhysicalBackup } from './physical-backup.ts';
import type { SqlServer } from './sql-server.ts';

export interface Database {
  /** As its makers write it. */
  readonly name: string;
  /** What a service is told to be, whatever its image is called. Undefined where only the image tells it. */
  readonly kind?: string;
  /** Names of its images, without registry and organisation. */
  readonly images: RegExp;
  /** What the whole name of the image has, where others are called the same. */
  readonly imagesIn?: RegExp;
  readonly variables?: ReadVariables;
  readonly programs?: Programs;
  /** Where it keeps its own files, which are no backup while it runs. */
  readonly data: RegExp;
  /** Whether that folder alone tells the database. */
  readonly isToldByData?: true;
  /** Returns the mount path that the service's image no longer accepts, if it has one. */
  readonly findMovedMount?: (service: Described) => MovedMount | undefined;
  /** Set if its server refuses some kernels. The lab's need not be production's. */
  readonly kernels?: KernelLimit;
  /** What is in the name or the command of a service that dumps it. */
  readonly dumpedBy?: RegExp;
  /** The tools that back it up while it runs, if a copy of its files does not. A `DataStore` has `writtenBy` instead. */
  readonly backupTools?: string;
  /** Returns a text that changes whenever a client locks the server against writes, as for a copy of its files. */
  readonly countLocks?: (server: ServiceRef, login: Variables) => Promise<string>;
  /** Set if a drill loads its dumps by itself. */
  readonly dumps?: Dumps;
  /** Set if a drill can test its dump without a compose file. */
  readonly alone?: Alone;
  /** Backups that have the files of its server. */
  readonly physical?: readonly PhysicalBackup[];
  /** Set if its server can send its log to a backup repository by itself. */
  readonly archiving?: Archiving;
  /** Set if it answers SQL. It then loads its dumps while it runs. */
  readonly sql?: SqlServer;
  /** Has its own client count what came back. Those that answer SQL are counted by `countDatabase`. */
  readonly count?: Count;
  /** Reads the keys of a key-value server that never expire. @param leaveOut prefixes of keys to skip */
  readonly readKeys?: (
    server: ServiceRef,
    login: Variables,
    leaveOut: readonly string[],
  ) => Promise<KeyDigests>;
  /**
   * For a server that keeps its data in memory: has it save now if it does so periodically.
   * @returns the seconds after which it saves a single change: 0 if it logs each write, Infinity if it never saves; undefined if it won't say
   */
  readonly save?: (server: ServiceRef, login: Variables) => Promise<number | undefined>;
  /** Returns the variables with which its tools sign in. */
  login?(container: RunningContainer, service: Described): Promise<Variables>;
}

/** Where earlier images have their data mounted, and where later ones expect it. */
export interface MovedMount {
  readonly from: string;
  readonly to: string;
}

export interface KernelLimit {
  /** What the server logs before it exits. */
  readonly refusal: RegExp;
  /** Returns the variables with which it starts on any kernel. */
  variables(service: Described): Variables;
  /** For a server that did not get them. */
  readonly advice: string;
}

/** The digest of each value, by the digest of its key. */
export type KeyDigests = ReadonlyMap<string, string>;

/** A database without a server: its file is in a volume of an application, beside other files. */
export interface EmbeddedDatabase {
  readonly name: string;
  readonly kind: string;
  readonly dumps: Dumps;
  readonly alone: Alone;
  /** Whether applications call their databases so. */
  isCalled(path: string): boolean;
  /** Whether it is such a file, by its first bytes. */
  isFile(dump: Dump): boolean;
  /** Whether its own tool has written these statements. */
  isDump(dump: Dump): boolean;
  /**
   * Returns the source of a Python module with `MAGIC` (the first bytes of a file), `SUFFIXES` (its auxiliary files) and `lines(path, own)`,
   * which yields what a `Reading` takes, and raises `ValueError` if the file is unreadable. `own` is as in `ReadOptions`.
   */
  digestModule(): string;
  /** Returns a Python program that changes files in use, with the arguments `mark <id> <id to remove> <file>…` or `delete-rows <file>…`. */
  changeProgram(): string;
  readonly advise: Advise;
  /** @param path relative to the volume */
  openRows(volume: Volume, path: string): RowSource;
}

/** Read access to a database file and its logs. */
export interface DatabaseFiles {
  /** Returns undefined unless it is a regular file. */
  stat(path: string): Promise<{ readonly bytes: number; readonly modified: string } | undefined>;
  read(path: string): Readable | Promise<Readable>;
}

export interface CountedFile {
  readonly tables: readonly LiveTable[];
  readonly walBytes?: number;
  /** Whether a consistent copy was read in time. Anything without a count is then unreadable. */
  readonly isConclusive?: boolean;
  readonly unknown?: string;
}

/** Its programs, as they stand in the command of a service. */
export interface Programs {
  readonly servers?: RegExp;
  readonly clients?: RegExp;
  /** Those that write a dump. */
  readonly dumpers?: RegExp;
  /** Those that write a backup of another kind. */
  readonly copiers?: RegExp;
}

/** Environment variables that its image reads. */
interface ReadVariables {
  /** Nobody else reads these. */
  readonly own: RegExp;
  /** Applications may read these, too. */
  readonly shared?: RegExp;
  /** The kind of another database, whose variables it reads, too. */
  readonly alsoOf?: string;
  /** Names another folder for its files. */
  readonly data?: string;
}

/** Never print what it returns. */
export interface RunningContainer {
  /** Returns the first of these variables that has a value, itself or in the file that `<name>_FILE` names; empty if none has. */
  setting(...names: readonly string[]): Promise<string>;
  /** Returns a file without the line break at its end; empty if there is none. */
  read(path: string): Promise<string>;
}

export interface Count {
  /** A line for the shell, or a program with its arguments. It has the variables of `login`. */
  readonly command: string | readonly string[];
  /** `tables`: parts that people have named, and of which none may vanish. */
  readonly kind: 'tables' | 'objects';
  /** What is counted: `documents`. */
  readonly unit: string;
  /** Of `tables`, what each is: `collection`. */
  readonly part?: string;
  /** Returns the number of each part. Default: each line has a number, then a name. */
  read?(printed: string): Numbers;
  /** What differs when `swarm-drill manifest` counts in production. */
  readonly live?: LiveCount;
}

export interface LiveCount {
  /** It has the time for exact counts in `COUNT_SECONDS`. */
  readonly command?: Count['command'];
  read?(printed: string): LiveTable[];
  /** For an image without a shell, which would end the client: returns the variables with which the client ends by itself in time. */
  limitTo?(timeout: Seconds): Variables;
}

/** For a store that prints one number. @param pattern finds it */
export const oneNumber = (unit: string, command: Count['command'], pattern = /(\d+)/): Count => ({
  command,
  unit,
  kind: 'objects',
  read(printed) {
    const [, number] = pattern.exec(printed) ?? [];
    return number === undefined ? {} : { [unit]: Number(number) };
  },
});
