// Checks one requirement on a real machine. It stops the restore only if Docker would refuse to start the service.
import { isIPv4 } from 'node:net';
import type { NetworkInspection } from '../../lab/engine/api.ts';
import type { Need } from '../../pipeline/deploy/requirement.ts';
import { contains, overlap } from '../../pipeline/deploy/subnets.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import { hasPath } from '../machine/run-script.ts';
import type { Probes } from './requirements-probes.ts';

interface Unmet {
  readonly state: 'stop' | 'note';
  readonly reason: string;
  readonly fix: string;
}

type NeedOf<Kind extends Need['kind']> = Extract<Need, { readonly kind: Kind }>;

const NOT_CHECKED: Unmet = {
  state: 'note',
  reason: 'not checked',
  fix: 'Check this requirement yourself: a service may not start without it.',
};

const unmet = (reason: string, remedy: string): Unmet => ({
  state: 'stop',
  reason,
  fix: `Change the compose file, or ${remedy}`,
});

const missing = (remedy: string): Unmet => unmet('not found on this machine', remedy);

/** Returns undefined if the machine meets the requirement. */
export async function checkNeed(need: Need, machine: Machine, probes: Probes): Promise<Unmet | undefined> {
  const { NCPU, Runtimes } = machine.info;
  switch (need.kind) {
    case 'address':
    case 'interface':
      return checkHostNetwork(need, machine, probes);
    case 'device':
      if (await hasPath(machine, need.path)) return undefined;
      return {
        ...missing('attach the device and load its driver.'),
        state: need.isOptional ? 'note' : 'stop',
      };
    case 'cpus':
      return need.count <= NCPU ? undefined : unmet(`this machine has ${NCPU}`, 'use a larger machine.');
    case 'runtime':
      if (Runtimes && need.name in Runtimes) return undefined;
      // A containerd shim, such as io.containerd.kata.v2, works without being registered.
      return need.name.includes('.')
        ? NOT_CHECKED
        : missing('install the runtime and add it to daemon.json.');
    case 'driver':
      if (await hasDriver(need, machine, probes)) return undefined;
      return missing('install and enable the driver with `docker plugin install`.');
    case 'subnet':
      return checkSubnet(need, machine, await probes.networks());
    case 'fixed-address':
      return checkFixedAddress(need, machine, await probes.networks());
    case 'manual':
      return NOT_CHECKED;
  }
}

async function checkHostNetwork(
  need: NeedOf<'address' | 'interface'>,
  { info }: Machine,
  probes: Probes,
): Promise<Unmet | undefined> {
  // On these engines, a container in the host network does not see the machine's interfaces.
  if (
    info.SecurityOptions?.some((one) => ['name=rootless', 'name=userns'].includes(one)) ||
    info.OperatingSystem.includes('Docker Desktop')
  )
    return NOT_CHECKED;
  const { bindable, interfaces } = await probes.hostNetwork();
  if (need.kind === 'interface')
    return interfaces.includes(need.name)
      ? undefined
      : missing('create the interface. `ip link` lists the existing ones.');
  return bindable.some((subnet) => contains(subnet, need.address))
    ? undefined
    : missing('assign the address to this machine.');
}

async function hasDriver(
  { type, name }: NeedOf<'driver'>,
  machine: Machine,
  probes: Probes,
): Promise<boolean> {
  if (machine.info.Plugins?.[type]?.includes(name)) return true;
  if ((await probes.plugins()).some((plugin) => [name, `${name}:latest`].includes(plugin))) return true;
  // The engine discovers a legacy plugin on first use, at one of these paths.
  const paths = [
    `/run/docker/plugins/${name}.sock`,
    `/run/docker/plugins/${name}/${name}.sock`,
    ...['/etc', '/usr/lib'].flatMap((root) =>
      ['spec', 'json'].map((extension) => `${root}/docker/plugins/${name}.${extension}`),
    ),
  ];
  return (await Promise.all(paths.map((path) => hasPath(machine, path)))).includes(true);
}

const subnetsOf = ({ IPAM }: NetworkInspection): string[] =>
  (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);

function checkSubnet(
  { network, subnet }: NeedOf<'subnet'>,
  machine: Machine,
  networks: readonly NetworkInspection[],
): Unmet | undefined {
  const other = networks
    .filter(({ Name, Scope, ConfigOnly }) => Name !== network && Scope === 'local' && !ConfigOnly)
    .find((one) => subnetsOf(one).some((taken) => overlap(subnet, taken)));
  if (!other) return undefined;
  return unmet(
    `it overlaps the network ${other.Name} (${subnetsOf(other).join(', ')})`,
    other.Name === 'bridge'
      ? 'change the subnet of the default bridge with `bip` in daemon.json.'
      : `remove that network if nothing needs it: ${dockerOn(machine, 'network', 'rm', other.Name)}`,
  );
}

/** The restore would create a missing external network with an arbitrary subnet. */
function checkFixedAddress(
  { network, address }: NeedOf<'fixed-address'>,
  machine: Machine,
  networks: readonly NetworkInspection[],
): Unmet | undefined {
  const existing = networks.find(({ Name }) => Name === network);
  if (existing && subnetsOf(existing).some((subnet) => contains(subnet, address))) return undefined;
  const example = isIPv4(address)
    ? `, for example: ${dockerOn(machine, 'network', 'create', '--subnet', address.replace(/\d+$/, '0/24'), network)}`
    : '.';
  return existing
    ? unmet(
        `that network has ${subnetsOf(existing).join(', ') || 'no subnet'}`,
        `remove the network and recreate it with production's subnet${example}`,
      )
    : unmet('that network does not exist', `create the network with production's subnet${example}`);
}
