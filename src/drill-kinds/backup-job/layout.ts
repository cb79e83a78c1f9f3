// Where an application keeps its data, according to its compose files: which restore targets belong together,
// and on which node.
import { posix } from 'node:path';
import { isNetworkVolume } from '../../pipeline/deploy/shared-storage.ts';
import { type DataMount, loadsInto } from '../../pipeline/verify/baseline/stack/data-mounts.ts';
import { hasFilesToCompare } from '../../pipeline/verify/baseline/job/select-data.ts';
import { overlap } from '../../project/drill-file/early-services.ts';
import { copiesOf, isFromBackup, type StoredKind } from '../../project/drill-file/targets.ts';
import { findPath } from '../../project/mounts/lookup.ts';
import { usage } from '../../support/errors.ts';
import { suggestNames } from '../../support/nearest-name.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';

/** Restore targets that share a volume or a server. They are lost and restored together. */
export interface TargetGroup {
  /** Their keys in `restore`, as they are written. */
  readonly names: readonly string[];
  /** Their names in `ReadDrill.targets`. A key with several dumps has a target for each. */
  readonly targets: readonly string[];
  readonly mounts: readonly DataMount[];
  /** Full names of the database servers that have their data there. */
  readonly servers: readonly string[];
  readonly node: string;
}

export interface Layout {
  /** Empty with a runbook, which decides itself which backup goes into which mount. */
  readonly groups: readonly TargetGroup[];
  /** The mounts with data, whether or not they have a restore target. */
  readonly mounts: readonly DataMount[];
  /** Those of `mounts` that are on the disk of a node, and not on network storage. */
  readonly onDisks: readonly DataMount[];
  /** The nodes whose disks have data. */
  readonly dataNodes: readonly string[];
}

/** @param written the keys of `restore` @param all every mount of the application */
export function findLayout(read: ReadDrill, written: readonly string[], all: readonly DataMount[]): Layout {
  const { stacks, targets, nodes, runbook } = read;
  const homeOf = (services: readonly string[]): string =>
    services.flatMap((service) => nodes.homes.get(service) ?? [])[0] ?? 'manager-1';
  const single = (runbook ? [] : written).flatMap((name): TargetGroup[] => {
    const key = findPath(name, stacks);
    const own = targets.filter(isFromBackup).filter((one) => isOfEntry(one, key));
    const mounts = all.filter((mount) => own.some((target) => fills(target, mount)));
    const services = stacks.flatMap((stack) => stack.services);
    const servers = [
      ...services.filter((service) => own.some((target) => loadsInto(target, service))),
      ...mounts.flatMap(({ server }) => server ?? []),
    ].map(({ fullName }) => fullName);
    const node = homeOf(own.flatMap((target) => target.services));
    return own.length === 0
      ? []
      : [{ names: [name], targets: own.map((one) => one.name), mounts, servers, node }];
  });
  const mounts = all.filter((one) => (one.server ? one.disposable === undefined : hasFilesToCompare(one)));
  const onDisks = mounts.filter(({ source }) => !isNetworkVolume(stacks, source));
  const withData = new Set(onDisks.map(({ place }) => homeOf([place.service.fullName])));
  const dataNodes = nodes.nodes.map(({ name }) => name).filter((name) => withData.has(name));
  return { groups: single.reduce(addToGroups, []), mounts, onDisks, dataNodes };
}

const isOfEntry = (target: StoredKind, key: string): boolean =>
  target.name === key || (target.kind === 'dump' && target.name === `${key}/${target.databaseName}`);

function fills(target: StoredKind, { targets, source, server }: DataMount): boolean {
  if (targets.includes(target) || (server && loadsInto(target, server))) return true;
  const file = target.kind === 'dump' && target.file ? target.file.path : '';
  return copiesOf(target).some((copy) => overlap(posix.join(copy, file), source));
}

function addToGroups(groups: readonly TargetGroup[], added: TargetGroup): TargetGroup[] {
  const shares = ({ mounts, servers }: TargetGroup): boolean =>
    servers.some((one) => added.servers.includes(one)) ||
    mounts.some(({ source }) => added.mounts.some((other) => overlap(source, other.source)));
  return [...groups.filter((one) => !shares(one)), joinGroups([...groups.filter(shares), added])];
}

export const joinGroups = (groups: readonly TargetGroup[]): TargetGroup => ({
  names: groups.flatMap(({ names }) => names),
  targets: groups.flatMap(({ targets }) => targets),
  mounts: [...new Set(groups.flatMap(({ mounts }) => mounts))],
  servers: [...new Set(groups.flatMap(({ servers }) => servers))],
  node: groups[0]?.node ?? '',
});

/** @param where in the drill @throws DrillError `usage` for a name that is no restore target */
export function groupsOf({ groups }: Layout, names: readonly string[], where: string): TargetGroup[] {
  const known = groups.flatMap((group) => group.names);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined)
    return groups.filter((group) => group.names.some((name) => names.includes(name)));
  throw usage(
    `${where}: "${unknown}" is no restore target`,
    known.length > 0
      ? suggestNames(unknown, known)
      : 'Single targets can be restored only in a drill without a `runbook`: a runbook restores everything, on empty nodes.',
  );
}

/** Returns the targets whose data is lost with these nodes. Data on network storage survives. */
export function targetsOnDisks({ groups, mounts, onDisks }: Layout, nodes: readonly string[]): string[] {
  const survives = (group: TargetGroup): boolean =>
    group.mounts.some((one) => mounts.includes(one)) && !group.mounts.some((one) => onDisks.includes(one));
  return groups
    .filter((group) => nodes.includes(group.node) && !survives(group))
    .flatMap(({ names }) => names);
}

/** Returns the targets whose data is lost with the containers: it is in an anonymous volume, or in no volume. */
export const anonymousTargets = ({ groups }: Layout): string[] =>
  groups
    .filter(({ mounts }) => mounts.length === 0 || mounts.some(({ place }) => place.kind === 'anonymous'))
    .flatMap(({ names }) => names);
