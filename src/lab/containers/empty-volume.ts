// Restores into a volume before any service uses it. A restore that fails leaves nothing in it: no service may start on half of it.
import { isDeepStrictEqual } from 'node:util';
import type { VolumeInspection } from '../engine/api.ts';
import { EngineError, ignoreNotFound, isConflict } from '../engine/errors.ts';
import { seconds } from '../../support/clock.ts';
import { finding } from '../../support/errors.ts';
import { isWaitTimeout, waitUntil } from '../../support/poll.ts';
import { withRollback } from '../../support/with-cleanup.ts';
import {
  createDefined,
  definitionOf,
  isPlain,
  requireSameKind,
  type VolumeDefinition,
} from './volume-definition.ts';
import { FIRST_ENTRY, inspectVolume, isBindMount, runAsRoot, runInVolume, type Volume } from './volume.ts';

/** The definition that the volume had. What is not known is not compared. */
export interface VolumeToRestore extends Partial<VolumeDefinition> {
  /** The name that it had. */
  readonly volume?: string;
}

/** Creates the volume as it was, unless it exists. @throws DrillError as `requireSameKind` and `createDefined` */
export async function createVolume(
  volume: Volume,
  wanted: VolumeToRestore,
): Promise<VolumeInspection | undefined> {
  if (isBindMount(volume)) await volume.node.exec(['mkdir', '-p', volume.name]);
  const existing = await inspectVolume(volume);
  if (existing) requireSameKind(volume, existing, wanted);
  else await createDefined(volume, wanted);
  return existing;
}

const NOT_EMPTIED = 'volume-not-emptied';
const EMPTYING_LIMIT = seconds(120);

/**
 * Creates the volume and runs `fill`. When that fails, the volume is as before: empty, or not there.
 * @throws DrillError `volume-not-empty` when it has files already; as `createVolume`; what `fill` throws
 */
export async function restoreIntoEmptyVolume<T>(
  volume: Volume,
  wanted: VolumeToRestore,
  fill: () => Promise<T>,
): Promise<T> {
  const existing = await createVolume(volume, wanted);
  try {
    // One that was just created has no files, unless its options mount it from elsewhere.
    if (existing || !isPlain(wanted)) await requireEmpty(volume, wanted);
  } catch (error) {
    // Only its definition: what it is mounted from stays. The volume of a plugin may be more than that.
    if (!existing && (wanted.driver ?? 'local') === 'local') await removeVolume(volume);
    throw error;
  }
  if (existing) await restoreLabels(volume, existing, wanted);
  const undo = async (): Promise<void> => {
    await emptyVolume(volume);
    // As it was before. What still uses it finds an empty one.
    if (!existing && isPlain(wanted)) await removeVolume(volume).catch(() => undefined);
  };
  return withRollback(fill, undo, { code: NOT_EMPTIED, limit: EMPTYING_LIMIT });
}

async function requireEmpty(volume: Volume, { options = {} }: VolumeToRestore): Promise<void> {
  const { node, name } = volume;
  const reading = runInVolume(volume, '/volume', FIRST_ENTRY, 'volume-unreadable');
  const found = await reading.catch((cause: unknown) => {
    if (!(cause instanceof EngineError)) throw cause;
    throw finding(`the node ${node.name} can't mount the volume ${name}`, {
      code: 'volume-not-mounted',
      node: node.name,
      hint: `The volume needs a disk or network share${options['device'] === undefined ? '' : `, which its \`device\` option gives as "${options['device']}"`}. In the drill's code, make that disk or share available to ${node.name} before the restore.`,
      cause,
    });
  });
  if (found !== '')
    throw finding(`volume ${name} is not empty on ${node.name}, so nothing was restored into it`, {
      code: 'volume-not-empty',
      node: node.name,
      hint: "In the drill's code, restore the volume before you start the services that write to it. Or restore with `operator.restoreWhileStopped()`, which first stops the service and empties the volume.",
    });
}

/** The labels of a volume can't be changed. One that is empty and local loses nothing when it is created again. */
async function restoreLabels(
  volume: Volume,
  existing: VolumeInspection,
  { volume: name, labels }: VolumeToRestore,
): Promise<void> {
  const definition = definitionOf(existing);
  if (labels === undefined || name !== volume.name || definition.driver !== 'local') return;
  if (isDeepStrictEqual(definition.labels, { ...labels })) return;
  await removeVolume(volume);
  await createDefined(volume, { ...definition, labels });
}

/** Waits: the engine removes the container that read it a moment later. @throws DrillError with `code` */
export async function removeVolume({ node, name }: Volume, code = 'volume-in-use'): Promise<void> {
  await waitUntil(
    `the volume ${name} to be free`,
    async () => {
      await ignoreNotFound(node.engine.volumes.remove(name));
      return { done: true };
    },
    { limit: REMOVE_LIMIT, blame: 'finding' },
  ).catch((cause: unknown) => {
    const isInUse = isWaitTimeout(cause) && isConflict(cause.cause);
    const why = isInUse ? ', because a container still uses it' : '';
    throw finding(`volume ${name} can't be removed from ${node.name}${why}`, {
      code,
      node: node.name,
      hint:
        code === 'volume-in-use'
          ? `The restore has to remove this volume. In the drill's code, first remove the containers on ${node.name} that use the volume: \`docker ps --all --quiet --filter volume=${name} | xargs -r docker rm --force\`.`
          : `This volume is the backup's temporary snapshot. Make sure that no container on ${node.name} uses the snapshot, so that \`docker volume rm ${name}\` succeeds.`,
      // The wait and the engine would only say the same again.
      cause: isInUse ? undefined : cause,
    });
  });
}
export const REMOVE_LIMIT = seconds(30);

/** @throws DrillError `volume-not-emptied` */
export async function emptyVolume(volume: Volume): Promise<void> {
  const { node, name } = volume;
  const emptied = await runAsRoot(volume, '/volume', ['find', '/volume', '-mindepth', '1', '-delete']);
  if (emptied.exitCode !== 0)
    throw finding(`volume ${name} could not be emptied on ${node.name}`, {
      code: NOT_EMPTIED,
      node: node.name,
      hint: "The drill has to delete the volume's files, so that no service starts on old or partly restored data. Make sure that the volume is writable and that no container writes to it. The drill's report shows why the deletion failed.",
      output: emptied.stderr,
    });
}
