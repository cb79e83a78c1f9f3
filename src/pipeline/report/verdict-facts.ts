// The facts behind the verdict of a finished report. Views ask these, and never compare the sentence, which may be reworded.
import { findDeciding, type VerdictFacts } from '../../drill/verdict/verdict.ts';
import { basisOf } from '../../formats/journal/upgrade.ts';
import type { CheckResult } from '../../model/check.ts';
import type { Report } from './schema.ts';

export const verdictFactsOf = (report: Report): VerdictFacts => ({
  stored: report.stored !== undefined || report.job !== undefined,
  isLowPriority: report.environment?.isLowPriority,
  basis: basisOf(report),
  objectives: report.objectives,
  actual: report.actual,
  checks: report.checks,
  failures: report.failure ? [report.failure] : [],
  disaster: report.marks.disaster !== null,
  proof: report.disaster,
  cleanup: report.cleanup,
  cutOff: report.complete ? null : 'before the end of the drill',
  damagedLines: report.damagedLines,
});

/** Returns the unproven required check that is the reason of the verdict, if one is. */
export function findDecidingUnproven(report: Report): CheckResult | undefined {
  const deciding = findDeciding(verdictFactsOf(report));
  return typeof deciding === 'string' ? undefined : deciding;
}

/** Whether the leftovers of the clean-up are all that is wrong. */
export const isDecidedByCleanup = (report: Report): boolean =>
  findDeciding(verdictFactsOf(report)) === 'cleanup';

/** Whether the reason of the verdict is an RTO that was missed at low priority. */
export const isDecidedByPriority = (report: Report): boolean =>
  findDeciding(verdictFactsOf(report)) === 'priority';
