// A store of backups that someone else made. Every kind of store is only ever read.
import type { Readable } from 'node:stream';
import type { WrittenDate } from '../support/dates-in-names.ts';

/** `pickItem` finds in it what a drill restores. */
export interface Store {
  /** For messages, without any password: `restic repository s3:https://s3.example/backup`. */
  readonly name: string;
  /** Whether what is stored can't be read without a key. */
  readonly isEncrypted: boolean;
  /** Names of files beside the backups, which the store can't read. */
  readonly others?: readonly string[];
  /** Set if each recovery point is a file: all files of their directory, and the paths of those that the drill's pattern matches. */
  readonly archives?: {
    readonly all: readonly Pick<StoredFile, 'path' | 'changedAt'>[];
    readonly matched: readonly string[];
  };
  /**
   * Lists the recovery points, in any order.
   * @param sought what will be looked for in the newest one: a tool that takes long to start can look at the same time
   * @throws DrillError with the tool's own reason: `usage` if the store can't be opened as the drill says, a finding if it is damaged
   */
  points(sought?: Sought): Promise<readonly RecoveryPoint[]>;
  /** @throws DrillError a finding for a recovery point that `points` leaves out, since the tool can't read it */
  requireReadable?(): Promise<void>;
  /** Makes a repository with the same password in an empty folder of this machine, which has only these recovery points. */
  copyTo?(folder: string, points: readonly RecoveryPoint[]): Promise<void>;
  /** What such a copy never has. */
  readonly copyLacks?: string;
}

/** As `RecoveryPoint.list` gets it. */
export type Sought = Readonly<{ host?: string | undefined; paths: readonly string[]; areNamed: boolean }>;

/** Where a directory is in a tar, and which members it needs; none: all. `self` is the directory itself, if the tar has no entry for it. */
export type Packed = Readonly<{ root: string; members: readonly string[]; self?: StoredFile }>;

/** Is told, in one sentence without file names, what a restore does not deliver. It may be told the same several times. */
export type OnLoss = (loss: string) => void;

/** For the tar of a directory. */
export interface OpenOptions {
  /** Is called before the tar ends. */
  readonly onLoss?: OnLoss;
  /** Whether the tar may have sparse members, which only GNU tar reads. Default false */
  readonly allowsSparse?: boolean;
}

/** What opens the encrypted files of a store. */
export interface Keys {
  /** A private key of GPG, or identities of age. Without one, GPG uses the keys of this account. */
  readonly keyFile: string | undefined;
  readonly key: Buffer | undefined;
  readonly passphrase: string | undefined;
}

/** Something that says when a backup was made. */
export interface Evidence extends WrittenDate {
  /** For messages: `its name`. */
  readonly by: string;
}

/** A snapshot, an archive, or a directory as it is now. */
export interface RecoveryPoint {
  /** Id of a snapshot, name of an archive. */
  readonly id: string;
  /** For messages: `snapshot 1a2b3c4d`. */
  readonly name: string;
  /** The machine that was backed up; undefined where the store does not record one. */
  readonly host: string | undefined;
  /** What says when it was taken, the best first. A directory has none: each of its files has an age of its own. */
  readonly evidence: readonly Evidence[];
  /** As `datePoints` decides it. */
  readonly takenAt?: Date | undefined;
  /** What one job backs up each night has one series: an older one never stands in for the newest. */
  readonly series: string;
  /** What the job was told to back up, if the store records it. */
  readonly paths?: readonly string[];
  readonly tags?: readonly string[];
  readonly label?: string | undefined;
  /** Whether all of it has to be read to list it. */
  readonly isSlow?: boolean;
  /** The directory that contains this archive, if there is a manifest in it. */
  readonly beside?: RecoveryPoint | undefined;
  /** For the files in it that are encrypted themselves. */
  readonly keys?: Keys | undefined;
  /** Set while a dump of this database is looked for: newer ones that say that they are of another one don't count. */
  readonly database?: string | undefined;
  /** Set if the small files that `readFiles` has read stay in memory, by their paths. */
  readonly kept?: Map<string, Buffer | Error>;
  /** Lists each of these paths that exists and, if it is a directory, what is directly in it, or all if the drill names the path itself. */
  list(paths: readonly string[], areNamed?: boolean): Promise<Iterable<StoredFile>>;
  /** Lists everything below the directory. */
  listAll(directory: string): Promise<Iterable<StoredFile>>;
  /** Set if it can only be listed in full. Returns what that listing showed, without reading it again. */
  summary?(): Promise<Summary>;
  /** Streams the bytes of a file, or a tar that has the directory. Fails with the tool's own reason. Nothing is staged in memory or on disk. */
  open(file: StoredFile, options?: OpenOptions): Promise<Readable>;
  /** Returns where this machine has the file as it is. */
  localPath?(file: StoredFile): Promise<string>;
  /** Where the directory is in the tar of `open`. Default: the tar has nothing else, with the same path. */
  packed?(directory: StoredFile): Promise<Packed>;
  /** Has the tool restore a directory, with its whole path, into an empty folder of this machine. Faster than the tar. */
  restoreTo?(file: StoredFile, folder: string, onLoss?: OnLoss): Promise<void>;
  /** The same in a container of this machine, which `run` starts. @returns whether that has worked */
  restoreBy?(file: StoredFile, run: RunRestore): Promise<boolean>;
  /** As `restoreTo`, for some of its files, to where `packed` says. It reads no others, unless it is a tar. */
  restorePart(part: Selection, folder: string): Promise<void>;
}

