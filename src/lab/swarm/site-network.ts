// The internal network of a site, without a route out.
import type { Labels } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { listFreeSubnets, NO_SUBNET } from '../subnets.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import type { NodeIdentity, NodeRole } from './node/container.ts';

const FIRST_ADDRESS: Readonly<Record<NodeRole, number>> = { manager: 11, worker: 31 };
const FIRST_SERVER = 200;
const GATEWAY = 250;
const HELPER = 251;

export type SiteAddresses = ReturnType<typeof addressesIn>;

/** Addresses in the subnet `prefix.0/24`. A node keeps its address in every swarm of the site, since a forced new cluster needs the old one. */
function addressesIn(prefix: string) {
  const assigned = new Map<string, string>();
  const next = { ...FIRST_ADDRESS };
  const servers = new Set<string>();
  /** Gives the node another address in all later swarms, too. @param address default: an unused one @returns it */
  const change = ({ name, role }: NodeIdentity, address = `${prefix}.${next[role]++}`): string => {
    assigned.set(name, address);
    return address;
  };
  return {
    of: (node: NodeIdentity): string => assigned.get(node.name) ?? change(node),
    change,
    /** Of a machine that is no node. */
    ofServer: (name: string): string => `${prefix}.${FIRST_SERVER + [...servers.add(name)].indexOf(name)}`,
    gateway: `${prefix}.${GATEWAY}`,
    /** Of the container that mounts the disks of all nodes. */
    helper: `${prefix}.${HELPER}`,
  };
}

/**
 * Creates the network in the first free subnet. Another drill may take one meanwhile, so each is tried.
 * @throws DrillError `no-subnet`
 */
export async function createSiteNetwork(
  engine: Engine,
  name: string,
  labels: Labels,
): Promise<SiteAddresses> {
  const refusals: string[] = [];
  for (const prefix of await listFreeSubnets(engine)) {
    try {
      await engine.networks.create({
        Name: name,
        Driver: 'bridge',
        Internal: true,
        Labels: labels,
        IPAM: { Config: [{ Subnet: `${prefix}.0/24` }] },
      });
      return addressesIn(prefix);
    } catch (error) {
      refusals.push(`${prefix}.0/24: ${reasonOf(error)}`);
    }
  }
  throw new DrillError([NO_SUBNET.reason, ...refusals].join('; '), {
    code: 'no-subnet',
    hint: NO_SUBNET.hint,
  });
}
