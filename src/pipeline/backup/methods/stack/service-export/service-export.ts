// Service export: every service as `docker service inspect` returns it, with the networks, configs, secret names and node labels that
// services need. A restore creates them on a fresh swarm through the API; nothing of raft is copied, so all ids are new.
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import type { ArtifactReader, Limit, Method } from '../../../../../model/method.ts';
import { finding } from '../../../../../support/errors.ts';
import { step, operatorCommand } from '../../../../../support/trace.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { defineMethod } from '../../define.ts';
import { waitsForLabels } from '../node-constraints.ts';
import { unsealSecrets, type SealedSecrets, type SecretValues } from '../sealed-secrets.ts';
import { readNodeObjects, readSwarmObjects, type SwarmObjects } from '../swarm-objects.ts';
import { runPreflight, type Obstacle, type RebuildConditions } from './preflight.ts';
import { swarmBuilder } from './rebuild.ts';
import { toDefinition, type SwarmDefinition, usageOf } from './swarm-definition.ts';

/** The swarm to create services on. */
export interface RebuildTarget {
  /** A fresh swarm, with its nodes joined. */
  readonly swarm: Swarm;
  /** Read only when the export has secrets. */
  readonly secrets: SealedSecrets;
  /**
   * What waits for `release`, so that data can be restored first: node labels, all services, or the named services.
   * A service that starts before its volume exists gets an empty volume.
   */
  readonly holdBack?: 'node labels' | 'services' | readonly string[];
  /** By host name in the export, or by the id of a node, the host name that replaces it. */
  readonly hosts?: Readonly<Record<string, string>>;
  /** Services of the export that are not created. */
  readonly leaveOut?: readonly string[];
}

/** What was created. */
export interface RebuiltServices {
  /** What was created, in order: `network front`, `secret token`, `labels of worker-1`, `service web`. Grows with `release`. */
  readonly created: readonly string[];
  /** Why objects that no service uses were not created, one sentence each, e.g. a secret whose value nobody has. */
  readonly leftOut: readonly string[];
  /** By host name, the labels of the export, set or held back. */
  readonly labels: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Sets the labels or creates the services that were held back. Calling it again does nothing. */
  release(): Promise<void>;
}

const LIMITS: readonly Limit[] = [
  {
    sentence:
      "values of secrets: Docker's API does not return them, so the restore reads them from an age-encrypted file that you keep separately from this backup",
  },
  {
    sentence:
      'the cluster itself: its id, CA, join tokens, address pools and settings; all ids, virtual IPs and past tasks',
    loses: ['cluster identity'],
  },
  {
    sentence:
      'whether a Swarm job has already completed: the job runs again on the restored data, unless you list it in the `leaveOut` option of `restoreInto`',
  },
  {
    sentence:
      'what belongs to a node: volumes and their data, images, plugins, local networks, daemon configuration, registry logins',
  },
];

/** Each is one file of readable JSON. */
const KINDS = ['services', 'networks', 'configs', 'secrets', 'nodes'] as const;

/**
 * Exports services through the API of the swarm, and creates them again on a fresh swarm.
 *
 * The backup consists of `services.json`, `networks.json`, `configs.json`, `secrets.json` and `nodes.json`.
 *
 * The restore creates nothing if a secret's value, a node or an external volume is missing, a subnet or a secret's name
 * is taken, an object or volume exists with another definition, or a service runs a plugin. If Docker refuses an object
 * later, the error lists what was created: remove that before you try again.
 *
 * The restored objects are compared with the export. They may differ in these ways:
 * - All IDs are new. References are resolved by name.
 * - A published port that Docker chose becomes a fixed port.
 * - A network gets a new VXLAN ID if Docker chose the old one and that is in use.
 * - Nodes that were not `Ready` at the backup get no labels.
 * - Local networks are not restored, including those behind `--config-from`.
 */