/** Restores into the working directory, in the image of the tools. */
export interface RestoreCommand {
  readonly argv: readonly string[];
  /** The folder of this machine that it reads as `/store`. */
  readonly store: string;
  /** `NAME=value`, for its environment. It must be in no argument, file or setting of a container. */
  readonly secret: string;
}

/** Returns whether the command has succeeded. */
export type RunRestore = (command: RestoreCommand) => Promise<boolean>;

/** Some of the files in a directory. */
export interface Selection {
  readonly directory: StoredFile;
  /** With the directories between. */
  readonly files: readonly StoredFile[];
  /** The same in as few paths as possible: a directory stands for all that is in it. */
  readonly roots: readonly string[];
}

export interface StoredEntry {
  readonly path: string;
  readonly type: 'file' | 'directory' | 'symlink' | 'other';
  /** 0 for everything but files. */
  readonly bytes: number;
  readonly uid: number;
  readonly gid: number;
  /** The lowest twelve bits. */
  readonly mode: number;
}

/** An entry of a recovery point; its path is absolute, as the store records it. */
export interface StoredFile extends StoredEntry {
  /** In ms since 1970. */
  readonly changedAt: number;
  /** As the tool has it, where names may be no text. */
  readonly name?: string;
  /** The file with its contents, if this is another name of one. */
  readonly source?: string | undefined;
  /** Which of several copies in the archive. */
  readonly copy?: number | undefined;
  /** Why the tool can't bring it back as it was. */
  readonly damage?: string;
  /** No entry of the backup, but a directory above one. */
  readonly isImplied?: true;
}

export interface Summary {
  /** The files that are named like production's manifest. */
  readonly manifests: readonly StoredFile[];
  /** The size of all files. */
  readonly bytes: number;
}

export interface Location {
  readonly point: RecoveryPoint;
  readonly file: StoredFile;
  /** The tar that contains the file. `point` is then the inside of that tar. */
  readonly tar?: Location | undefined;
  /** The listing of a directory, with absolute paths. */
  readonly below?: Iterable<StoredFile> | undefined;
  /** The previous recovery point of the same job. */
  readonly previous?: RecoveryPoint | undefined;
}

export interface NearFile {
  readonly file: StoredFile;
  open(): Promise<Readable>;
  /** Returns the target of a symlink, as it is written; undefined if the store can't tell. */
  readLink(): Promise<string | undefined>;
}

/** The file or directory that a drill restores. */
export interface StoredItem {
  /** That of the recovery point, for messages. */
  readonly pointName: string;
  readonly location?: Location;
  readonly path: string;
  readonly kind: 'file' | 'directory';
  /** When it was made: a nightly snapshot may hold a dump that is a month old. */
  readonly changedAt: Date;
  /** What says so: `the dump itself`, `its name`. */
  readonly datedBy: string;
  /** The directory whose newest file dates the item, if that is not the item itself. */
  readonly datedIn?: string;
  /** What speaks against it, and what was ignored, one sentence each. */
  readonly doubts: readonly string[];
  /** Of the file, or of all files below the directory. */
  readonly bytes: number;
  /** Everything below a directory, with relative paths; nothing for a file. */
  readonly entries: Iterable<StoredEntry>;
  /** As those of `RecoveryPoint`. */
  open(options?: OpenOptions): Promise<Readable>;
  /** Decrypts what `open` has returned, if it is encrypted. */
  decrypt?(stored: Readable): Promise<Readable>;
  packed(): Promise<Packed>;
  readonly restoreTo?: ((folder: string, onLoss?: OnLoss) => Promise<void>) | undefined;
  readonly restoreBy?: ((run: RunRestore) => Promise<boolean>) | undefined;
  /** Whether all of an archive was read to list it. */
  readonly isSlow?: boolean | undefined;
  /** Of a directory from which single files can be restored. */
  readonly inParts?:
    | {
        /** As `entries`, with their times. */
        readonly files: Iterable<StoredFile>;
        /** Returns the item with only these of its entries. */
        readonly take: (paths: ReadonlySet<string>) => StoredItem;
      }
    | undefined;
  /** Of a file: the folder in it, if it is a tar. All of it has to be read for that. */
  readonly asFolder?: (() => Promise<StoredItem>) | undefined;
  /** Opens the file with the same name and this at its end, if there is one. */
  beside(ending: string): Promise<Readable | undefined>;
  /** Lists what else its recovery point has. @param pattern starts at its folder: `*`, `../uploads/*` */
  near?(pattern: string): Promise<readonly StoredFile[]>;
  /** Finds files of its recovery point by their paths from its folder; undefined for one that is missing, or behind a link. */
  lookNear(paths: readonly string[]): Promise<readonly (NearFile | undefined)[]>;
  /** Returns when this backup and each other one of its machine was made, in ms since 1970, without opening any. */
  backupTimes?(): Promise<readonly number[]>;
  /** The same of the backups before, newest first; each is looked for when it is asked for. */
  earlier(): AsyncIterable<StoredItem>;
}
