// Compares IPv4 and IPv6 subnets in CIDR notation.
import { BlockList, isIP } from 'node:net';

export const startOf = (subnet: string): string => subnet.split('/')[0] ?? '';

export const overlap = (one: string, other: string): boolean =>
  contains(one, startOf(other)) || contains(other, startOf(one));

/** @param subnet may be a single address */
export function contains(subnet: string, address: string): boolean {
  const version = isIP(address);
  if (version === 0 || isIP(startOf(subnet)) !== version) return false;
  const [family, bits] = version === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const list = new BlockList();
  list.addSubnet(startOf(subnet), Number(subnet.split('/')[1] ?? bits), family);
  return list.check(address, family);
}
