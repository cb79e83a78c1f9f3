// Finds, from the compose files alone, the services that Swarm may start away from their data.
import type { ServiceFacts } from '../../../../../project/compose/facts.ts';
import { mountedBy, overlap } from '../../../../../project/drill-file/early-services.ts';
import { isOfHost } from '../../../../../project/mounts/data.ts';
import { allowedNodes, hostOf } from '../../../../deploy/nodes.ts';
import { servicesOf, type Stacks } from '../../../../deploy/session.ts';
import { isLocalVolume } from '../../../../deploy/shared-storage.ts';
import type { DataMount } from '../../stack/data-mounts.ts';

/** A service that its constraints allow on a node where its volume is empty. */
export interface Movable {
  readonly service: ServiceFacts;
  readonly volume: DataMount;
  readonly isBackup: boolean;
  /** The node with the data. */
  readonly home: string;
  readonly others: readonly string[];
  /** A bind mount with data. Swarm refuses a task on a node that lacks it, and the drill can't know which nodes have it. */
  readonly directory: DataMount | undefined;
}

/** A global service is in none of the lists: its tasks never move. */
export interface Placement {
  /** The services with data. */
  readonly compared: number;
  readonly movable: readonly Movable[];
  /** Data that is right only if every node that can start its services has the same. */
  readonly shared: readonly DataMount[];
  /** Services that are pinned only if production, like the lab, has one node that meets their constraints. */
  readonly selected: readonly ServiceFacts[];
}

/** @param data the mounts with data @param jobServices the services in which the backup job runs */
export function findPlacement(
  read: Pick<Stacks, 'stacks' | 'leftOut' | 'nodes'>,
  data: readonly DataMount[],
  jobServices: readonly string[],
): Placement {
  const { stacks, nodes } = read;
  const isLocal = ({ source }: DataMount): boolean => isLocalVolume(stacks, source);
  const users = servicesOf(read).flatMap((service) => {
    const isBackup = service.backsUp !== undefined || jobServices.includes(service.fullName);
    const sources = mountedBy(service, stacks);
    const mounts = data.filter((mount) => sources.some((source) => reaches(source, mount, isBackup)));
    const isPlaced = service.mode.startsWith('replicated') && mounts.length > 0 && nodes.nodes.length > 1;
    return isPlaced ? { service, isBackup, mounts, allowed: allowedNodes(service, nodes) } : [];
  });
  const movable = users.flatMap(({ service, isBackup, mounts, allowed }) => {
    const directory = mounts.find(
      (one) => isDirectory(one) && mountedBy(service, stacks).includes(one.source),
    );
    const found = mounts.filter(isLocal).flatMap((volume) => {
      const owner = volume.place.service;
      const home = nodes.homes.get(owner.fullName) ?? '';
      const others = allowed.length > 1 ? allowed.filter((node) => node !== home) : otherHost(service, owner);
      return others.length > 0 ? { service, volume, isBackup, home, others, directory } : [];
    });
    return found.slice(0, 1);
  });
  const free = users.filter(({ allowed }) => allowed.length > 1);
  return {
    compared: users.length,
    movable,
    shared: [...new Set(free.flatMap(({ mounts }) => mounts.filter((mount) => !isLocal(mount))))],
    selected: users
      .filter((one) => !free.includes(one) && !hostOf(one.service))
      .map(({ service }) => service),
  };

  /** The lab puts services of different hosts on one node if they may share storage, so no comparison would show this. */
  function otherHost(service: ServiceFacts, owner: ServiceFacts): string[] {
    const [own, owners] = [hostOf(service), hostOf(owner)];
    const isTogether = nodes.homes.get(service.fullName) === nodes.homes.get(owner.fullName);
    const differs = own?.field === owners?.field && own?.value.toLowerCase() !== owners?.value.toLowerCase();
    return own && differs && isTogether ? [own.value] : [];
  }
}

const isDirectory = ({ place }: DataMount): boolean => place.kind === 'bind';

/** A backup job may read all data through a directory of the host. Other services with such a mount only monitor the host. */
function reaches(source: string, mount: DataMount, isBackup: boolean): boolean {
  if (mount.place.kind === 'anonymous' || (isOfHost(source) && !isBackup)) return false;
  const onHost = isDirectory(mount) ? mount.source : `/var/lib/docker/volumes/${mount.source}`;
  return source === mount.source || overlap(source, onHost);
}
