// Since when a `frequency` rule applies, as far as the ledger shows it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findRuleStart } from '../evidence/format/due.ts';
import { nameOfRule } from '../evidence/format/duration.ts';
import { PLAN_FILE } from '../evidence/format/files.ts';
import type { StartEntry } from '../evidence/format/ledger.ts';
import type { PlanRecord } from '../evidence/format/plan.ts';

/**
 * Returns a function from the name of a rule to its start, in ms since 1970. In doubt the rule is as old as the first run: otherwise a
 * drill would never be overdue where old runs are removed, or where no run has started since the rule was written.
 * @param reports the directory of the runs
 * @param firstRunAt UTC; undefined without any run
 */
export function dateRules(
  reports: string,
  starts: readonly StartEntry[],
  firstRunAt: string | undefined,
): (rule: string) => number {
  const known = new Map<string, number>();
  const rulesOf = (start: StartEntry) => start.rules ?? readPlannedRules(join(reports, start.directory));
  return (rule) =>
    known.getOrInsertComputed(rule, () => {
      const first = starts.find((start) => rulesOf(start)?.includes(rule));
      if (!first) return firstRunAt === undefined ? Infinity : Date.parse(firstRunAt);
      const { since, perhapsSince } = findRuleStart(first, starts, (start) => rulesOf(start) === undefined);
      return perhapsSince ?? since;
    });
}

/** Up to 0.5.0, only the plan of a run had its rules. Its schema takes longer to load than everything else in `status`. */
function readPlannedRules(directory: string): string[] | undefined {
  try {
    const { facts } = JSON.parse(readFileSync(join(directory, PLAN_FILE), 'utf8')) as PlanRecord;
    return facts?.frequency?.map(nameOfRule) ?? [];
  } catch {
    return undefined;
  }
}
