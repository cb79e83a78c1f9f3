// Network specs for comparing swarms, and for creating a network again.
import type { NetworkInspection, NetworkSpec } from '../engine/api.ts';
import { commandLine } from '../../support/program/shell.ts';

/** Whether it is the `host` or `bridge` network for services, which every swarm has. */
export const isPredefined = ({ Labels }: Pick<NetworkInspection, 'Labels'>): boolean =>
  Labels?.['com.docker.swarm.predefined'] === 'true';

/** VXLAN ids of an overlay, one per subnet. The engine reports assigned and requested ids alike. */
export const TUNNEL_IDS = 'com.docker.network.driver.overlay.vxlanid_list';

/** The lowest id that engines assign. A lower one was requested. */
const FIRST_ASSIGNED_ID = 4096;

const REQUESTED =
  'Name Driver Attachable Internal Ingress EnableIPv4 EnableIPv6 IPAM Labels ConfigFrom'.split(' ');

/** Returns what is needed to create the network again, VXLAN ids included. */
export function toNetworkSpec(network: NetworkSpec): NetworkSpec {
  const ConfigFrom = network.ConfigFrom?.Network ? network.ConfigFrom : undefined;
  const entries = Object.entries({ ...network, ConfigFrom }).filter(
    ([name, value]) => REQUESTED.includes(name) && value !== undefined && value !== null,
  );
  return { ...(Object.fromEntries(entries) as unknown as NetworkSpec), Options: { ...network.Options } };
}

/** Returns what to compare between swarms, whatever their engine versions: VXLAN ids only if they were requested. */
export function toComparableNetwork(network: NetworkSpec): NetworkSpec {
  const { EnableIPv4, ...others } = toNetworkSpec(network);
  // Engines before 28 always have IPv4, and don't report it.
  const spec = EnableIPv4 === false ? { ...others, EnableIPv4 } : others;
  return mayBeAssigned(spec) ? withoutTunnelIds(spec) : spec;
}

/** The command that creates the network, without VXLAN ids. */
export function createNetworkCommand(network: NetworkSpec): string {
  const { Name, Driver, Ingress, ConfigOnly, EnableIPv6, IPAM, Labels } = network;
  const settings = (
    flag: string,
    values: Readonly<Partial<Record<string, string>>> | null | undefined,
  ): string[] => Object.entries(values ?? {}).flatMap(([name, value]) => [flag, `${name}=${value ?? ''}`]);
  return commandLine([
    ...['docker', 'network', 'create'],
    ...(ConfigOnly
      ? ['--config-only']
      : ['--driver', Driver || 'overlay', ...(Ingress ? ['--ingress'] : [])]),
    ...(EnableIPv6 ? ['--ipv6'] : []),
    ...(IPAM?.Driver && IPAM.Driver !== 'default' ? ['--ipam-driver', IPAM.Driver] : []),
    ...settings('--ipam-opt', IPAM?.Options),
    ...(IPAM?.Config ?? []).flatMap(({ Subnet, Gateway, IPRange, AuxiliaryAddresses }) => [
      ...(Subnet ? ['--subnet', Subnet] : []),
      ...(Gateway ? ['--gateway', Gateway] : []),
      ...(IPRange ? ['--ip-range', IPRange] : []),
      ...settings('--aux-address', AuxiliaryAddresses),
    ]),
    ...settings('--opt', withoutTunnelIds(network).Options),
    ...settings('--label', Labels),
    Name,
  ]);
}

export const tunnelIdsOf = ({ Options }: Pick<NetworkSpec, 'Options'>): string[] =>
  Options?.[TUNNEL_IDS]?.split(',') ?? [];

/** Whether the engine may have assigned its VXLAN ids. */
export const mayBeAssigned = (network: Pick<NetworkSpec, 'Options'>): boolean =>
  tunnelIdsOf(network).every((id) => Number(id) >= FIRST_ASSIGNED_ID);

export function withoutTunnelIds(network: NetworkSpec): NetworkSpec {
  const { [TUNNEL_IDS]: _, ...Options } = network.Options ?? {};
  return { ...network, Options };
}

export const subnetsOf = ({ IPAM }: Pick<NetworkSpec, 'IPAM'>): string[] =>
  (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);
