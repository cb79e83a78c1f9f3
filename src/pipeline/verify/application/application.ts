// A restored application as its checks see it, whoever has restored it: swarm-drill, a runbook, or a drill in TypeScript.
import type { Volume } from '../../../lab/containers/volume.ts';
import type { EmbeddedDatabase } from '../../../databases/database.ts';
import type { StoredFile } from '../../../sources/store.ts';
import { monotonic, type Seconds } from '../../../support/clock.ts';
import type { DatabaseAtRest } from './formats/read-formats.ts';
import type { Session } from '../../deploy/session.ts';

/** Services that were let start. */
export interface Started {
  readonly session: Session;
  /** On the monotonic clock. */
  readonly startedAt: number;
}

export interface RestoredApplication extends Started {
  /** How long the restore took. */
  readonly seconds: number;
  /** When the newest part of the backup was made. */
  readonly backupAt: Date;
  readonly rpo: Seconds | undefined;
  readonly rto: Seconds | undefined;
  /** Undefined if only databases came back. */
  readonly findFolders: (() => Promise<readonly Folder[]>) | undefined;
  readonly findSkipped?: () => Promise<readonly SkippedFolder[]>;
  /** SQLite files that were restored as dumps. */
  readonly databaseFiles: readonly DatabaseFile[];
  /** Folders of which the drill says that they are empty in production, too: `data/media`. */
  readonly meantEmpty: readonly string[];
  /** Whether a manifest covers the folder, and the restore lacks none of its files. */
  readonly isAsInProduction?: (folder: Folder) => Promise<boolean>;
  /** Returns the folder's SQLite files as they were before any service started. @throws if they could not be checked */
  readonly atRestIn?: (folder: Folder) => readonly DatabaseAtRest[];
  /** Full names of the services that have answered the drill already. */
  readonly answered: ReadonlySet<string>;
  /** A runbook may leave services out. */
  readonly isByRunbook: boolean;
  /** Returns what the drill did not bring back and the service may need; undefined if it has everything. */
  readonly whatMayLack: (service: string) => string | undefined;
  /** Starts the same services on empty volumes, which destroys the data. Undefined if that could not change the verdict. */
  readonly startEmpty: (() => Promise<Started>) | undefined;
}

/** A volume, or a folder of a node, with restored files of the application. Those of a database server are its own business. */
export interface Folder {
  /** As the user's files call it: `uploads`, `./data`. */
  readonly name: string;
  /** The entry of `restore` that brought it; undefined with a runbook. */
  readonly entry: string | undefined;
  readonly volume: Volume;
  /** Paths in it that belong to a database server, are folders of their own, or have something mounted over them. */
  readonly except: readonly string[];
  /** When the backup job copied its files. */
  readonly copiedAt: Date;
  /** Set if only a part of it is there: all that the store lists. */
  readonly listed?: Iterable<StoredFile> | undefined;
}

/** A restored volume or directory that counts as the data of a database server. */
export interface SkippedFolder {
  readonly name: string;
  readonly service: string;
}

export interface DatabaseFile {
  readonly database: EmbeddedDatabase;
  readonly volume: Volume;
  /** Relative to the volume. */
  readonly path: string;
}

/** Returns a time of the monotonic clock in ms since 1970, as files and containers have it. */
export const asWallTime = (at: number): number => Date.now() - (monotonic() - at) * 1000;
