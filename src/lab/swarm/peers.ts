// Probes managers of a swarm at their port: the TLS certificate names the node and its cluster.
import type { Duplex } from 'node:stream';
import { connect, type PeerCertificate } from 'node:tls';
import { z } from 'zod';
import { type Seconds, seconds } from '../../support/clock.ts';
import { reasonOf } from '../../support/errors.ts';
import type { Node } from './node/node.ts';
import { scaled } from '../../support/timeout-scale.ts';

export interface Prober {
  /** @throws if nothing accepts the connection */
  dial(address: string, port: number): Promise<Duplex>;
}

export interface Peer {
  readonly id: string;
  /** E.g. `10.0.0.2:2377`. */
  readonly address: string;
}

/** Whether a running manager of the cluster answers, or why that is unknown. */
type PeerStatus = Peer & ({ readonly alive: true } | Silent);

interface Silent {
  readonly alive: false;
  readonly reason: string;
  /** Whether some machine has answered at its address, if only with a refusal. */
  readonly isTaken: boolean;
}

const listed = z.array(z.object({ node_id: z.string(), addr: z.string() }));

export const GREETING_LIMIT: Seconds = seconds(5);

/** Reads the managers from a node's `state.json`; returns none if it is damaged. */
export function parsePeers(state: string | undefined): Peer[] {
  try {
    return listed
      .parse(JSON.parse(state ?? '[]'))
      .map(({ node_id, addr }) => ({ id: node_id, address: addr }));
  } catch {
    return [];
  }
}

/** Probes each address once for a manager of the cluster. */
export function probePeers(
  prober: Prober,
  peers: readonly Peer[],
  clusterId: string,
  limit = GREETING_LIMIT,
): Promise<PeerStatus[]> {
  const byAddress = new Map(peers.map((peer) => [peer.address, peer]));
  return Promise.all(
    [...byAddress.values()].map(async (peer): Promise<PeerStatus> => {
      try {
        const { subject } = await readCertificate(prober, peer.address, limit);
        // Not the CA, which may have been rotated. The id of a cluster never changes.
        return subject.O === clusterId && subject.OU === 'swarm-manager'
          ? { ...peer, id: String(subject.CN), alive: true }
          : { ...peer, alive: false, reason: 'something else answers there', isTaken: true };
      } catch (error) {
        const isTaken = (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
        return { ...peer, alive: false, reason: reasonOf(error), isTaken };
      }
    }),
  );
}

/** Asks the manager at `address` (`10.0.0.2:2377`) for the id of its cluster. @throws if none answers */
export const readClusterId = async (prober: Prober, address: string): Promise<string> =>
  String((await readCertificate(prober, address, GREETING_LIMIT)).subject.O);

/** `10.0.0.2:2377` to `10.0.0.2`; removes the brackets of IPv6. */
export const hostOf = (address: string): string =>
  address.slice(0, address.lastIndexOf(':')).replaceAll(/[[\]]/g, '');

export interface LostNode {
  readonly name: string;
  /** Where it looks for a manager in vain; undefined if it knows none. */
  readonly address?: string;
}

/** Returns each node that looks for a manager at another address than these, once for each such address, or knows none. */
export async function listLostNodes(
  nodes: readonly Node[],
  addresses: readonly string[],
): Promise<LostNode[]> {
  const found = nodes.map(async ({ name, engine }): Promise<LostNode[]> => {
    const known = ((await engine.info()).Swarm.RemoteManagers ?? []).map(({ Addr }) => hostOf(Addr));
    if (known.length === 0) return [{ name }];
    return known.filter((address) => !addresses.includes(address)).map((address) => ({ name, address }));
  });
  return (await Promise.all(found)).flat();
}

/** Returns `listLostNodes` as reasons of a wait. */
export const findLostNodes = async (
  nodes: readonly Node[],
  addresses: readonly string[],
): Promise<string[]> =>
  (await listLostNodes(nodes, addresses)).map(({ name, address }) =>
    address === undefined
      ? `${name}: knows no manager`
      : `${name}: looks for a manager at ${address}, but no manager has that address`,
  );

async function readCertificate(prober: Prober, address: string, usual: Seconds): Promise<PeerCertificate> {
  const limit = scaled(usual);
  const port = Number(address.slice(address.lastIndexOf(':') + 1));
  const connection = await prober.dial(hostOf(address), port);
  const { promise, resolve, reject } = Promise.withResolvers<undefined>();
  const late = setTimeout(() => reject(new Error(`no answer within ${limit} s`)), limit * 1000);
  const secured = connect({ socket: connection, rejectUnauthorized: false }, () => resolve(undefined));
  secured.once('error', reject).once('close', () => reject(new Error('the connection was closed')));
  try {
    await promise;
    return secured.getPeerCertificate();
  } finally {
    clearTimeout(late);
    secured.destroy();
    connection.destroy();
  }
}
