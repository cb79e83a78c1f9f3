// The networks of a project in the lab: bridges of one node, with their own subnets where these are free.
import { isIPv4 } from 'node:net';
import type { ObjectFacts, StackFacts } from '../../../project/compose/facts.ts';
import { type Fields, fieldsOf, listOf, textOf } from '../../../project/compose/raw.ts';
import {
  manual,
  type Need,
  needsOfHostAddress,
  needsOfNetworkDriver,
  type ReportChange,
  requiredBy,
  type Requirement,
} from '../requirement.ts';
import { overlap, startOf } from '../subnets.ts';

/** @param taken subnets of the node */
export function adaptNetworks({ networks: written }: StackFacts, taken: readonly string[]) {
  const networks: Record<string, Fields> = {};
  /** Networks in which no service can keep its fixed address. */
  const readdressed = new Set<string>();
  const differences: string[] = [];
  const requirements: Requirement[] = [];
  for (const network of written) {
    const { name, fields, isExternal, driver = 'bridge', driverOptions } = network;
    const report: ReportChange = (difference, ...needs) => {
      differences.push(`${name}: ${difference}`);
      requirements.push(...requiredBy('network', name, needs));
    };
    if (isExternal) {
      networks[name] = fields;
      // No file says which subnet it has in production.
      readdressed.add(name);
      continue;
    }
    requirements.push(...requiredBy('network', name, needsOfAddresses(network)));
    const pools = listOf(fieldsOf(fields.ipam).config).filter((pool) => isIPv4(startOf(subnetOf(pool))));
    const clash = pools.map(subnetOf).find((subnet) => taken.some((other) => overlap(subnet, other)));
    if (driver !== 'bridge')
      report(`uses the bridge driver instead of ${driver}`, ...needsOfNetworkDriver(driver, driverOptions));
    if (fields.enable_ipv6 === true) report('has no IPv6', manual('IPv6 support'));
    if (clash !== undefined) {
      report(
        `uses a different subnet, because ${clash} overlaps with the lab's: its services have no fixed addresses`,
      );
      readdressed.add(name);
    }
    networks[name] = {
      name: fields.name,
      internal: fields.internal,
      labels: fields.labels,
      ...(driver === 'bridge' && {
        driver_opts: { ...fieldsOf(fields.driver_opts), [HOST_ADDRESS]: undefined },
      }),
      ...(clash === undefined && pools.length > 0 && { ipam: { config: pools } }),
    };
  }
  return { networks, readdressed, differences, requirements };
}

/** An address of production, on which ports are published. */
const HOST_ADDRESS = 'com.docker.network.bridge.host_binding_ipv4';

const subnetOf = (pool: unknown): string => textOf(fieldsOf(pool).subnet);

/** The subnets count even if they are free in the lab: another machine has other networks. */
function needsOfAddresses({ fullName, fields, driverOptions }: ObjectFacts): Need[] {
  const subnets = listOf(fieldsOf(fields.ipam).config).map(subnetOf).filter(Boolean);
  return [
    ...subnets.map((subnet): Need => ({ kind: 'subnet', network: fullName, subnet })),
    ...needsOfHostAddress(driverOptions[HOST_ADDRESS] ?? ''),
  ];
}
