// Whether the vault shares anything with the swarm, and whether it is still the vault from before the disaster.
import { connect } from '../../../../lab/engine/connect.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { containerParts, type ContainerParts } from '../../../../lab/vault/host/host.ts';
import type { Vault } from '../../../../lab/vault/vault.ts';

type NodeParts = ContainerParts & { readonly name: string };

/**
 * Records what swarm and vault consist of now. The check compares every container, volume and network of the swarm with the vault's,
 * and the vault of now with that of later.
 */
export async function vaultIsolatedFromSwarm(vault: Vault, swarm: Swarm): Promise<Check> {
  const engine = connect(swarm.site.lab.host);
  const [nodes, then] = await Promise.all([
    Promise.all(swarm.nodes.map(async ({ name, id }) => ({ name, ...(await containerParts(engine, id)) }))),
    vault.parts(),
  ]);
  return {
    kind: 'vault-isolated',
    name: 'vault isolated from the swarm',
    required: true,
    covers: [],
    doesNotProve: 'that your own backups are stored away from your production machines',
    observe: () => isIsolated(vault, then, nodes),
  };
}

async function isIsolated(
  vault: Vault,
  then: readonly ContainerParts[],
  swarm: readonly NodeParts[],
): Promise<Observation> {
  const [now, gateway] = await Promise.all([vault.parts(), vault.host.gatewayParts()]);
  const differences = swarm.flatMap((node) => [
    ...(then.some(({ container }) => container === node.container)
      ? [`${node.name}: its container is the vault's`]
      : []),
    ...(['volumes', 'networks'] as const).flatMap((kind) =>
      node[kind]
        .filter((one) => then.some((host) => host[kind].includes(one)))
        .map((one) => `${node.name}: shares the ${kind.slice(0, -1)} ${one} with the vault`),
    ),
  ]);
  const isSame = ({ container, startedAt }: ContainerParts, host?: ContainerParts): boolean =>
    container === host?.container && startedAt === host.startedAt;
  if (!then.every((host, index) => isSame(host, now[index])))
    differences.push('vault: created or started again since the backup');
  // The gateway is on both networks, which is its purpose; what passes through it must not stay in it.
  differences.push(...gateway.volumes.map((one) => `gateway: has the volume ${one}`));
  const compared = swarm.reduce(
    (sum, { volumes, networks }) => sum + 1 + volumes.length + networks.length,
    2,
  );
  return {
    compared,
    differences,
    detail:
      `${compared} containers, volumes and networks were checked: the swarm and the vault must not share any; the vault was started at ${then[0]?.startedAt}` +
      (gateway.volumes.length === 0
        ? ''
        : '; the container that connects the swarm to the vault has a volume'),
  };
}