export function serviceExport(): Method<Swarm, RebuildTarget, RebuiltServices> {
  return defineMethod({
    name: 'service export',
    limits: LIMITS,

    async backup(swarm, artifact) {
      const objects = await step('read services and what they need', () => readSwarmObjects(swarm));
      if (objects.services.length === 0)
        throw finding('the swarm has no service to back up', {
          code: 'nothing-to-export',
          hint: "In the drill's code, deploy the services before the backup, and check that the backup is made from the right swarm.",
        });
      for (const kind of KINDS)
        await artifact.put(`${kind}.json`, Readable.from([JSON.stringify(objects[kind], null, 2)]));
      return {};
    },

    async restore(artifact, { swarm, secrets, holdBack = [], hosts = {}, leaveOut = [] }) {
      const exported = await step('read the export', () => readExport(artifact));
      const wanted = withoutServices(leaveOut, toDefinition(exported, hosts));
      const objects = await step('read what the swarm has', () => readSwarmObjects(swarm));
      const current = toDefinition(objects);
      const values = await openSecrets(wanted, secrets);
      const namedServices = typeof holdBack === 'string' ? [] : holdBack;
      const isHeldBack = (name: string): boolean => holdBack === 'services' || namedServices.includes(name);
      const exportedServices = new Set(exported.services.map(({ Spec }) => Spec.Name));
      const conditions: RebuildConditions = {
        values,
        nodes: await readNodeObjects(swarm),
        startsAtOnce: (spec) =>
          !current.services.has(spec.Name) &&
          !isHeldBack(spec.Name) &&
          !(holdBack === 'node labels' && waitsForLabels(spec, objects.nodes)),
      };
      const isUsed = usageOf(wanted);
      const stops = ({ kind, name }: Obstacle): boolean => kind === 'service' || isUsed(kind, name);
      const obstacles = runPreflight(wanted, current, conditions);
      refuse([
        ...[...leaveOut, ...namedServices]
          .filter((name) => !exportedServices.has(name))
          .map(
            (name) =>
              `\`leaveOut\` or \`holdBack\` lists "${name}", but the export has no service with that name`,
          ),
        ...obstacles.filter(stops).map(({ reason }) => reason),
      ]);
      const unusable = obstacles.filter((one) => !stops(one));
      const desired = withoutUnusable(wanted, unusable);
      const leftOut = unusable.map(({ reason }) => reason);
      for (const reason of leftOut) await step(`leave out what no service uses: ${reason}`, () => undefined);

      const manager = await swarm.manager();
      const { engine } = manager;
      /** The CLI has no command that takes a specification; the engine's API does. */
      const posted = (kind: string) =>
        operatorCommand(
          manager,
          `curl --fail --unix-socket /var/run/docker.sock --json @<${kind}>.json http://docker/${kind}s/create  # for each ${kind}`,
        );
      const builder = swarmBuilder(swarm, engine, desired, current);
      await step('create networks', () => builder.createNetworks(), posted('network'));
      await step(
        'create configs and secrets',
        async () => {
          await builder.createConfigs();
          await builder.createSecrets(values);
        },
        operatorCommand(
          manager,
          'docker config create <name> <file>; docker secret create <name> <file>  # for each',
        ),
      );
      await step('set the availability of nodes', () => builder.setAvailability());
      if (holdBack !== 'node labels') await step('set node labels', () => builder.setLabels());
      await step('compare what was created with the export', () =>
        builder.compareObjects({ labels: holdBack !== 'node labels' }),
      );
      await step(
        'create services',
        () => builder.createServices((name) => !isHeldBack(name)),
        posted('service'),
      );
      let released: Promise<void> | undefined;
      return {
        created: builder.created,
        leftOut,
        labels: builder.labels,
        release: () =>
          (released ??= step('release what was held back', async () => {
            await builder.createServices(isHeldBack);
            if (holdBack === 'node labels') await builder.setLabels();
            await builder.compareObjects({ labels: true });
          })),
      };
    },
  });
}

async function readExport({ open }: Pick<ArtifactReader, 'open'>): Promise<SwarmObjects> {
  const lists = await Promise.all(KINDS.map(async (kind) => [kind, await json(open(`${kind}.json`))]));
  return Object.fromEntries(lists) as SwarmObjects;
}

/** A sealed file that can't be read stops the restore only if a service needs a value. */
async function openSecrets(wanted: SwarmDefinition, sealed: SealedSecrets): Promise<SecretValues> {
  const isUsed = usageOf(wanted);
  const withValue = [...wanted.secrets.values()].filter(({ Driver }) => !Driver);
  if (withValue.length === 0) return new Map();
  return step('open the sealed secrets', () => unsealSecrets(sealed)).catch((error: unknown) => {
    if (withValue.some(({ Name }) => isUsed('secret', Name))) throw error;
    return new Map();
  });
}

const withoutServices = (names: readonly string[], definition: SwarmDefinition): SwarmDefinition => ({
  ...definition,
  services: new Map([...definition.services].filter(([name]) => !names.includes(name))),
});

/** Returns the definition without the objects that can't be created. */
function withoutUnusable(wanted: SwarmDefinition, unusable: readonly Obstacle[]): SwarmDefinition {
  const usable = <T>(kind: Obstacle['kind'], objects: ReadonlyMap<string, T>): ReadonlyMap<string, T> =>
    new Map([...objects].filter(([name]) => !unusable.some((one) => one.kind === kind && one.name === name)));
  return {
    ...wanted,
    networks: usable('network', wanted.networks),
    configs: usable('config', wanted.configs),
    secrets: usable('secret', wanted.secrets),
    nodes: usable('node', wanted.nodes),
  };
}

function refuse(reasons: readonly string[]): void {
  if (reasons.length === 0) return;
  const all = [...new Set(reasons)].join('; ');
  throw finding(`cannot recreate the exported services in this swarm (nothing was created): ${all}`, {
    code: 'not-rebuildable',
    hint: "Fix each listed problem in the drill's code. If a secret has no value, add the value to the encrypted secrets file. If a node has a new host name, map the old name to the new one with the restore option `hosts`. To skip a service, list it in the restore option `leaveOut`.",
  });
}
