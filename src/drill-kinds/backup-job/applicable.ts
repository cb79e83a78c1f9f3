// For each built-in failure: its drills for an application, or the reason why it does not apply.
import type { SkippedFailure } from '../../model/failure.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { FailureName } from '../../project/drill-file/failure-fields.ts';
import { selectServers } from '../../pipeline/verify/baseline/job/select-data.ts';
import { backupFails } from './failures/backup-fails.ts';
import { dataNodeLost } from './failures/data-node-lost.ts';
import type { Failure } from './failures/failure.ts';
import { managersLost } from './failures/managers-lost.ts';
import { nodeCutOff } from './failures/node-cut-off.ts';
import { noticedLate } from './failures/noticed-late.ts';
import { powerCut } from './failures/power-cut.ts';
import { stackRemoved } from './failures/stack-removed.ts';
import { totalLoss } from './failures/total-loss.ts';
import { volumeRemoved } from './failures/volume-removed.ts';
import { anonymousTargets } from './layout.ts';
import type { JobDrill } from './read-job.ts';

/** One drill of a failure. */
export interface FailureCase {
  /** The node or restore target, if the failure has a drill for each. */
  readonly of?: string;
  /** In plain words, for reports and the history. */
  readonly label: string;
  readonly failure: Failure;
  /** Whether it kills the services without warning. */
  readonly isCrash?: true;
  /** Whether it tests a later run of the job. Like a total loss, it ends with a restore on new nodes. */
  readonly isOfJob?: true;
}

export type Applicable = readonly FailureCase[] | Omit<SkippedFailure, 'name'>;

const NO_SWARM = { reason: 'a Compose project runs on one machine' };
const NO_DATA = { reason: 'no node has data on its disk' };
const ONE_NIGHT = { reason: 'the drill runs the job only once', line: 'nights: 2' };
const BY_RUNBOOK = {
  reason: 'a runbook restores everything on empty nodes, and this failure needs only some targets',
};

export const CASES: Readonly<Record<FailureName, (drill: JobDrill) => Applicable>> = {
  // Network storage is lost too, because nothing else would test its backup.
  'total-loss'({ layout }) {
    const lost = layout.onDisks.length < layout.mounts.length ? ' and of the network storage' : '';
    return [{ label: `loss of every node${lost} after the backup job`, failure: totalLoss }];
  },

  'data-node-lost': (drill) =>
    lacksDataNode(drill) ??
    (drill.read.runbook
      ? BY_RUNBOOK
      : drill.layout.dataNodes.map((node) => ({
          of: node,
          label: `loss of ${node} with its data`,
          failure: dataNodeLost(node),
        }))),

  'volume-removed'({ read, layout }) {
    const cases = layout.groups
      .filter(({ mounts }) => mounts.length > 0)
      .map(({ names: [name = ''], names }) => ({
        of: name,
        label: `removal of the data of ${names.join(' and ')}`,
        failure: volumeRemoved(name),
      }));
    if (read.runbook) return BY_RUNBOOK;
    return cases.length > 0 ? cases : { reason: 'no restore target has a volume or a bind mount' };
  },

  'power-cut': () => [{ label: 'power cut', failure: powerCut, isCrash: true }],

  'manager-lost': (drill) => loseManagers(drill, 1, 'loss of one manager'),

  'quorum-lost': (drill) =>
    loseManagers(drill, drill.read.nodes.topology.managers - 1, 'loss of all managers but one'),

  'node-cut-off'(drill) {
    const node = drill.layout.dataNodes.at(-1) ?? '';
    return lacksDataNode(drill) ?? [{ label: `loss of the network of ${node}`, failure: nodeCutOff(node) }];
  },

  'stack-removed'({ read, layout }) {
    if (read.runbook && layout.mounts.some(({ place }) => place.kind === 'anonymous')) return BY_RUNBOOK;
    return [
      {
        label: `removal of the ${orchestratorOf(read).unit}`,
        failure: stackRemoved(anonymousTargets(layout)),
      },
    ];
  },

  'backup-fails'({ read, declarations }) {
    if (read.drill.nights === 1) return ONE_NIGHT;
    return selectServers(read, declarations.targets).length === 0
      ? { reason: 'the application has no database server' }
      : [{ label: "refusal of the backup job's connections", failure: backupFails, isOfJob: true }];
  },

  'noticed-late': ({ read }) =>
    read.drill.nights === 1
      ? ONE_NIGHT
      : [{ label: 'data loss that is noticed after the next backup', failure: noticedLate, isOfJob: true }],
};

/** Always suggests three managers, so that one line in the drill file enables every node failure. */
function withThreeManagers({ read }: JobDrill, reason: string): Applicable {
  const { workers } = read.nodes.topology;
  return { reason, line: `nodes: { managers: 3${workers > 0 ? `, workers: ${workers}` : ''} }` };
}

function lacksDataNode(drill: JobDrill): Applicable | undefined {
  const { read, layout } = drill;
  if (!orchestratorOf(read).hasNodes) return NO_SWARM;
  if (read.nodes.nodes.length === 1) return withThreeManagers(drill, 'the drill has only one node');
  return layout.dataNodes.length === 0 ? NO_DATA : undefined;
}

/** Prefers managers without data. Among these it begins with the first manager, which is the leader. */
function loseManagers(drill: JobDrill, number: number, label: string): Applicable {
  const { read, layout } = drill;
  if (!orchestratorOf(read).hasNodes) return NO_SWARM;
  if (read.nodes.topology.managers < 3)
    return withThreeManagers(drill, 'the drill has fewer than three managers');
  const hasData = (node: string): boolean => layout.dataNodes.includes(node);
  const lost = read.nodes.nodes
    .flatMap(({ name, role }) => (role === 'manager' ? name : []))
    .toSorted((a, b) => Number(hasData(a)) - Number(hasData(b)))
    .slice(0, number);
  return read.runbook && lost.some(hasData) ? BY_RUNBOOK : [{ label, failure: managersLost(lost) }];
}
