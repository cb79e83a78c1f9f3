// What a method stored in the vault, or read from a user's store.
import { z } from 'zod';
import { count, duration, type Fact, utc } from './fact.ts';

export const ArtifactFact = z.object({
  method: z.string(),
  name: z.string(),
  recoveryPoint: z
    .string()
    .optional()
    .describe('the snapshot or archive that it was read from, e.g. `snapshot 1a2b3c4d`'),
  /** Size as stored; of a repository, what it grew by. */
  bytes: count,
  /** Of the file as stored; of a repository, of the list of its files' hashes. */
  sha256: z.string(),
  createdAt: utc,
  encrypted: z.boolean(),
  /** How long the backup took. */
  seconds: duration,
  stopped: z
    .array(z.object({ what: z.string(), seconds: duration }))
    .describe('what the backup stopped, and how long'),
  warnings: z
    .array(z.string())
    .optional()
    .describe('what the backup found wrong with its source, or left out; absent if there was nothing'),
  /** What this method does not restore, one sentence each. */
  limits: z.array(z.string()),
  /** The same as aspects, for the matrix. */
  loses: z.array(z.string()),
});
export type ArtifactFact = Fact<typeof ArtifactFact>;

/** A stored backup that a drill has found. It is known before the restore begins. */
export const BackupSource = z.object({
  repository: z.string().describe('without credentials'),
  id: z.string().optional().describe('the snapshot or archive; absent for a plain directory'),
  takenAt: utc,
});
export type BackupSource = Fact<typeof BackupSource>;

/** When the backup of a restore target was made, and how long after the one before it. */
export const BackupInterval = z.object({
  target: z.string(),
  savedAt: utc,
  seconds: duration.optional().describe('since the backup before it; absent if the storage shows none'),
});
export type BackupInterval = Fact<typeof BackupInterval>;
