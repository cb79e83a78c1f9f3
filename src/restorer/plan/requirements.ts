// Lists what the compose files require of a machine, and checks it on the real one before anything changes.
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { nameOf } from '../../project/compose/names.ts';
import { adaptStack } from '../../pipeline/deploy/adapt.ts';
import { externalNetworksOf } from '../../pipeline/deploy/externals.ts';
import { adaptProject } from '../../pipeline/deploy/project/adapt-project.ts';
import { describeNeed, type Need, type Requirement } from '../../pipeline/deploy/requirement.ts';
import type { Machine } from '../machine/machine.ts';
import type { RestoreRequest } from './request.ts';
import { providedNetworks } from './networks.ts';
import { checkNeed } from './requirements-check.ts';
import { probesOf } from './requirements-probes.ts';
import { ok, type Row } from './row.ts';

export interface ListedRequirement {
  /** `service web`. */
  readonly subject: string;
  /** `needs the device /dev/dri`. */
  readonly detail: string;
  readonly need: Need;
}

/** Starts a container only to read host addresses and interfaces, and only if one is required. */
export function judgeRequirements(
  request: RestoreRequest,
  machine: Machine,
  services: readonly ServiceFacts[],
): Promise<Row[]> {
  const probes = probesOf(machine);
  return Promise.all(
    listRequirements(request, services).map(async ({ subject, detail, need }): Promise<Row> => {
      const unmet = await checkNeed(need, machine, probes);
      return unmet
        ? { state: unmet.state, subject, detail: `${detail}: ${unmet.reason}`, fix: unmet.fix }
        : ok(subject, `${detail}: available`);
    }),
  );
}

/** Returns the requirements of these services, and of the volumes and networks that they use. */
export function listRequirements(
  request: RestoreRequest,
  services: readonly ServiceFacts[],
): ListedRequirement[] {
  const provided = providedNetworks(request).map(({ Name }) => Name);
  const external = externalNetworksOf(request.stacks).filter((name) => !provided.includes(name));
  const listed = request.stacks.flatMap((stack) => {
    const running = stack.services.filter((one) => services.includes(one) && one.replicas > 0);
    return (
      adaptToSmallestLab(request, stack, running)
        .filter((requirement) => isUsedBy(running, requirement))
        // Another project may define the network.
        .filter(({ need }) => need.kind !== 'fixed-address' || external.includes(need.network))
        .map(({ of, name, need }) => ({
          subject: `${of} ${nameOf({ name, fullName: `${stack.name}_${name}` }, request.stacks)}`,
          detail: `needs ${describeNeed(need)}`,
          need,
        }))
    );
  });
  return [...new Map(listed.map((one) => [JSON.stringify(one), one])).values()];
}

/** A lab with one CPU and no IPsec has to adapt the most, so the result does not depend on where the drill ran. */
function adaptToSmallestLab(
  { nodes }: RestoreRequest,
  stack: StackFacts,
  running: readonly ServiceFacts[],
): readonly Requirement[] {
  const leftOut = new Set(
    stack.services.filter((one) => !running.includes(one)).map(({ fullName }) => fullName),
  );
  return stack.project
    ? adaptProject(stack, { node: { processors: 1, subnets: [] }, leftOut }).requirements
    : adaptStack(stack, { hasIpvs: true, hasEsp: false, dropped: nodes.dropped, leftOut }).requirements;
}

const isUsedBy = (services: readonly ServiceFacts[], { of, name }: Requirement): boolean =>
  of === 'service' ||
  services.some(({ networks, mounts }) =>
    of === 'network' ? networks.includes(name) : mounts.some(({ source }) => source === name),
  );
