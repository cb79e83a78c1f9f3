// Sample journals of the drills that a drill file with `disaster: all` declares.
import type { JournalEvent } from '../../../src/drill/events.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import type { DisasterFact } from '../../../src/model/failure.ts';
import type { EarlierResults } from '../../../src/pipeline/report/earlier-results.ts';
import { jobSample, LOST_ROWS } from './job.ts';

export const UNSYNCED =
  "Unsynced writes were not tested: the drill kills processes, and the kernel's cache survives.";

const ONE_MANAGER = { reason: 'the drill has only one manager', line: 'nodes: { managers: 3 }' };
const SKIPPED: DisasterFact['skipped'] = [
  { name: 'manager-lost', ...ONE_MANAGER },
  { name: 'quorum-lost', ...ONE_MANAGER },
  { name: 'volume-removed.cache', reason: 'no service writes to this volume' },
];

interface FailureSample extends Omit<DisasterFact, 'skipped'> {
  readonly failure: string;
  /** The node or the restore target in the drill's name. */
  readonly target?: string;
  /** Without a restore, the drill has no artifacts, and loses no writes. */
  readonly restores: boolean;
}

/** @param changes to its first checks, in their order */
export function failureSample(
  { failure, target, restores, ...disaster }: FailureSample,
  ...changes: readonly Partial<CheckResult>[]
): JournalEvent[] {
  const events = jobSample(...changes);
  const written = events.flatMap((event) => (event.event === 'written' ? event.ids : []));
  const parts = disaster.name === 'total-loss' ? [] : [disaster.name, target ?? []].flat();
  const name = ['shop-job', ...parts].join('.');
  return events.flatMap((event): JournalEvent | JournalEvent[] => {
    if (event.event === 'job-output' || (event.event === 'artifact' && !restores)) return [];
    if (event.event === 'surviving' && !restores) return { ...event, ids: written };
    if (event.event !== 'plan') return event;
    const file = 'drills/shop-job.drill.yml';
    return {
      ...event,
      name,
      title: `shop: ${failure}`,
      failure,
      file,
      disaster: { ...disaster, skipped: SKIPPED },
    };
  });
}

export const powerCutSample = (...changes: readonly Partial<CheckResult>[]): JournalEvent[] =>
  failureSample(
    { name: 'power-cut', failure: 'power cut of every node', notTested: UNSYNCED, restores: false },
    ...changes,
  );

export const TOTAL_LOSS = {
  name: 'total-loss',
  failure: 'loss of every node after the backup job',
  restores: true,
};
export const NODE_LOST = {
  name: 'data-node-lost',
  target: 'worker-1',
  failure: 'loss of a node with data',
  restores: true,
};
const VOLUME_REMOVED = { name: 'volume-removed', failure: 'removal of a volume', restores: true };
const CUT_OFF = { name: 'node-cut-off', failure: 'network outage of a node with data', restores: false };

/** Nine drills, of which one is red and one inconclusive. */
export const failureSamples = (): JournalEvent[][] => [
  failureSample(TOTAL_LOSS),
  failureSample(NODE_LOST, LOST_ROWS),
  failureSample({ ...NODE_LOST, target: 'worker-2' }),
  failureSample({ ...VOLUME_REMOVED, target: 'db' }),
  failureSample({ ...VOLUME_REMOVED, target: 'uploads' }),
  powerCutSample(),
  failureSample({ ...CUT_OFF, target: 'worker-1' }),
  failureSample({ ...CUT_OFF, target: 'worker-2' }).filter(({ t }) => t < 80),
  failureSample({ name: 'stack-removed', failure: 'removal of the stack', restores: false }),
];

const recovered = (...times: number[]) => times.map((rta) => ({ verdict: 'recovered' as const, rta }));

export const EARLIER: EarlierResults = new Map([
  ['shop-job', recovered(31, 30, 33, 32, 35, 34, 33, 36, 35, 37, 36, 38, 37)],
  ['shop-job.data-node-lost.worker-1', recovered(22, 24, 23)],
  ['shop-job.power-cut', [...recovered(12, 14), { verdict: 'not-recovered', rta: null }]],
]);
