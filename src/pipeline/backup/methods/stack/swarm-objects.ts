// The objects of a swarm as its API returns them: what both methods of this folder read, store and compare.
import type { ServiceSpec } from '../../../../lab/engine/api.ts';
import { inspectUnlistedNetworks } from '../../../../lab/swarm/inventory.ts';
import { mapReferences } from '../../../../lab/swarm/service/service-spec.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';

export type SwarmObjects = Awaited<ReturnType<typeof readSwarmObjects>>;

export async function readSwarmObjects(swarm: Swarm) {
  const { engine } = await swarm.manager();
  const [services, all, configs, secrets, nodes] = await Promise.all([
    engine.services.list(),
    engine.networks.list(),
    engine.configs.list(),
    engine.secrets.list(),
    engine.nodes.list(),
  ]);
  const networks = all.filter(({ Scope }) => Scope === 'swarm');
  networks.push(...(await inspectUnlistedNetworks(engine, services, networks)));
  return {
    services,
    /** Of swarm scope; includes `host` and `bridge` when a service names them. */
    networks,
    configs,
    secrets,
    nodes,
  };
}

export type NodeObjects = Awaited<ReturnType<typeof readNodeObjects>>[number];

/** Returns what exists on one node only, for each. One whose engine does not answer has nothing that can be compared. */
export const readNodeObjects = (swarm: Swarm) =>
  Promise.all(
    swarm.nodes.map(async ({ name: node, engine }) => ({
      node,
      /** Also the default bridges. */
      networks: await engine.networks.list({ scope: ['local'] }).catch(() => []),
      volumes: await engine.volumes.list().catch(() => []),
    })),
  );

/** Returns the names of all objects but nodes by their ids. */
export const namesById = ({ services, networks, configs, secrets }: SwarmObjects): Map<string, string> =>
  new Map([
    ...networks.map(({ Id, Name }) => [Id, Name] as const),
    ...[...services, ...configs, ...secrets].map(({ ID, Spec }) => [ID, Spec.Name] as const),
  ]);

/** Returns what services refer to, by kind and name: `secret token`. */
export function referencesOf(services: Iterable<ServiceSpec>): ReadonlySet<string> {
  const references = new Set<string>();
  for (const spec of services)
    mapReferences(spec, (kind, name) => {
      references.add(`${kind} ${name}`);
      return name;
    });
  return references;
}
