// Finds where a mount's files are now, for every kind of drill with fixtures. Replicas on several nodes have a copy each.
import type { Volume } from '../../../../lab/containers/volume.ts';
import { ignoreNotFound } from '../../../../lab/engine/errors.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import { finding } from '../../../../support/errors.ts';
import { homeOf, type Session, volumeOf } from '../../../deploy/session.ts';
import type { VolumeLocation } from '../files/manifest.ts';
import { type DataMount, isSamePath } from './data-mounts.ts';
import { inspectContainers, isRunning, type StackContainer } from './service-containers.ts';

/** A mount of one service, or a volume or host path with the node that was planned for it. */
type MountAddress =
  | Pick<DataMount, 'source' | 'place'>
  | { readonly source: string; readonly place?: undefined; readonly planned: Node };

/** `name` is the volume or host path to mount. */
interface Location extends VolumeLocation {
  readonly hostPath: string;
}

interface Users {
  /** Whether other services also count if they only read the mount, or are backup sidecars. Default false. */
  readonly withReaders?: boolean;
}

/**
 * Returns the copies that the containers mount, each once. Only a container knows the name of an anonymous volume, or the directory that
 * a runbook deployed from.
 */
function findMounted(
  { source, place }: MountAddress,
  containers: readonly StackContainer[],
  { withReaders = false }: Users = {},
): Location[] {
  const all = containers.flatMap(({ node, service, inspection }) =>
    inspection.Mounts.filter(({ Name, Source, Destination, RW }) =>
      service.fullName === place?.service.fullName
        ? isSamePath(Destination, place.path)
        : (Name ?? Source) === source && (withReaders || (RW && service.backsUp === undefined)),
    ).map(({ Name, Source }) => ({ node, name: Name ?? Source, hostPath: Source })),
  );
  return [...new Map(all.map((one) => [`${one.node.name} ${one.name}`, one])).values()];
}

/** Returns the copy of a running container on the node, or else that of the newest stopped one. */
export function locateInContainers(
  node: Node,
  mount: MountAddress,
  containers: readonly StackContainer[],
): Location | undefined {
  const here = containers.filter((one) => one.node === node);
  return findMounted(mount, [...here.filter(isRunning), ...here])[0];
}

/** Returns the copy on a node, whether or not a container uses it. Creates nothing, whereas mounting a missing volume or directory would. */
export async function locateOn(
  node: Node,
  mount: MountAddress,
  containers: readonly StackContainer[],
): Promise<Location | undefined> {
  const inUse = locateInContainers(node, mount, containers);
  const name = inUse?.name ?? mount.source;
  if (name.startsWith('/')) {
    const printed = await node.exec(['sh', '-c', 'test ! -e "$0" || echo exists', name]);
    return printed === '' ? undefined : { node, name, hostPath: name };
  }
  if (inUse) return inUse;
  const volume = await ignoreNotFound(node.engine.volumes.inspect(name));
  return volume && { node, name, hostPath: volume.Mountpoint };
}

/** Returns the node that was planned for the data. */
export function plannedNode(session: Session, mount: MountAddress): Node {
  if (!mount.place) return mount.planned;
  const { kind, service } = mount.place;
  return kind === 'volume' ? volumeOf(session, mount.source).node : homeOf(session, [service.fullName]);
}

/**
 * Returns the application's copies, starting with that of the planned node: those of running containers, or else of stopped ones, or else
 * the planned one. An anonymous volume without a container has none.
 */
export function locateInUse(
  session: Session,
  mount: MountAddress,
  containers: readonly StackContainer[],
  users?: Users,
): VolumeLocation[] {
  const home = plannedNode(session, mount);
  const running = findMounted(mount, containers.filter(isRunning), users);
  const found =
    running.length > 0
      ? running
      : session.swarm.nodes.flatMap((node) => locateInContainers(node, mount, containers) ?? []);
  if (found.length > 0) return found.toSorted((a, b) => Number(b.node === home) - Number(a.node === home));
  return mount.place?.kind === 'anonymous' ? [] : [{ node: home, name: mount.source }];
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
      const found = await locateOn(node, mount, containers);
      if (found) copies.push({ swarm, node, name: found.name });
    }
  }
  return copies;
}

/** For a TypeScript drill, whose `seed` may also fill the copy of a service that only reads it. */
export const locateMount = async (session: Session, mount: MountAddress): Promise<VolumeLocation[]> =>
  locateInUse(session, mount, await inspectContainers(session), { withReaders: true });

/** Returns the first copy of a mount. @param written its name in a compose file or in the swarm */
export async function locateNamed(session: Session, written: string): Promise<Volume> {
  const volume = volumeOf(session, written);
  const [copy] = await locateMount(session, { source: volume.name, planned: volume.node });
  return { ...volume, node: copy?.node ?? volume.node };
}

/**
 * Returns the copy that replaces the one of `node`: its own, or that of a node which had no files.
 * @param nodes the nodes whose copies had files
 * @throws DrillError `replica-lost`, a finding, if there is none
 */
export async function successorOf(
  session: Session,
  mount: DataMount,
  nodes: readonly string[],
  node: string,
): Promise<VolumeLocation> {
  const now = await locateMount(session, mount);
  const own = (one: string): VolumeLocation | undefined => now.find((copy) => copy.node.name === one);
  const moved = nodes.filter((one) => !own(one));
  const found = own(node) ?? now.filter((copy) => !nodes.includes(copy.node.name))[moved.indexOf(node)];
  if (found) return found;
  throw finding(
    `${mount.name}: after the restore, no replica has a copy of this mount to replace the copy that was on ${node}`,
    {
      code: 'replica-lost',
    },
  );
}
