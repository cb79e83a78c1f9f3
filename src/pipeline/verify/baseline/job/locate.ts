// Finds a node's copy of a mount, whether or not a container uses it.
import type { Volume } from '../../../../lab/containers/volume.ts';
import { ignoreNotFound } from '../../../../lab/engine/errors.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Session } from '../../../deploy/session.ts';
import { type DataMount, isSamePath } from '../stack/data-mounts.ts';
import { inspectContainers, isRunning, type StackContainer } from '../stack/service-containers.ts';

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

/** Returns the copies of the mounts on all nodes. @param options.inUse only those of running containers, if a mount has any */
export async function locateCopies(
  session: Session,
  mounts: readonly MountAddress[],
  { inUse = false }: { readonly inUse?: boolean } = {},
): Promise<Volume[]> {
  const { swarm } = session;
  const containers = await inspectContainers(session);
  const copies: Volume[] = [];
  for (const mount of mounts) {
    const using = swarm.nodes.filter(
      (node) => inUse && locateInContainers(node, mount, containers.filter(isRunning)),
    );
    for (const node of using.length > 0 ? using : swarm.nodes) {
      const found = await locate(node, mount, containers);
      if (found) copies.push({ swarm, node, name: found.source });
    }
  }
  return copies;
}
