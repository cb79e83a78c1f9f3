// The state of one drill: what its last run found, how old its last recovery is, and what was measured.
import type { PastRun } from '../../../history/past-run.ts';
import type { DrillHistory } from '../../../history/drill-history.ts';
import { DEFAULT_SAMPLES, summarize } from '../../../history/percentile.ts';
import { judgeAge, rulesFor } from '../../../history/recovery-age.ts';
import type { Rules } from './rules.ts';

/** `retired`: the project has no such drill any more, and evidence.yml has no rule that names it. */
export type DrillState =
  'recovered' | 'not-recovered' | 'inconclusive' | 'did not end' | 'never ran' | 'retired';

export type DrillStatus = ReturnType<typeof describeDrill>;

/** @param now UTC @param samples how many of the last recoveries percentiles are of */
export function describeDrill(
  history: DrillHistory,
  retired: boolean,
  { now, rules, samples = DEFAULT_SAMPLES }: { now: string; rules: Rules; samples?: number | undefined },
) {
  const { drill, last, recoveries, unended } = history;
  const result = last?.result;
  const lastRun = unended ?? last?.run;
  const tags = result?.tags ?? [];
  const age = judgeAge(history, rulesFor(drill, tags, rules.frequency), now, rules.pauses);
  const [lastRecovered] = recoveries;
  const counted = recoveries.slice(0, samples).map((one) => one.result);
  const hasFinding =
    last !== undefined && result?.verdict !== 'recovered' && !last.run.closed.includes(drill);
  const state: DrillState = retired ? 'retired' : unended ? 'did not end' : (result?.verdict ?? 'never ran');
  return {
    drill,
    state,
    tags,
    /** The run that the state comes from. */
    last: lastRun ? refer(lastRun) : null,
    /** Why it has this verdict. */
    reason: unended ? 'the run did not end' : (result?.reason ?? ''),
    /** Why its last run ended without a report; null if it has one, or did not end. */
    unreported: unended?.unreported ?? null,
    /** The run whose finding nobody has closed, of a drill that is retired since: it may have a new name. */
    openFinding: retired && hasFinding ? refer(last.run) : null,
    lastRecovered: lastRecovered ? refer(lastRecovered.run) : null,
    ...age,
    dueBy: retired ? null : age.dueBy,
    overdue: !retired && age.overdue,
    // Of the last result.
    rtaSeconds: result?.rta ?? null,
    rtoSeconds: result?.rto ?? null,
    rpaSeconds: result?.rpa ?? null,
    /** The loss may reach further back: no RPO is met. */
    rpaIsLowerBound: result?.rpaIsLowerBound ?? false,
    rpoSeconds: result?.rpo ?? null,
    provenSeconds: result?.proven ?? null,
    totalSeconds: result?.total ?? null,
    lostWrites: result?.lostWrites ?? null,
    storedBytes: result?.bytes ?? null,
    /** Of a backup that comes back in parts, from the last drill that got to them. */
    ...(result?.inParts && { parts: [result, ...counted].find(({ parts }) => parts?.length)?.parts ?? [] }),
    // Of the last recoveries.
    rta: summarize(counted.flatMap(({ rta }) => rta ?? [])),
    rpa: summarize(counted.flatMap(({ rpa }) => rpa ?? [])),
  };
}

/** Names a run, and when it started, UTC. */
export const refer = ({ directory, startedAt }: PastRun) => ({ directory, at: startedAt });
