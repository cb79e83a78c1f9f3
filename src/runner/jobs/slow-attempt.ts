// Recognises a drill whose only fault may be the load of other drills on its machine.
import type { SlowAttempt } from '../../drill/events.ts';
import { listObjectives } from '../../drill/verdict/verdict.ts';
import type { Report } from '../../pipeline/report/schema.ts';

/** Returns undefined if anything else failed too, because a second attempt could hide an intermittent fault. */
export function findSlowAttempt(report: Report): SlowAttempt | undefined {
  const { checks, failure, reason, sideBySide } = report;
  if (!sideBySide?.duringRecovery || failure?.blame === 'finding') return undefined;
  const faults = [
    ...listObjectives(report).flatMap(({ objective, isMissed }) => (isMissed ? objective : [])),
    ...checks.flatMap(({ kind, result }) => (result === 'fail' ? (kind ?? 'check') : [])),
  ];
  if (faults.length === 0 || faults.some((one) => one !== 'RTO' && one !== 'whole-in-time')) return undefined;
  return { reason, others: [...new Set(sideBySide.intervals.flatMap(({ others }) => others))].sort() };
}
