// Finds where a mount's files are now. Replicas on several nodes have a copy each.
import { posix } from 'node:path';
import type { VolumeLocation } from '../files/manifest.ts';
import { finding } from '../../../../support/errors.ts';
import { homeOf, type Session, volumeOf, volumesInUse } from '../../../deploy/session.ts';
import type { DataMount } from './data-mounts.ts';
import { inspectContainers, isRunning } from './service-containers.ts';

/** Returns the copies in use, starting with the node that was planned for the data. An anonymous volume without a container has none. */
export async function locateMount(session: Session, { source, place }: DataMount): Promise<VolumeLocation[]> {
  if (place.kind === 'volume') {
    const inUse = await volumesInUse(session, source);
    return inUse.length > 0 ? inUse : [volumeOf(session, source)];
  }
  // Only the container knows the name of an anonymous volume, or the directory that a runbook deployed from.
  const all = await inspectContainers(session, [place.service]);
  const containers = all.some(isRunning) ? all.filter(isRunning) : all.slice(0, 1);
  const found = new Map<string, VolumeLocation>();
  for (const { node, inspection } of containers)
    for (const { Destination, Source, Name: name = Source } of inspection.Mounts)
      if (posix.relative(Destination, place.path) === '') found.set(`${node.name} ${name}`, { node, name });
  const home = homeOf(session, [place.service.fullName]);
  if (all.length === 0 && place.kind === 'bind') return [{ node: home, name: source }];
  return [...found.values()].sort((a, b) => Number(b.node === home) - Number(a.node === home));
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
