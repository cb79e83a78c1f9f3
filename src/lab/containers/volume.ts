// A volume on a node: what methods of several rooms ask of one before they read or fill it.
import type { Readable } from 'node:stream';
import type { ContainerSummary, VolumeInspection } from '../engine/api.ts';
import { ignoreNotFound } from '../engine/errors.ts';
import { createTool } from '../tool-container.ts';
import type { Method } from '../../model/method.ts';
import { finding } from '../../support/errors.ts';
import type { Node } from '../swarm/node/node.ts';
import type { Swarm } from '../swarm/swarm.ts';
import { outputOrThrow, runSidecar, type SidecarResult } from './sidecar.ts';
import { requireRestorable } from './volume-definition.ts';

/** A volume by its full name (stacks prefix names) on the node that holds it. */
export interface Volume {
  readonly swarm: Swarm;
  readonly node: Node;
  readonly name: string;
}

/** A method that backs a whole volume up and restores it into an empty one. */
export type VolumeMethod = Method<Volume, Volume, void>;

/** Whether the name is the host path of a bind mount. */
export const isBindMount = ({ name }: Pick<Volume, 'name'>): boolean => name.startsWith('/');

/** Returns what the engine knows of the volume; undefined when there is none. A directory is described as a plain local volume. */
export async function inspectVolume({
  node,
  name,
}: Omit<Volume, 'swarm'>): Promise<VolumeInspection | undefined> {
  if (!isBindMount({ name })) return ignoreNotFound(node.engine.volumes.inspect(name));
  const found = await node.exec(['sh', '-c', '[ ! -d "$0" ] || echo directory', name]);
  return found === ''
    ? undefined
    : { Name: name, Driver: 'local', Mountpoint: name, Labels: null, Options: null };
}

/**
 * Inspects the volume to back up, before anything mounts it: a mount by name creates a missing volume, and the backup of an empty
 * one succeeds.
 * @throws DrillError `no-volume`, `empty-volume`, `volume-in-memory`, `cluster-volume`
 */
export async function requireFilledVolume(volume: Volume): Promise<VolumeInspection> {
  const inspection = await inspectVolume(volume);
  if (!inspection)
    throw finding(
      isBindMount(volume)
        ? `${volume.name} on ${volume.node.name} does not exist or is not a directory`
        : `volume ${volume.name} does not exist on ${volume.node.name}`,
      {
        code: 'no-volume',
        node: volume.node.name,
        hint: isBindMount(volume)
          ? `In the drill's code, specify a directory that exists on ${volume.node.name}. The backup methods for volumes cannot back up a single file.`
          : "In the drill's code, use the volume's full name, including the stack prefix, e.g. shop_uploads.",
      },
    );
  requireRestorable(volume, inspection);
  if ((await runInVolume(volume, '/volume:ro', FIRST_ENTRY, 'volume-unreadable')) === '')
    throw finding(`volume ${volume.name}: nothing to back up, it is empty on ${volume.node.name}`, {
      code: 'empty-volume',
      node: volume.node.name,
      hint: 'Check which volume the service mounts, and on which node its tasks run.',
    });
  return inspection;
}

/** Prints nothing for an empty volume. */
export const FIRST_ENTRY = ['find', '/volume', '-mindepth', '1', '-printf', 'x', '-quit'];

/** Lists all containers that mount the volume, also those that have ended. */
export const listVolumeUsers = ({ node, name }: Omit<Volume, 'swarm'>): Promise<ContainerSummary[]> =>
  node.engine.containers.list({ all: true, filters: { volume: [name] } });

export const containerName = ({ Names, Id }: ContainerSummary): string => Names[0]?.slice(1) ?? Id;

/** Runs `argv` as root in a sidecar that mounts the volume. The caller judges the exit code. */
export const runAsRoot = <T = string>(
  { swarm, node, name }: Volume,
  mount: '/volume' | '/volume:ro',
  argv: readonly string[],
  { input = '', read }: { input?: string | Readable; read?: (stdout: Readable) => Promise<T> } = {},
): Promise<SidecarResult<T>> =>
  runSidecar(
    node,
    { image: swarm.imageOf('tools'), user: '0:0', argv, volumes: { [name]: mount }, input },
    read,
  );

/** The same, but returns its output. @throws DrillError with `code` if it fails */
export const runInVolume = async (
  volume: Volume,
  mount: '/volume' | '/volume:ro',
  argv: readonly string[],
  code: string,
): Promise<string> => outputOrThrow(argv[0] ?? '', volume.node, code, await runAsRoot(volume, mount, argv));

/** A volume that is filled before its service starts. */
export interface ServiceVolume extends Volume {
  /** Of the service. */
  readonly image: string;
  /** Where the service mounts the volume. */
  readonly mountedAt: string;
}

/** Has the engine fill an empty volume with the files, the owner and the mode that the image has, as for the first container of the service. */
export async function prepareVolume({ node, name, image, mountedAt }: ServiceVolume): Promise<void> {
  // The engine copies nothing into a folder of the machine.
  if (isBindMount({ name })) return;
  const id = await createTool(node.engine, { image, argv: ['true'], volumes: { [name]: mountedAt } });
  await node.engine.containers.remove(id);
}
