// The metrics: what a monitor plots and alarms on. Names follow the conventions of Prometheus: base units, and `_total` for counters.
import { VERDICTS } from '../../../../drill/verdict/verdict.ts';
import type { History } from '../../../history/history.ts';
import type { DrillStatus } from '../status/drill-status.ts';
import type { Status } from '../status/status.ts';

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface Family {
  /** Without the suffix of a counter. */
  readonly name: string;
  readonly type: 'gauge' | 'counter';
  readonly help: string;
  readonly samples: readonly Sample[];
}

/** Returns the families. A value that was not measured has no sample: it is absent, and not 0. */
export const buildFamilies = (history: History, status: Status): Family[] => [
  ...describeDrills(status.drills.filter(({ state }) => state !== 'retired')),
  ...countResults(
    history,
    status.drills.map(({ drill }) => drill),
  ),
  {
    name: 'swarm_drill_written_timestamp_seconds',
    type: 'gauge',
    help: 'When these metrics were written, in seconds since 1970.',
    samples: [{ labels: {}, value: toEpoch(status.at) }],
  },
  {
    name: 'swarm_drill_healthy',
    type: 'gauge',
    help: '1 if every drill recovered in time, 0 if one did not or that is not known.',
    samples: [{ labels: {}, value: status.exitCode === 0 ? 1 : 0 }],
  },
];

const toEpoch = (at: string): number => Date.parse(at) / 1000;

/** What is known of a drill, by the name of its gauge; null if it was not measured. */
const measure = ({ last, lastRecovered, requiredSeconds, overdue, rta, ...status }: DrillStatus) => ({
  last_run_timestamp_seconds: last && toEpoch(last.at),
  last_recovered_timestamp_seconds: lastRecovered && toEpoch(lastRecovered.at),
  required_interval_seconds: requiredSeconds,
  overdue: requiredSeconds === null ? null : Number(overdue),
  rta_seconds: status.rtaSeconds,
  rta_p95_seconds: rta && rta.p95,
  rto_seconds: status.rtoSeconds,
  rpa_seconds: status.rpaSeconds,
  rpo_seconds: status.rpoSeconds,
  proven_seconds: status.provenSeconds,
  duration_seconds: status.totalSeconds,
  stored_bytes: status.storedBytes,
  lost_writes: status.lostWrites,
});

const GAUGES: Readonly<Record<keyof ReturnType<typeof measure>, string>> = {
  last_run_timestamp_seconds: 'When the last run of the drill started, in seconds since 1970.',
  last_recovered_timestamp_seconds:
    'Start time of the last run in which the drill had the verdict recovered, in seconds since 1970.',
  required_interval_seconds:
    'Required interval between successful runs of the drill. After this time without one, the drill is overdue.',
  overdue: '1 if the last recovery of the drill is older than allowed.',
  rta_seconds:
    'Recovery time (RTA) in the last completed run of the drill: from the disaster until the restored application responded.',
  rta_p95_seconds: '95th percentile of the recovery time of the last recoveries.',
  rto_seconds: 'Recovery time objective (RTO) in the last completed run of the drill.',
  rpa_seconds: 'Data age (RPA) in the last completed run of the drill.',
  rpo_seconds: 'Recovery point objective (RPO) in the last completed run of the drill.',
  proven_seconds:
    'Time from the disaster until all checks had finished, in the last completed run of the drill.',
  duration_seconds: 'Duration of the drill in its last completed run.',
  stored_bytes: 'Size of the backups that the drill stored in the vault in its last completed run.',
  lost_writes: 'Acknowledged writes that were missing after the last restore.',
};

/** What the last run of a drill may have ended with. */
const RESULTS = [...VERDICTS, 'did not end'] as const;

function describeDrills(drills: readonly DrillStatus[]): Family[] {
  const measured = drills.map((status) => ({ labels: { drill: status.drill }, values: measure(status) }));
  return [
    {
      name: 'swarm_drill_last_result',
      type: 'gauge',
      help: '1 for what the last run of the drill ended with, 0 for the others.',
      samples: drills
        .filter(({ last }) => last !== null)
        .flatMap(({ drill, state }) =>
          RESULTS.map((result) => ({ labels: { drill, result }, value: Number(state === result) })),
        ),
    },
    ...Object.entries(GAUGES).map(([name, help]) => ({
      name: `swarm_drill_${name}`,
      type: 'gauge' as const,
      help,
      samples: measured.flatMap(({ labels, values }) => {
        const value = values[name as keyof typeof values];
        return value === null ? [] : { labels, value };
      }),
    })),
  ];
}

/**
 * Counts what the ledger has. The numbers only grow: a run still counts after it was merged, sealed late, or its files were removed. They
 * begin at 0, so that Prometheus sees the first failure increase.
 */
function countResults(history: History, drills: readonly string[]): Family[] {
  const runs = history
    .runs()
    .filter(({ inLedger }) => inLedger)
    .toArray();
  const merged = new Set(runs.map(({ mergedInto }) => mergedInto));
  const ended = runs.filter(({ directory }) => !merged.has(directory)).flatMap((run) => run.drills);
  const byDrill = Map.groupBy(ended, ({ drill }) => drill);
  const unended = runs.filter(({ state, late }) => state === 'did not end' || late !== undefined).length;
  return [
    {
      name: 'swarm_drill_results',
      type: 'counter',
      help: 'Results of the drill so far, by verdict.',
      samples: drills.flatMap((drill) =>
        VERDICTS.toSorted().map((result) => ({
          labels: { drill, result },
          value: (byDrill.get(drill) ?? []).filter(({ verdict }) => verdict === result).length,
        })),
      ),
    },
    {
      name: 'swarm_drill_unfinished_runs',
      type: 'counter',
      help: 'Number of runs that never finished, e.g. because they crashed or were killed. Runs in progress are not counted.',
      samples: [{ labels: {}, value: unended }],
    },
  ];
}
