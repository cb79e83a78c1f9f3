// How a backup comes back with the programs of its own makers. `restore/load/` runs them.
import type { ImageRecipe } from '../lab/lab.ts';
import type { Described, Variables } from './described.ts';

export interface Tool {
  /** For messages: `mongorestore`. */
  readonly name: string;
  /** Matches its error if the server refused something, which another version might accept. */
  readonly refusal?: RegExp;
  /**
   * `running`: in the container of the service. `stopped`: before the service starts, in containers with its volumes and no network.
   * `set-up`: the same, after a first start in which the image has written its configuration.
   */
  readonly needs: 'running' | 'stopped' | 'set-up';
  /** The image with programs that the service's own may lack. */
  readonly helper?: ImageRecipe;
  /** Looks at the backup where it is stored, before a real restore changes anything. @throws DrillError `usage` if a person has to choose */
  inspect?(backup: StoredBackup): Promise<void>;
  /** @throws DrillError a finding for a backup that is not whole; as `Restoring` */
  restore(restoring: Restoring): Promise<void>;
}

/** A backup with what its restore target says about it. */
interface ChosenBackup {
  readonly service: Described & {
    readonly name: string;
    readonly mounts: readonly { readonly kind: string; readonly target: string }[];
  };
  /** Of the backup in its store. */
  readonly path: string;
  /** What the store lists of a folder. */
  readonly entries: Iterable<{ readonly path: string }>;
  /** The database or bucket that the entry names. */
  readonly into: string | undefined;
  /** The branch of the server's log that the entry names. */
  readonly timeline?: number | undefined;
}

export interface StoredBackup extends ChosenBackup {
  /** Returns a file of `entries`, as it is stored. */
  readonly read: (path: string) => Promise<Buffer>;
  /** Returns a text file that the service mounts from this machine, by its path in the container. */
  readonly readMounted: (path: string) => string | undefined;
}

/** One backup on its way into one service. */
export interface Restoring extends ChosenBackup {
  /** Returns the first bytes of a file, without encryption and compression; undefined for a folder, and for a tar of one. */
  readonly start: () => Promise<Buffer | undefined>;
  /** Puts the file or folder where the programs find it. @returns its path there, which they also have as `$BACKUP` */
  readonly copy: () => Promise<string>;
  /** @returns its standard output @throws DrillError `not-loaded` with the program's own reason */
  readonly run: (run: Run) => Promise<string>;
}

export interface Run {
  /** A line for the shell, or a program with its arguments. */
  readonly command: string | readonly string[];
  /** For messages. Default: the name of the tool. */
  readonly program?: string;
  /** Besides those of the service, and of its `login`. */
  readonly env?: Variables;
  /** Whether it only prepares or asks, and reads nothing of the backup: its failure is no finding. */
  readonly isOwn?: true;
  /** Whether it gets the file on its standard input. */
  readonly readsBackup?: boolean;
  /** Only for a stopped service: the role of an image of the lab, which then runs as root. Default: the service's own image. */
  readonly image?: string;
  /** Only for a stopped service: `999:999`. Default: that of its container. */
  readonly user?: string;
}

/** A command in place of a tool, as the fields of an entry of `restore`. */
export interface ToolLine {
  readonly with: string | readonly string[];
  readonly stopped?: true;
}
