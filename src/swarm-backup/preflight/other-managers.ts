// Makes sure that a restore does not create a second swarm next to a running one: probes every manager it knows of.
import { finding } from '../../support/errors.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';
import { probePeers, type Peer, parsePeers } from '../../lab/swarm/peers.ts';
import { readOwner } from './own-directory.ts';

const OTHERS_RUN =
  'Do not restore: a running manager has the current swarm state. Run `docker node ls` on that manager. If it lists the nodes, join this machine to the swarm ' +
  'with the command that `docker swarm join-token manager` prints there. If it reports that there is no leader, run `swarm-drill swarm backup` there, which ' +
  'explains how to keep that state. To roll back to the backup anyway, first shut down the other managers. They must never start again with their current swarm state.';

interface Looked {
  /** About what could not be proven. */
  readonly warnings: string[];
  /** Whether a machine that is no manager of this swarm answers at the address in the file. */
  readonly isAddressTaken: boolean;
}

/**
 * Probes every manager that the file or the directory here names. Asking this engine is not enough: locked, without a quorum or
 * stopped it lists no managers, and on a new disk it never knew them.
 * @param known the `state.json` of the file
 * @throws DrillError `others-alive`
 */
export async function requireOtherManagersGone(
  manager: Manager,
  { cluster, node, init, objects }: Manifest,
  known: string | undefined,
): Promise<Looked> {
  const owner = await readOwner(manager.root);
  // A machine with the address of the backed-up manager replaces it. Behind NAT, only its directory says who it is.
  const isBackedUp = node.addressIsOwn
    ? (await manager.addresses()).includes(node.address)
    : owner.nodeId === node.id;
  const isOther = ({ id }: Peer): boolean => (id === node.id ? !isBackedUp : id !== owner.nodeId);
  const peers = [
    { id: node.id, address: init.AdvertiseAddr },
    ...parsePeers(known),
    ...owner.managers,
  ].filter(isOther);
  const found = await probePeers(manager, peers, cluster.id);
  const nameOf = ({ id, address }: Peer): string =>
    [objects.nodes.find((one) => one.id === id)?.name, address].filter(Boolean).join(' at ');
  const alive = found.filter((one) => one.alive && isOther(one));
  if (alive.length > 0)
    throw finding(
      `other managers of the swarm are still running (${alive.map(nameOf).toSorted().join(', ')}): a restore would make two swarms with one identity`,
      { code: 'others-alive', hint: OTHERS_RUN },
    );
  const silent = found.flatMap((one) => (one.alive ? [] : [`${nameOf(one)} (${one.reason})`]));
  return {
    warnings: warnOfSilent(silent, cluster.managers),
    isAddressTaken: found.some((one) => !one.alive && one.isTaken && one.address === init.AdvertiseAddr),
  };
}

function warnOfSilent(silent: readonly string[], managers: number): string[] {
  if (silent.length > 0)
    return [
      `these managers did not answer: ${silent.join(', ')}. If one of them runs where this machine can't reach it, there are now two swarms with one identity`,
    ];
  if (managers === 1) return [];
  return [
    `the backup is from a swarm with ${managers} managers and does not contain the addresses of the others: none was probed`,
  ];
}
