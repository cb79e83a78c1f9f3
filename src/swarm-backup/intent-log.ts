// The intent log, a file next to the swarm directory: the operation in progress, so that the next command can undo one that was
// killed half-way, and which backup was restored last.
import { z } from 'zod';
import { parseIntentLog } from '../formats/swarm/intent-log.ts';
import { pinnedServicesSchema } from '../formats/swarm/pins.ts';
import { DrillError, reasonOf } from '../support/errors.ts';
import { ownerOf } from '../support/owner.ts';
import type { DataRoot } from './engine/manager.ts';
import { SWARM } from './file/node-key.ts';

export const INTENT_LOG = 'swarm-drill.json';

/** What has to run again when the engine was stopped. */
const runningSchema = z.object({
  /** Those that are not tasks, the oldest first. */
  containers: z.array(z.object({ id: z.string(), name: z.string() })),
  /** Those that have to be unpinned. */
  services: pinnedServicesSchema.optional(),
});

/** `engine`: whether the engine may be stopped, or may run on a directory that is not to stay. */
const operationSchema = z.discriminatedUnion('what', [
  z.object({
    what: z.literal('backup'),
    since: z.string(),
    engine: z.boolean(),
    part: z.string().optional(),
    /** The raft snapshot interval before it was changed, while it may be changed. */
    snapshotInterval: z.int().min(0).optional(),
    running: runningSchema.optional(),
  }),
  z.object({
    what: z.literal('restore'),
    since: z.string(),
    engine: z.boolean(),
    /** Where the old directory is moved to. */
    previous: z.string(),
    /** Where the copy is unpacked before it replaces the old one. */
    staging: z.string(),
    /** Whether the node key of an autolocked swarm may be in the copy unsealed. */
    unsealed: z.boolean().optional(),
    running: runningSchema.optional(),
  }),
]);
const intentLogSchema = z.object({
  operation: operationSchema.optional(),
  /** The process that is at it. */
  owner: z.string().optional(),
  restored: z
    .object({ id: z.string(), cluster: z.string(), node: z.string(), at: z.string(), previous: z.string() })
    .optional(),
});
type IntentLog = z.infer<typeof intentLogSchema>;
export type Operation = z.infer<typeof operationSchema>;
export type RestoreOperation = Extract<Operation, { what: 'restore' }>;

/** @throws DrillError `intent-log-damaged` */
export async function readIntentLog(root: DataRoot): Promise<IntentLog> {
  const text = await root.read(INTENT_LOG);
  if (text === undefined) return {};
  try {
    return intentLogSchema.parse(parseIntentLog(text));
  } catch (cause) {
    throw new DrillError(`${root.path}/${INTENT_LOG} is damaged: ${reasonOf(cause)}`, {
      code: 'intent-log-damaged',
      cause,
      hint: `A backup or restore may have been interrupted: swarm-drill records their progress in this file. Check that Docker runs and that ${root.path}/${SWARM} holds the swarm state that you want, then remove the damaged file.`,
    });
  }
}

/** Records the operation that is about to begin or, without one, that it is complete. */
export async function writeIntentLog(root: DataRoot, change: IntentLog): Promise<void> {
  const { restored } = await readIntentLog(root);
  const owner = ownerOf(process.pid);
  await root.write(INTENT_LOG, JSON.stringify({ restored, ...(change.operation && { owner }), ...change }));
}

/** A time as a part of a directory's name: `20261219T020030Z`. */
export const stampOf = (time: string): string => `${time.slice(0, 19).replaceAll(/[-:]/g, '')}Z`;
