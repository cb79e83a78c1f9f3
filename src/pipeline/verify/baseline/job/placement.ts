// Whether Swarm keeps each service with its data when it replaces the service's task.
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { describePosition } from '../../../../project/compose/names.ts';
import { mountedBy } from '../../../../project/drill-file/early-services.ts';
import { isOfHost } from '../../../../project/mounts/data.ts';
import { allowedNodes } from '../../../deploy/nodes.ts';
import { servicesToStart, type Session } from '../../../deploy/session.ts';
import { isLocalVolume } from '../../../deploy/shared-storage.ts';
import type { DataMount } from '../stack/data-mounts.ts';
import { inspectContainers, isRunning, type StackContainer } from '../stack/service-containers.ts';
import { found } from './wording.ts';

/** A service that its constraints allow on a node without its data. */
export interface Movable {
  readonly service: ServiceFacts;
  readonly volume: DataMount;
  readonly home: string;
  readonly others: readonly string[];
}

/**
 * Leaves out a service of which the lab can't know where production can run it: one whose constraints name production's nodes, or that
 * mounts a directory which may exist on one node only.
 */
export function findMovable(session: Session, data: readonly DataMount[]): Movable[] {
  const { stacks, nodes } = session;
  return servicesToStart(session).flatMap((service) => {
    const { fullName, mode, mounts, replicas } = service;
    const sources = mountedBy(service, stacks);
    const volume = data.find(({ source }) => sources.includes(source) && isLocalVolume(stacks, source));
    const home = nodes.homes.get(fullName) ?? '';
    const others = allowedNodes(service, nodes)?.filter((node) => node !== home) ?? [];
    const hasDirectory = mounts.some(({ kind, source }) => kind === 'bind' && !isOfHost(source));
    return volume && mode === 'replicated' && replicas > 0 && !hasDirectory && others.length > 0
      ? { service, volume, home, others }
      : [];
  });
}

export interface Moves {
  readonly movable: readonly Movable[];
  /** The mounts with data that the recovery has not restored. */
  readonly survivors: readonly DataMount[];
  readonly before: readonly StackContainer[];
  /** Undefined if nothing was restored. */
  readonly beforeRestore: readonly StackContainer[] | undefined;
}

/** It fails wherever Swarm has put the new task: which node it chooses differs from run to run. */
export const servicesKeepData = (session: Session, moves: Moves): Check => ({
  name: 'services stay with their data',
  ruleFiles: ['pipeline/verify/baseline/job/placement.ts', 'pipeline/deploy/nodes.ts'],
  required: true,
  covers: [],
  doesNotProve:
    'the placement of services with bind mounts, or with constraints on the host names of production',
  async observe() {
    const now = await inspectContainers(session);
    const differences = [
      ...moves.movable.flatMap((one) => judgeMovable(one, moves, now)),
      ...findAnonymous(moves, now),
    ];
    const ordered = differences.toSorted(
      (a, b) => Number(a.code.startsWith('may-')) - Number(b.code.startsWith('may-')),
    );
    return observed({
      compared: Math.max(servicesToStart(session).length, ordered.length),
      differences: ordered,
    });
  },
});

const hasLostTask = (
  service: ServiceFacts,
  before: readonly StackContainer[],
  then: readonly StackContainer[],
): boolean =>
  before.some(
    (one) =>
      one.service === service &&
      isRunning(one) &&
      !then.some((other) => isRunning(other) && other.inspection.Id === one.inspection.Id),
  );

function judgeMovable(
  { service, volume, home, others }: Movable,
  { before, beforeRestore }: Moves,
  now: readonly StackContainer[],
): Finding[] {
  const moved = [...(beforeRestore ?? []), ...now].find(
    (one) => one.service === service && one.node.name !== home,
  );
  if (!moved && !hasLostTask(service, before, beforeRestore ?? now)) return [];
  return [
    found(moved ? 'started-on-empty-volume' : 'may-start-on-empty-volume', {
      service: service.name,
      at: describePosition(service.position),
      volume: volume.name,
      home,
      node: moved?.node.name ?? others.join(' or '),
      isBackup: service.backsUp !== undefined,
    }),
  ];
}

/** The lab gives a name to an anonymous volume that has a restore target, so the comparison would not see this loss. */
const findAnonymous = ({ survivors, before }: Moves, now: readonly StackContainer[]): Finding[] =>
  survivors.flatMap(({ place: { kind, service, path } }) =>
    kind === 'anonymous' && hasLostTask(service, before, now)
      ? found('anonymous-volume-lost', {
          service: service.name,
          at: describePosition(service.position),
          path,
        })
      : [],
  );
