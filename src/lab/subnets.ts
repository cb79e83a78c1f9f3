// The subnets that drills may take on an engine. `run` and `doctor` both ask here.
import { BlockList } from 'node:net';
import type { Engine } from './engine/engine.ts';

/**
 * Each has sixteen /24 subnets, from 240 on. Docker gives its 14th network all of 172.31.0.0/16, and never uses 198.18.0.0/15, which is
 * reserved for tests (RFC 2544). Engines in nodes use others: 172.17 and 172.18 for bridges, 10.0.0.0/8 for overlays.
 */
const RANGES = ['172.31', '198.18'];

export const NO_SUBNET = {
  reason: 'no subnet is free for a drill',
  hint: `Remove Docker networks that overlap ${RANGES.map((range) => `${range}.240.0/20`).join(' or ')}.`,
};

/** Returns the first three numbers of each /24 subnet that no network of the engine overlaps. */
export async function listFreeSubnets(engine: Engine): Promise<string[]> {
  const networks = await engine.networks.list();
  return freeBeside(
    networks.flatMap(({ IPAM }) => (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? [])),
  );
}

/** @param taken in CIDR notation */
export function freeBeside(taken: readonly string[]): string[] {
  const used = new BlockList();
  for (const [address = '', bits = '32'] of taken.map((subnet) => subnet.split('/')))
    if (!address.includes(':')) used.addSubnet(address, Math.min(24, Number(bits)));
  return RANGES.flatMap((range) =>
    Array.from({ length: 16 }, (_, index) => `${range}.${240 + index}`),
  ).filter((prefix) => !used.check(`${prefix}.0`));
}
