// What the compose files require of a machine. The code that adapts them to the lab reports a requirement for each thing that it removes.

export type Need =
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'interface'; readonly name: string }
  /** `isOptional`: Docker starts the container without it. */
  | { readonly kind: 'device'; readonly path: string; readonly isOptional: boolean }
  | { readonly kind: 'cpus'; readonly count: number }
  | { readonly kind: 'runtime'; readonly name: string }
  | { readonly kind: 'driver'; readonly type: 'Log' | 'Volume' | 'Network'; readonly name: string }
  /** `network` is the name in the engine. */
  | { readonly kind: 'subnet'; readonly network: string; readonly subnet: string }
  | { readonly kind: 'fixed-address'; readonly network: string; readonly address: string }
  /** Only the operator can check it. `what` goes into reports, so it must not quote driver options. */
  | { readonly kind: 'manual'; readonly what: string };

export interface Requirement {
  readonly of: 'service' | 'volume' | 'network';
  /** The key in the compose file. */
  readonly name: string;
  readonly need: Need;
}

/** Records a difference between the lab and production, and what a real machine needs because of it. */
export type ReportChange = (difference: string, ...needs: readonly Need[]) => void;

export const manual = (what: string): Need => ({ kind: 'manual', what });

export const requiredBy = (of: Requirement['of'], name: string, needs: readonly Need[]): Requirement[] =>
  needs.map((need) => ({ of, name, need }));

export const needsOfLogDriver = (name: string): Need[] => [
  { kind: 'driver', type: 'Log', name },
  ...(name === 'journald' ? [] : [manual(`access to its ${name} log server`)]),
];

/** Every host has the wildcard and IPv4 loopback addresses. */
export const needsOfHostAddress = (address: string): Need[] =>
  ['', '0.0.0.0', '::'].includes(address) || address.startsWith('127.') ? [] : [{ kind: 'address', address }];

/** Docker creates a VLAN interface such as `eth0.10` itself, if `eth0` exists. */
export const needsOfNetworkDriver = (name: string, { parent }: Readonly<Record<string, string>>): Need[] => [
  { kind: 'driver', type: 'Network', name },
  ...(parent ? [{ kind: 'interface', name: parent.replace(/\.\d+$/, '') } as const] : []),
];

/** Returns the object of a sentence that begins with "needs". */
export function describeNeed(need: Need): string {
  switch (need.kind) {
    case 'address':
      return `the host address ${need.address}`;
    case 'interface':
      return `the network interface ${need.name}`;
    case 'device':
      return `the device ${need.path}`;
    case 'cpus':
      return `at least ${need.count} CPUs`;
    case 'runtime':
      return `the container runtime ${need.name}`;
    case 'driver':
      return `the ${need.type.toLowerCase()} driver ${need.name}`;
    case 'subnet':
      return `the subnet ${need.subnet} to be free`;
    case 'fixed-address':
      return `the address ${need.address} in the external network ${need.network}`;
    case 'manual':
      return need.what;
  }
}
