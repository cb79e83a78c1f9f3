// The network cards of this host: which one takes an address, and whether a neighbour has one of its addresses, too.
import { readFile } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { runProgram } from '../../support/program/command.ts';
import { isInRange } from '../../lab/swarm/service/placement.ts';
import type { HostNetwork, Twin } from './manager.ts';

interface CardAddress {
  readonly card: string;
  readonly address: string;
  /** With the size of its subnet: `10.0.0.5/24`. */
  readonly cidr: string;
  readonly mac: string;
}

/** The engine's own networks lead to no other machine. */
const OF_ENGINE = /^(?:docker|br-|veth)/;

/** How long a neighbour has to answer, in ms. */
const NEIGHBOUR_PATIENCE = 1000;

const listAddresses = (): CardAddress[] =>
  Object.entries(networkInterfaces()).flatMap(([card, own = []]) =>
    own.flatMap(({ address, cidr, mac, internal }) =>
      cidr && !internal && !OF_ENGINE.test(card) ? { card, address, cidr, mac } : [],
    ),
  );

export const hostNetwork: HostNetwork = { adviseToTake, findTwin };

async function adviseToTake(address: string): Promise<string> {
  const all = listAddresses().filter((one) => isIPv6(one.address) === isIPv6(address));
  const near = all.find(({ cidr }) => isInRange(address, cidr));
  if (near)
    return `add ${address} to this host: \`ip address add ${address}/${near.cidr.split('/')[1]} dev ${near.card}\``;
  const usual = await findDefaultCard();
  const far = all.find(({ card }) => card === usual) ?? all[0];
  const add = `add ${address} to this host: \`ip address add ${address}/${isIPv6(address) ? 128 : 32} dev ${far?.card ?? 'lo'}\``;
  if (!far) return add;
  return `${add}. The address is outside this host's subnet, so each other node needs a route: \`ip route add ${address} via ${far.address}\``;
}

const findDefaultCard = async (): Promise<string | undefined> =>
  /^(\S+)\s+0{8}\s/m.exec(await readFile('/proc/net/route', 'utf8').catch(() => ''))?.[1];

/**
 * Has the kernel ask its neighbours who has the address. It needs another address in that subnet: a machine ignores questions that come from
 * its own.
 */
async function findTwin(address: string): Promise<Twin | undefined> {
  const all = listAddresses();
  const own = all.find((one) => one.address === address);
  const asker = all.find(({ card, cidr }) => card === own?.card && isInRange(address, cidr));
  if (!own || !asker || asker === own || isIPv6(address)) return undefined;
  const { card, cidr, mac } = own;
  const neighbour = (...args: string[]): Promise<string> =>
    // Older versions of ip can't ask, and a host may have none.
    runProgram('ip', ['-4', 'neighbour', ...args, 'dev', card]).catch(() => '');
  await neighbour('delete', address);
  await neighbour('replace', address, 'use', 'nud', 'none');
  await sleep(NEIGHBOUR_PATIENCE);
  const [, hardware] = /lladdr (\S+)/.exec(await neighbour('show', address)) ?? [];
  await neighbour('delete', address);
  // In clouds and behind proxies, one card answers for every address.
  if (hardware === undefined || hardware === mac || (await neighbour('show')).includes(hardware))
    return undefined;
  return { hardware, release: `ip address del ${cidr} dev ${card}` };
}
