// Whether the vault shares anything with the swarm, and whether it is still the vault from before the disaster.
import { connect } from '../../../../lab/engine/connect.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import { observed } from '../../../../model/observation.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { containerParts, type ContainerParts } from '../../../../lab/vault/host/host.ts';
import type { Vault } from '../../../../lab/vault/vault.ts';
import { describeIsolation, DOES_NOT_PROVE, found, NAME_OF_ISOLATION } from './wording.ts';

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
    name: NAME_OF_ISOLATION,
    required: true,
    covers: [],
    doesNotProve: DOES_NOT_PROVE.isolation,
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
      ? [found('vault-shares-container', { subject: node.name })]
      : []),
    ...(['volumes', 'networks'] as const).flatMap((kind) =>
      node[kind]
        .filter((one) => then.some((host) => host[kind].includes(one)))
        .map((one) =>
          kind === 'volumes'
            ? found('vault-shares-volume', { subject: node.name, volume: one })
            : found('vault-shares-network', { subject: node.name, network: one }),
        ),
    ),
  ]);
  const isSame = ({ container, startedAt }: ContainerParts, host?: ContainerParts): boolean =>
    container === host?.container && startedAt === host.startedAt;
  if (!then.every((host, index) => isSame(host, now[index]))) differences.push(found('vault-restarted'));
  // The gateway is on both networks, which is its purpose; what passes through it must not stay in it.
  differences.push(...gateway.volumes.map((volume) => found('vault-gateway-has-volume', { volume })));
  const compared = swarm.reduce(
    (sum, { volumes, networks }) => sum + 1 + volumes.length + networks.length,
    2,
  );
  const detail = describeIsolation({
    compared,
    startedAt: then[0]?.startedAt,
    gatewayHasVolume: gateway.volumes.length > 0,
  });
  return observed({ compared, differences, detail });
}
