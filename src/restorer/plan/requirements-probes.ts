// Reads the facts of a machine that requirements are checked against. Each probe runs on first use, and at most once.
import type { NetworkInspection } from '../../lab/engine/api.ts';
import { once } from '../../support/once.ts';
import type { Machine } from '../machine/machine.ts';
import { runScript } from '../machine/run-script.ts';

interface HostNetwork {
  /** The addresses and subnets that a socket can bind to. */
  readonly bindable: readonly string[];
  readonly interfaces: readonly string[];
}

export interface Probes {
  readonly hostNetwork: () => Promise<HostNetwork>;
  readonly networks: () => Promise<readonly NetworkInspection[]>;
  /** Names of the enabled plugins, with their tags. */
  readonly plugins: () => Promise<readonly string[]>;
}

export const probesOf = (machine: Machine): Probes => ({
  hostNetwork: once(() => readHostNetwork(machine)),
  networks: once(() => machine.engine.networks.list()),
  plugins: once(async () =>
    (await machine.engine.plugins.list()).filter(({ Enabled }) => Enabled).map(({ Name }) => Name),
  ),
});

/** The helper image may have no `ip`, and the kernel may have no IPv6. */
const READ_NETWORK = `cat /proc/net/fib_trie
[ ! -e /proc/net/if_inet6 ] || cat /proc/net/if_inet6
grep -H . /proc/sys/net/ipv?/ip_nonlocal_bind
printf '%s\\n' /sys/class/net/*`;

async function readHostNetwork(machine: Machine): Promise<HostNetwork> {
  const text = await runScript(machine, {
    purpose: 'list the host addresses',
    text: READ_NETWORK,
    network: 'host',
  });
  const ipv4 = [...text.matchAll(/\|-- ([\d.]+)\n(?: +\/.*\n)*? +(\/\d+) host LOCAL/g)];
  const ipv6 = text.match(/^[\da-f]{32}/gm) ?? [];
  return {
    bindable: [
      ...ipv4.map(([, address = '', prefix = '']) => address + prefix),
      ...ipv6.map((hex) => hex.replaceAll(/.{4}(?!$)/g, '$&:')),
      // Hosts with a floating address allow binding to it while another host has it.
      ...(text.includes('ipv4/ip_nonlocal_bind:1') ? ['0.0.0.0/0'] : []),
      ...(text.includes('ipv6/ip_nonlocal_bind:1') ? ['::/0'] : []),
    ],
    interfaces: text.match(/(?<=^\/sys\/class\/net\/).+/gm) ?? [],
  };
}
