// Whether Swarm keeps each service with its data, and what the lab can't know about that.
import type { Check } from '../../../../../model/check.ts';
import { notChecked, observed, unproven } from '../../../../../model/observation.ts';
import { describePosition } from '../../../../../project/compose/names.ts';
import type { Session } from '../../../../deploy/session.ts';
import { labelOf } from '../../stack/data-mounts.ts';
import { hasLostTask, inspectContainers, type StackContainer } from '../../stack/service-containers.ts';
import type { Movable, Placement } from './movable.ts';
import { found } from './wording.ts';

const RULE_FILES = [
  'pipeline/verify/baseline/job/placement/movable.ts',
  'pipeline/verify/baseline/job/placement/stay-with-data.ts',
  'pipeline/deploy/nodes.ts',
];

/** The containers around a failure that some nodes have survived. */
export interface Moves {
  readonly before: readonly StackContainer[];
  /** Undefined if nothing was restored. */
  readonly beforeRestore: readonly StackContainer[] | undefined;
}

/** Returns none if no service with data has a choice of nodes. @param moves undefined after a total loss, which replaces every task */
export const placementChecks = (session: Session, placement: Placement, moves?: Moves): Check[] => [
  ...(placement.compared > 0 ? [servicesKeepData(session, placement, moves)] : []),
  ...(placement.shared.length + placement.selected.length > 0 ? [productionIsAlike(placement)] : []),
];

/** It fails wherever Swarm has put the new task: which node it chooses differs from run to run. */
const servicesKeepData = (session: Session, { compared, movable }: Placement, moves?: Moves): Check => ({
  name: 'services stay with their data',
  ruleFiles: RULE_FILES,
  required: true,
  covers: [],
  doesNotProve: 'which nodes of production have a label, a directory, an external volume or a share',
  async observe() {
    const now = moves ? await inspectContainers(session) : [];
    const replaced = movable.flatMap((one) => {
      const moved = [...(moves?.beforeRestore ?? []), ...now].find(
        ({ service, node }) => service === one.service && node.name !== one.home,
      );
      const isReplaced =
        !moves || moved || hasLostTask(one.service, moves.before, moves.beforeRestore ?? now);
      return isReplaced ? { ...one, movedTo: moved?.node.name } : [];
    });
    const differences = replaced
      .filter(({ directory }) => !directory)
      .toSorted((a, b) => Number(a.movedTo === undefined) - Number(b.movedTo === undefined))
      .map(({ movedTo, ...one }) =>
        movedTo === undefined
          ? found('may-start-on-empty-volume', describe(one))
          : found('started-on-empty-volume', { ...describe(one), node: movedTo }),
      );
    const doubts = replaced.flatMap((one) =>
      one.directory
        ? found('pinned-only-by-directory', { ...describe(one), directory: one.directory.name })
        : [],
    );
    const findings = doubts.map((doubt) => ({ ...doubt, is: 'doubt' as const }));
    if (differences.length === 0 && doubts.length > 0) return unproven(doubts, { findings });
    return observed({ compared, differences, findings });
  },
});

const describe = ({ service, volume, home, others, isBackup }: Movable) => ({
  service: service.name,
  at: describePosition(service.position),
  volume: volume.name,
  home,
  node: others.join(' or '),
  isBackup,
});

const productionIsAlike = ({ shared, selected }: Placement): Check => ({
  kind: 'production-placement',
  name: "production's nodes have the data",
  ruleFiles: RULE_FILES,
  required: false,
  covers: [],
  doesNotProve: 'anything about the nodes of production, which the drill never sees',
  async observe() {
    const pins = [...Map.groupBy(selected, ({ constraints }) => constraints.join(' and '))].map(
      ([constraints, services]) => ({ constraints, services: services.map(({ name }) => name) }),
    );
    return notChecked(found('placement-not-tested', { shared: shared.map(labelOf), pins }));
  },
});
