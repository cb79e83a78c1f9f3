// What a swarm file brings for the stacks of a drill, whether it all came back, and how production differs from the compose files.
import type { Member, ServiceInspection, ServiceSpec } from '../../../lab/engine/api.ts';
import type { Check } from '../../../model/check.ts';
import { observed } from '../../../model/observation.ts';
import { listObjects } from '../../../swarm-backup/engine/probe.ts';
import { type Manifest, missingObjects, type Objects } from '../../../swarm-backup/file/manifest.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ObjectFacts, StackFacts } from '../../../project/compose/facts.ts';
import type { NodePlan } from '../../deploy/nodes.ts';
import type { Session } from '../../deploy/session.ts';
import { describeSwarmFile, DOES_NOT_PROVE, found, NAME, UNLIKE_PRODUCTION } from './wording.ts';

const KINDS = ['secrets', 'configs', 'networks'] as const;

type Named = Pick<ObjectFacts, 'isExternal' | 'fullName'>;

const isKnown = (known: Objects, kind: (typeof KINDS)[number], { isExternal, fullName }: Named): boolean =>
  isExternal && known[kind].some(({ name }) => name === fullName);

/** Returns the stacks without the external objects that the swarm has: these need no value, and are not created. */
export function withoutKnown(
  stacks: readonly StackFacts[],
  known: Objects | undefined,
): readonly StackFacts[] {
  if (!known) return stacks;
  return stacks.map((stack) => ({
    ...stack,
    secrets: stack.secrets.filter((one) => !isKnown(known, 'secrets', one)),
    configs: stack.configs.filter((one) => !isKnown(known, 'configs', one)),
    networks: stack.networks.filter((one) => !isKnown(known, 'networks', one)),
  }));
}

interface Production {
  readonly services: readonly ServiceInspection[];
  readonly members: readonly Member[];
}

/** Returns how production differed from the drill, one sentence each. */
export function compareWithProduction(
  { services, members }: Production,
  stacks: readonly StackFacts[],
  { nodes }: Pick<NodePlan, 'nodes'>,
): string[] {
  const wanted = stacks.flatMap((stack) => stack.services);
  const others = services
    .map(({ Spec }) => Spec.Name)
    .filter((name) => !wanted.some(({ fullName }) => fullName === name));
  const labels = nodes.flatMap((node) => Object.entries(node.labels));
  return [
    ...wanted.flatMap(({ name, fullName, image }) => {
      const before = services.find(({ Spec }) => Spec.Name === fullName);
      if (!before) return [UNLIKE_PRODUCTION.newService(name)];
      const ran = imageOf(before);
      return ran === withoutDigest(image) ? [] : [UNLIKE_PRODUCTION.otherImage(name, ran, image)];
    }),
    ...labels
      .filter(([key, value]) => !members.some(({ Spec }) => Spec.Labels?.[key] === value))
      .map(([key, value]) => UNLIKE_PRODUCTION.newLabel(key, value)),
    ...(others.length > 0 ? [UNLIKE_PRODUCTION.notStarted(others.toSorted())] : []),
  ];
}

const withoutDigest = (image: string): string => image.split('@')[0] ?? '';

/** `docker stack deploy` adds a digest to the image, and keeps the name from the compose file in a label. */
const imageOf = ({ Spec }: ServiceInspection): string =>
  withoutDigest(
    Spec.Labels?.['com.docker.stack.image'] ?? Spec.TaskTemplate.ContainerSpec?.Image ?? 'no image',
  );

/** Checks that the swarm has what its file lists, except for the services: the compose files define them again. */
export const swarmCameBack = (swarm: Swarm, { cluster, objects, createdAt }: Manifest): Check => ({
  kind: 'swarm-of-file',
  name: NAME,
  required: true,
  doesNotProve: DOES_NOT_PROVE,
  covers: ['cluster identity', ...KINDS],
  async observe() {
    const { engine } = await swarm.manager();
    const [{ ID }, now] = await Promise.all([engine.swarm.inspect(), listObjects(engine)]);
    const missing = missingObjects({ ...objects, nodes: [], services: [] }, now).map(({ kind, name }) =>
      found('swarm-object-missing', { kind: kind.slice(0, -1), subject: name }),
    );
    return observed({
      compared: 1 + KINDS.reduce((sum, kind) => sum + objects[kind].length, 0),
      differences: [
        ...(ID === cluster.id ? [] : [found('swarm-id-changed', { expected: cluster.id, id: ID })]),
        ...missing,
      ],
      detail: missing[0] ?? describeSwarmFile(createdAt, objects),
    });
  },
});

const OTHER = { Name: 'swarm-drill-empty', Data: Buffer.from('empty').toString('base64') };

/**
 * Gives the services other secrets and configs than production had, for the run without any backup.
 * @param session with every service held back @param known what came from the swarm file
 */
export async function replaceValues({ swarm, stacks }: Session, known: Objects): Promise<void> {
  const lost = new Set(
    (['secrets', 'configs'] as const).flatMap((kind) =>
      stacks
        .flatMap((stack) => stack[kind])
        .filter((one) => isKnown(known, kind, one))
        .map(({ fullName }) => fullName),
    ),
  );
  if (lost.size === 0) return;
  const { services, secrets, configs } = (await swarm.manager()).engine;
  const other = { secret: await secrets.create(OTHER), config: await configs.create(OTHER) };
  for (const { ID, Spec } of await services.list()) {
    const changed = replaceReferences(Spec, lost, other);
    if (JSON.stringify(changed) === JSON.stringify(Spec)) continue;
    // An update would wait for a task that is held back.
    await services.remove(ID);
    await services.create(changed);
  }
}

/** @param names of the secrets and configs to replace @param other ids of what takes their place, under the same path */
export function replaceReferences(
  spec: ServiceSpec,
  names: ReadonlySet<string>,
  other: { readonly secret: string; readonly config: string },
): ServiceSpec {
  const { ContainerSpec } = spec.TaskTemplate;
  if (!ContainerSpec) return spec;
  const Secrets = ContainerSpec.Secrets?.map((one) =>
    names.has(one.SecretName) ? { ...one, SecretID: other.secret, SecretName: OTHER.Name } : one,
  );
  const Configs = ContainerSpec.Configs?.map((one) =>
    names.has(one.ConfigName) ? { ...one, ConfigID: other.config, ConfigName: OTHER.Name } : one,
  );
  const changed = { ...ContainerSpec, ...(Secrets && { Secrets }), ...(Configs && { Configs }) };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: changed } };
}
