// What the code that counts databases can use of production: its containers, the files of its mounts, and a time budget.
import type { Readable } from 'node:stream';
import type { ContainerInspection } from '../../lab/engine/api.ts';
import type { Seconds } from '../../support/clock.ts';
import type { ServiceName } from '../../pipeline/verify/production/manifest/format.ts';

/** A container of a service. It may be stopped or paused. */
export interface LiveContainer extends ServiceName {
  readonly inspection: ContainerInspection;
  readonly environment: Readonly<Record<string, string>>;
}

export interface FileState {
  readonly bytes: number;
  /** The modification time, as precisely as it is available. Only for tests of equality. */
  readonly modified: string;
}

/** Read access to a volume or bind mount. Paths are relative to it, and empty for a mount of a single file. */
export interface MountFiles {
  /** As in its `mount` record. */
  readonly source: string;
  /** Returns undefined unless it is a regular file. */
  stat(path: string): Promise<FileState | undefined>;
  /** Takes no lock. The stream fails if the file is unreadable, and may be destroyed early. */
  read(path: string): Readable;
}

export interface Budget {
  /** For the exact counts of one server or one SQLite file. After it, the remaining tables are estimated. */
  readonly counting: Seconds;
  /** Whether commands may run that were never tested with a real server. */
  readonly allowsUntested?: boolean;
  /** Fires at the overall timeout. */
  readonly signal: AbortSignal;
}
