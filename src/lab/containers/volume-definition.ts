// The definition of a volume: driver, options and labels. A restore creates it as it was, or refuses before anything is touched.
import type { VolumeInspection } from '../engine/api.ts';
import { EngineError } from '../engine/errors.ts';
import { finding } from '../../support/errors.ts';
import { quoteNames } from '../../support/quote-names.ts';
import type { Node } from '../swarm/node/node.ts';

/** Part of an artifact's metadata. */
export type VolumeDefinition = ReturnType<typeof definitionOf>;

export const definitionOf = ({ Labels, Driver, Options }: VolumeInspection) => ({
  labels: { ...Labels },
  driver: Driver,
  /** As `docker volume create --opt` took them; those of a network file system may include a password. */
  options: { ...Options },
});

interface NamedVolume {
  readonly node: Node;
  readonly name: string;
}

/** @throws DrillError `volume-in-memory`, `cluster-volume` for a volume that no helper container can fill for a service */
export function requireRestorable(volume: NamedVolume, inspection: VolumeInspection): void {
  requireOnDisk(volume, definitionOf(inspection));
  if (inspection.ClusterVolume !== undefined)
    throw finding(`volume ${volume.name}: is a cluster volume, which Swarm creates through its CSI driver`, {
      code: 'cluster-volume',
      node: volume.node.name,
      hint: 'Back up this volume with snapshots of its storage system. swarm-drill cannot mount a cluster volume: only the tasks of a service can.',
    });
}

/** @throws DrillError `volume-in-memory` */
function requireOnDisk(
  { node, name }: NamedVolume,
  { driver = 'local', options = {} }: Partial<VolumeDefinition>,
): void {
  if (driver !== 'local' || options['type'] !== 'tmpfs') return;
  throw finding(`volume ${name}: is a tmpfs volume, so its data exists only in the memory of ${node.name}`, {
    code: 'volume-in-memory',
    node: node.name,
    hint: "Leave this volume out of the drill's `backup` function. A tmpfs volume is emptied when no container mounts it, so it cannot be restored before its service starts.",
  });
}

/** An engine creates such a volume for a name that it does not know. */
export const isPlain = ({ driver = 'local', options = {} }: Partial<VolumeDefinition>): boolean =>
  driver === 'local' && Object.keys(options).length === 0;

/**
 * Compares a volume that exists already with the one that was backed up. One with other options was created on purpose, e.g. for another
 * file server, and is used as it is.
 * @throws DrillError `other-volume`, `volume-in-memory`, `cluster-volume`
 */
export function requireSameKind(
  volume: NamedVolume,
  existing: VolumeInspection,
  { driver = 'local', options = {} }: Partial<VolumeDefinition>,
): void {
  requireRestorable(volume, existing);
  if (isPlain({ driver, options }) || !isPlain(definitionOf(existing))) return;
  const { node, name } = volume;
  throw finding(
    `volume ${name} already exists on ${node.name} with the driver "local" and no options, but the backed-up volume had ${describeKind({ driver, options })}`,
    {
      code: 'other-volume',
      node: node.name,
      hint: `In the drill's code, remove the existing volume and its data before the restore: \`await swarm.node('${node.name}').exec(['docker', 'volume', 'rm', '${name}'])\`. The restore then creates the volume with its original driver and options.`,
    },
  );
}

/** @throws DrillError `volume-not-created`, also when its driver is missing */
export async function createDefined(
  { node, name }: NamedVolume,
  { labels = {}, driver = 'local', options = {} }: Partial<VolumeDefinition>,
): Promise<void> {
  requireOnDisk({ node, name }, { driver, options });
  await node.engine.volumes
    .create({
      Name: name,
      Driver: driver,
      Labels: { ...labels },
      ...(Object.keys(options).length > 0 && { DriverOpts: { ...options } }),
    })
    .catch((cause: unknown) => {
      if (!(cause instanceof EngineError)) throw cause;
      throw finding(
        `volume ${name} can't be created on ${node.name} with the settings of the backed-up volume (${describeKind({ driver, options })})`,
        {
          code: 'volume-not-created',
          node: node.name,
          hint: `In the drill's code, install the volume driver on ${node.name} before the restore, or create the volume there with another driver or other options. To run a command on the node, call \`swarm.node('${node.name}').exec([...])\`.`,
          cause,
        },
      );
    });
}

/** Names the options alone: the value of any may be a password. */
function describeKind({ driver, options }: Pick<VolumeDefinition, 'driver' | 'options'>): string {
  const names = Object.keys(options);
  if (names.length === 0) return `the driver "${driver}"`;
  return `the driver "${driver}" and the ${names.length === 1 ? 'option' : 'options'} ${quoteNames(names)}`;
}
