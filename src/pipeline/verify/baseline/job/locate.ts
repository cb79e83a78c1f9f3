// Finds a node's copy of a mount, whether or not a container uses it.
import { ignoreNotFound } from '../../../../lab/engine/errors.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import { type DataMount, isSamePath } from '../stack/data-mounts.ts';
import { isRunning, type StackContainer } from '../stack/service-containers.ts';

type MountAddress = Pick<DataMount, 'source' | 'place'>;

export interface Location {
  /** The volume name or host path to mount. */
  readonly source: string;
  readonly hostPath: string;
}

/** Only the container knows the name of an anonymous volume, or the directory that a runbook deployed from. */
export function locateInContainers(
  node: Node,
  mount: MountAddress,
  containers: readonly StackContainer[],
): Location | undefined {
  const found = containers
    .filter((one) => one.node === node)
    .toSorted((a, b) => Number(isRunning(b)) - Number(isRunning(a)))
    .flatMap(({ service, inspection }) =>
      inspection.Mounts.filter(({ Name, Source, Destination, RW }) =>
        service.fullName === mount.place.service.fullName
          ? isSamePath(Destination, mount.place.path)
          : RW && service.backsUp === undefined && (Name ?? Source) === mount.source,
      ),
    )
    .at(0);
  return found && { source: found.Name ?? found.Source, hostPath: found.Source };
}

/** Creates nothing, whereas mounting a missing volume or directory would. */
export async function locate(
  node: Node,
  mount: MountAddress,
  containers: readonly StackContainer[],
): Promise<Location | undefined> {
  const inUse = locateInContainers(node, mount, containers);
  const { source } = inUse ?? mount;
  if (source.startsWith('/')) {
    const printed = await node.exec(['sh', '-c', 'test ! -e "$0" || echo exists', source]);
    return printed === '' ? undefined : { source, hostPath: source };
  }
  if (inUse) return inUse;
  const volume = await ignoreNotFound(node.engine.volumes.inspect(source));
  return volume && { source, hostPath: volume.Mountpoint };
}
