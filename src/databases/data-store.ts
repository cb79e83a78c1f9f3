// A database whose backups a tool of its own restores: how `init` finds them, and what a drill has to know of its server.
import type { Database } from './database.ts';
import type { Described } from './described.ts';
import type { FindBackups } from './find-backups.ts';
import type { Restoring, Tool, ToolLine } from './tool.ts';

export interface DataStore extends Database {
  readonly findBackups: FindBackups;
  /** What writes them, for the comment of a line whose path is not known. */
  readonly writtenBy: string;
  /** Set if no test has run its commands against a real server. */
  readonly isUntried?: true;
  /** Whether its makers call a copy of its folder a backup, also while it runs. */
  readonly mayBeCopied?: true;
  /** Whether a job can stop it while its process keeps running, so that a drill can't see that. */
  readonly stopsInProcess?: true;
  /** Whether it keeps its data under its host name, so that a container with another name starts empty. */
  readonly dependsOnHostname?: true;
  /** Returns what restores them; undefined unless that was tried with such a server. */
  tool?(service: Described): Tool | undefined;
  /** Set if a backup for `tool` may have only some of the server's databases or buckets. Returns their names. */
  databasesIn?(backup: Pick<Restoring, 'path' | 'into' | 'entries' | 'start'>): Promise<string[]>;
  /** Returns the database of a part that `count` names. Default: each part is one. */
  databaseOfPart?(part: string): string;
  /** Returns what its manual says, where nothing was tried. @param backup its path in the store, if it is known */
  manual?(service: Described, backup: string | undefined): ToolLine | undefined;
  /** Whether the server that runs is the one that stays: some images set up their data with another. Default: each is. */
  isSetUp?(container: Starting, service: Described): boolean;
  /** What its clients say while it starts, besides what all say. */
  readonly notReady?: RegExp;
  /** The only folder in which its server reads backups. */
  readonly backupFolder?: string;
}

export interface Starting {
  /** Ports of TCP that other containers can reach. */
  readonly ports: readonly number[];
  /** Of all processes. Never print them. */
  readonly commands: string;
}

/** For an image whose first server only its own container can reach. */
export const listensToOthers: NonNullable<DataStore['isSetUp']> = ({ ports, commands }) =>
  ports.length > 0 || (commands !== '' && !/entrypoint/.test(commands));
