// Creates a definition on a swarm with other ids, in the order in which objects depend on each other. Every error lists what was created before it.
import type { NetworkSpec } from '../../../../../lab/engine/api.ts';
import type { Engine } from '../../../../../lab/engine/engine.ts';
import { seconds } from '../../../../../support/clock.ts';
import { finding, reasonOf } from '../../../../../support/errors.ts';
import { waitUntil, type Answer } from '../../../../../support/poll.ts';
import { step } from '../../../../../support/trace.ts';
import { toComparableNetwork, tunnelIdsOf, withoutTunnelIds } from '../../../../../lab/swarm/network-spec.ts';
import { readLogins } from '../../../../../lab/swarm/registry-login.ts';
import { mapReferences, toComparableSpec } from '../../../../../lab/swarm/service/service-spec.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { findShortfalls } from '../compare.ts';
import type { SecretValues } from '../sealed-secrets.ts';
import { readSwarmObjects, type SwarmObjects } from '../swarm-objects.ts';
import { shareTunnels } from '../taken-networks.ts';
import { toDefinition, type SwarmDefinition } from './swarm-definition.ts';

/** How long the swarm may take to give a network its addresses. */
const ALLOCATION = seconds(10);

/** @param current existing objects, which are not changed */
export function swarmBuilder(
  swarm: Swarm,
  engine: Engine,
  desired: SwarmDefinition,
  current: SwarmDefinition,
) {
  const created: string[] = [];
  /** Specs of the networks that were created. */
  const networks = new Map<string, NetworkSpec>();
  const readyNodes = [...desired.nodes].filter(([host]) => current.nodes.get(host)?.ready);

  const stopped = (reason: string, cause?: unknown): Error =>
    finding(`could not recreate the services from the backup: ${reason}`, {
      code: 'rebuild-stopped',
      output: `created before the error: ${created.join(', ') || 'nothing'}`,
      isOwnOutput: true,
      hint:
        created.length === 0
          ? "Nothing was created in the swarm. Fix the cause, and run the drill again. If a subnet, port or name is already in use, make the drill's code restore to a fresh swarm."
          : "Fix the cause of this error, and restore to a fresh swarm. If the drill's code retries in the same swarm, it must first remove the objects that were already created. The drill's report lists them.",
      cause,
    });
  const refuseDifferences = (what: string, found: readonly string[]): void => {
    if (found.length > 0) throw stopped(`created ${what} differ from the export: ${found.join('; ')}`);
  };
  const create = async (what: string, body: () => Promise<unknown>): Promise<void> => {
    try {
      await body();
    } catch (cause) {
      throw stopped(`cannot create ${what}: ${reasonOf(cause)}`, cause);
    }
    created.push(what);
  };
  const waitForAddresses = async (name: string): Promise<void> => {
    const asked = async (): Promise<Answer<true>> => {
      const { Driver } = await engine.networks.inspect(name);
      return Driver === ''
        ? { notYet: 'none assigned yet; its subnet may already be in use' }
        : { done: true };
    };
    await waitUntil(`addresses for network ${name}`, asked, { limit: ALLOCATION, blame: 'finding' }).catch(
      (cause: unknown) => {
        throw stopped(reasonOf(cause), cause);
      },
    );
  };

  return {
    /** What was created so far, in order. */
    created,
    /** By host name, the labels of the export for ready nodes of this swarm. */
    labels: Object.fromEntries(readyNodes.map(([host, { labels }]) => [host, { ...labels }])),

    /** Networks without ids of tunnels come last: the engine must not assign an id that another network requests. */
    async createNetworks(): Promise<void> {
      const missing = [...desired.networks.values()].filter(({ Name }) => !current.networks.has(Name));
      const specs = missing.map((spec) => withFreeTunnels(spec, [...current.networks.values()]));
      for (const spec of specs.toSorted((a, b) => tunnelIdsOf(b).length - tunnelIdsOf(a).length)) {
        await create(`network ${spec.Name}`, () => engine.networks.create({ ...spec, Scope: 'swarm' }));
        await waitForAddresses(spec.Name);
        networks.set(spec.Name, spec);
      }
    },

    async createConfigs(): Promise<void> {
      for (const [name, spec] of desired.configs)
        if (!current.configs.has(name)) await create(`config ${name}`, () => engine.configs.create(spec));
    },

    async createSecrets(values: SecretValues): Promise<void> {
      for (const [name, spec] of desired.secrets) {
        const value = values.get(name);
        const Data = value && !spec.Driver ? { Data: Buffer.from(value).toString('base64') } : {};
        await create(`secret ${name}`, () => engine.secrets.create({ ...spec, ...Data }));
      }
    },

    async setAvailability(): Promise<void> {
      for (const { ID, Version, Spec, Description } of await engine.nodes.list()) {
        const Availability = desired.nodes.get(Description.Hostname)?.availability;
        if (Availability && Availability !== Spec.Availability)
          await create(`availability ${Availability} of ${Description.Hostname}`, () =>
            engine.nodes.update(ID, Version, { ...Spec, Availability }),
          );
      }
    },

    async setLabels(): Promise<void> {
      for (const [host, { labels }] of readyNodes)
        if (Object.keys(labels).length > 0)
          await create(`labels of ${host}`, () => swarm.label(host, labels));
    },

    /** Creates the services that are due and do not exist, then checks that the engine kept every setting. */
    async createServices(isDue: (name: string) => boolean): Promise<void> {
      const missing = [...desired.services].filter(([name]) => isDue(name) && !current.services.has(name));
      const ids = idsOf(await readSwarmObjects(swarm));
      const findLogin = await readLogins(await swarm.manager());
      for (const [name, portable] of missing) {
        const spec = mapReferences(
          portable,
          (kind, reference) => ids.get(`${kind} ${reference}`) ?? reference,
        );
        const login = await findLogin(spec.TaskTemplate.ContainerSpec?.Image ?? '');
        await create(`service ${name}`, () => engine.services.create(spec, login));
      }
      await step('compare the services with the export', async () => {
        const now = toDefinition(await readSwarmObjects(swarm));
        refuseDifferences('services', findShortfalls('service', missing, now.services, toComparableSpec));
      });
    },

    /** Reads back what the other steps created, and compares it with the export. */
    async compareObjects(compared: { readonly labels: boolean }): Promise<void> {
      const now = toDefinition(await readSwarmObjects(swarm));
      refuseDifferences('objects', [
        ...findShortfalls('network', networks, now.networks, toComparableNetwork),
        ...findShortfalls('config', desired.configs, now.configs),
        ...findShortfalls('secret', desired.secrets, now.secrets),
        ...findShortfalls('node', readyNodes, now.nodes, (node) => ({
          availability: node.availability,
          labels: compared.labels ? node.labels : {},
        })),
      ]);
    },
  };
}

/** Returns the spec without ids of tunnels if another network has one: the engine assigns others. */
const withFreeTunnels = (network: NetworkSpec, others: readonly NetworkSpec[]): NetworkSpec =>
  others.some((other) => shareTunnels(network, other)) ? withoutTunnelIds(network) : network;

/** Returns the ids of this swarm by kind and name: `secret token`. The engine knows `host` and `bridge` by name. */
const idsOf = ({ networks, secrets, configs, nodes }: SwarmObjects): ReadonlyMap<string, string> =>
  new Map([
    ...networks.map(({ Id, Name }) => [`network ${Name}`, Id] as const),
    ...secrets.map(({ ID, Spec }) => [`secret ${Spec.Name}`, ID] as const),
    ...configs.map(({ ID, Spec }) => [`config ${Spec.Name}`, ID] as const),
    ...nodes
      .filter(({ Status }) => Status.State === 'ready')
      .map(({ ID, Description }) => [`node ${Description.Hostname}`, ID] as const),
  ]);
