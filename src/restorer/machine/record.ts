// What a restore records on each machine before it acts. The record saves work after an interruption, and describes the rollback.
// It has no check results, and never permits deleting anything.
import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { z } from 'zod';
import type { Machine } from './machine.ts';

/** A volume or path whose contents an attempt sets aside. */
const Cleared = z.object({
  source: z.string(),
  isFile: z.boolean(),
  /** Whether its data goes next to it. Otherwise it goes into the state directory. */
  isBeside: z.boolean(),
  /** Relative paths that stay in place. */
  keep: z.array(z.string()),
  /** Relative paths of the files that a fresh clone has there. */
  committed: z.array(z.string()),
  /** Labels of the volume, which a rollback creates again if it was pruned. */
  labels: z.record(z.string(), z.string()),
});
export type Cleared = z.infer<typeof Cleared>;

export const plainTarget = (source: string): Cleared => ({
  source,
  isFile: false,
  isBeside: source.startsWith('/'),
  keep: [],
  committed: [],
  labels: {},
});

const Stopped = z.object({
  id: z.string(),
  name: z.string(),
  /** Its full name; empty for a container that the compose files don't define, which is stopped and stays. */
  service: z.string(),
  ran: z.boolean(),
  /** By path in the container, the volumes that the compose file does not name. Empty if the container stays. */
  unnamed: z.record(z.string(), z.string()),
});
export type Stopped = z.infer<typeof Stopped>;

/** One run of `restore`, with the state that it found. */
const Attempt = z.object({
  /** Its start, as in `20261229T200341Z`. */
  id: z.string(),
  /** Whether it found data or containers of the user. */
  foundData: z.boolean(),
  /** Whether it had `--only`. */
  isPartial: z.boolean(),
  /** Full names of the services that it stops, and of those among them whose containers it replaces. */
  stopped: z.array(z.string()),
  replaced: z.array(z.string()),
  containers: z.array(Stopped),
  targets: z.array(Cleared),
  /** By source, the volume or path of data that was set aside, and that the journal of moves does not have yet. */
  adopted: z.record(z.string(), z.string()).optional(),
  /** By service, the databases that it sets aside, and does not restore. */
  otherDatabases: z.record(z.string(), z.array(z.string())).optional(),
});
export type Attempt = z.infer<typeof Attempt>;

/** A directory that was empty when a restore began to fill it. */
const Claim = z.object({
  path: z.string(),
  /** Device and inode. */
  identity: z.string(),
  /** In an extended attribute of the directory; empty if its file system has none. */
  token: z.string(),
});
export type Claim = z.infer<typeof Claim>;

/** A directory into which all files of a backup were restored. */
const Filled = z.object({
  identity: z.string(),
  backup: z.string(),
  /** In seconds since 1970, by the clock of the machine. */
  at: z.number(),
  /** After a reboot, files may not have reached the disk. */
  boot: z.string(),
});
export type Filled = z.infer<typeof Filled>;

/** A trial runs beside production, and must not write to its backup repository. */
const Purpose = z.enum(['trial', 'replacement']);
export type Purpose = z.infer<typeof Purpose>;

export const RestoreRecord = z.object({
  version: z.literal(2),
  /** `filling`: only database servers have started. `starting`: the application may run. `done`: only `filled` and `purpose` still count. */
  stage: z.enum(['filling', 'starting', 'done']),
  /** When `starting` began, in seconds since 1970 by the clock of the machine. */
  startedAt: z.number(),
  /** Sources that an attempt has begun to restore, and none has completed. */
  pending: z.array(z.string()),
  token: z.string(),
  /** Ids of the containers and services that no attempt has created. */
  foreign: z.array(z.string()),
  /** Both by source. */
  claims: z.record(z.string(), Claim),
  filled: z.record(z.string(), Filled),
  /** By the full name of a service, the node that gets its data. */
  homes: z.record(z.string(), z.string()),
  /** The oldest first. */
  attempts: z.array(Attempt),
  /** Undefined if nobody had to say. */
  purpose: Purpose.optional(),
});
export type RestoreRecord = z.infer<typeof RestoreRecord>;

export const newRecord = (): RestoreRecord => ({
  version: 2,
  stage: 'filling',
  startedAt: 0,
  pending: [],
  token: randomBytes(16).toString('hex'),
  foreign: [],
  claims: {},
  filled: {},
  homes: {},
  attempts: [],
});

export const filledExcept = (
  filled: RestoreRecord['filled'],
  targets: readonly Pick<Cleared, 'source'>[],
): RestoreRecord['filled'] =>
  Object.fromEntries(Object.entries(filled).filter(([key]) => !targets.some(({ source }) => source === key)));

export const RECORD_FILE = 'record.json';

/** Has the record, and the data of volumes that was set aside. It is no volume, so no `prune` removes it, and it is on their disk. */
export const stateDirectory = ({ info, subject }: Pick<Machine, 'info' | 'subject'>): string =>
  posix.join(info.DockerRootDir, 'swarm-drill', subject);

/** The name of the helper container, and of the volume in which `upgradeRecord` may find a record. */
export const helperName = ({ subject }: Pick<Machine, 'subject'>): string => `swarm-drill-restore-${subject}`;
