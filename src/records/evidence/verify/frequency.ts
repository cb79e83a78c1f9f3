// Compares the recoveries in the ledger with the `frequency` rules of evidence.yml, for point 8 and for the page of a period. A recovery
// counts when the last drill of its run ended: the run may have been merged or sealed much later.
import { findRuleStart, listIntervalStarts, type RuleStart } from '../format/due.ts';
import { drillsOfRule, findGaps, nameOfRule, parseDuration } from '../format/duration.ts';
import type { Frequency } from '../format/facts.ts';
import type { DrillResult } from '../format/ledger.ts';
import { countedTime, isPaused, type Pause } from '../format/pauses.ts';
import type { EvidencePlan } from '../format/plan.ts';
import { laterName } from '../format/renames.ts';
import { plansOf } from '../format/run.ts';
import { closedIn, type Ledger } from './ledger.ts';
import type { Reports } from './reports.ts';

/** Times in this file are ms since 1970. */
export interface Gap {
  readonly from: number;
  readonly to: number;
  /** How many recoveries were due in it. */
  readonly due: number;
}

export interface TimedResult extends DrillResult {
  readonly run: string;
  readonly at: number;
  /** Whether it recovered, or a person closed its finding. */
  readonly counts: boolean;
  /** Whether a merged run repeats it from a run of the same ledger. */
  readonly isCopy: boolean;
}

/** What one rule requires of one drill, and what the ledger shows for it. */
export interface Obligation {
  readonly rule: Frequency;
  /** Null for the time in which no drill had the tag of the rule. */
  readonly drill: string | null;
  /** Oldest first. */
  readonly results: readonly TimedResult[];
  readonly gaps: readonly Gap[];
  /** From before the oldest plan that is here, so the rule may not have applied yet. */
  readonly earlierGaps: readonly Gap[];
  /** `paused`: a pause excuses that there is no recent recovery. `waiting`: the first recovery under the rule is still to come. */
  readonly state: 'recovered' | 'paused' | 'waiting';
}

export const listPlans = ({ runs }: Reports): EvidencePlan[] =>
  runs.flatMap(plansOf).toSorted((a, b) => a.recordedAt.localeCompare(b.recordedAt));

/** Returns the pauses of the newest plan, which count for any time: people may explain a night long after it. */
export const listPauses = (reports: Reports) => listPlans(reports).at(-1)?.facts?.pauses ?? [];

/** Judges by the rules of the last plan before `until`. Returns nothing if that plan has no rule, or there is none. */
export function listObligations(reports: Reports, until: number): Obligation[] {
  const { ledger, find, whole } = reports;
  if (!ledger) return [];
  const plans = listPlans(reports).filter(({ recordedAt }) => !whole || Date.parse(recordedAt) <= until);
  const results = listResults(ledger, find).filter(({ at }) => at <= until);
  // A drill counts also if it never had a result.
  const planned = plans.flatMap(({ drills, recordedAt }) =>
    drills.map(({ name, tags }) => ({
      drill: laterName(ledger.renames, name, recordedAt),
      tags,
      at: Date.parse(recordedAt),
    })),
  );
  const known = [...results, ...planned].sort((a, b) => a.at - b.at);
  const firstRunOf = (drill: string): number => known.find((one) => one.drill === drill)?.at ?? until;
  const pauses = listPauses(reports);
  return (plans.at(-1)?.facts?.frequency ?? []).flatMap((rule): Obligation[] => {
    const terms = { rule, pauses, ...findStart(rule, plans, ledger, find), begins: -Infinity, until };
    const drills = drillsOfRule(rule, known);
    // A rule that names a drill holds before its first run. A rule for a tag holds for each drill from its first run on.
    const own = drills.map((drill) =>
      measure(
        drill,
        results.filter((result) => result.drill === drill),
        'tag' in rule ? { ...terms, begins: firstRunOf(drill) } : terms,
      ),
    );
    if (!('tag' in rule)) return own;
    const unmatched = measure(null, [], { ...terms, until: Math.min(until, ...drills.map(firstRunOf)) });
    return drills.length === 0 || unmatched.gaps.length > 0 ? [unmatched, ...own] : own;
  });
}

/** Returns the results of all drills, oldest first. */
function listResults(ledger: Ledger, find: Reports['find']): TimedResult[] {
  return ledger.ends
    .flatMap((end) => {
      const { startedAt, endedAt, directory: run, drills } = end;
      const closed = closedIn({ ledger, find }, run);
      const parts = end.event === 'merge' ? ledger.ends.filter((one) => end.of.includes(one.directory)) : [];
      return drills
        .filter(({ earlier }) => !earlier)
        .map((result) => ({
          ...result,
          drill: laterName(ledger.renames, result.drill, startedAt),
          run,
          at: Date.parse(endedAt),
          counts: result.verdict === 'recovered' || closed.includes(result.drill),
          isCopy: parts.some((part) => part.drills.some(({ drill }) => drill === result.drill)),
        }));
    })
    .toSorted((a, b) => a.at - b.at);
}

function findStart(
  rule: Frequency,
  plans: readonly EvidencePlan[],
  ledger: Ledger,
  find: Reports['find'],
): RuleStart {
  const hasRule = ({ facts }: EvidencePlan): boolean =>
    facts?.frequency?.some((other) => nameOfRule(other) === nameOfRule(rule)) ?? false;
  const starts = ledger.entries.filter(({ event }) => event === 'start');
  const { run = '', recordedAt: at = '' } = plans.find(hasRule) ?? {};
  return findRuleStart({ run, at }, starts, ({ directory }) => {
    const here = find(directory);
    return !here || plansOf(here).some(hasRule);
  });
}

interface Terms extends RuleStart {
  readonly rule: Frequency;
  readonly pauses: readonly Pause[];
  /** Nothing was due of the drill before. */
  readonly begins: number;
  readonly until: number;
}

function measure(drill: string | null, results: readonly TimedResult[], terms: Terms): Obligation {
  const { rule, pauses, since, perhapsSince, begins, until } = terms;
  const gapsIn = (times: readonly number[]): Gap[] =>
    findGaps(rule, times, (time) => countedTime(pauses, drill, time));
  const recoveries = results.filter(({ counts }) => counts).map(({ at }) => at);
  const earlier = recoveries.filter((at) => at <= since);
  const [from, ...later] = listIntervalStarts(recoveries, terms, begins);
  const dueAgain = (recoveries.at(-1) ?? -Infinity) + parseDuration(rule.every) * 1000;
  const isExcused = dueAgain < until && isPaused(pauses, drill, until);
  return {
    rule,
    drill,
    results,
    gaps: gapsIn([from, ...later, until]),
    earlierGaps: perhapsSince === null ? [] : gapsIn([Math.max(perhapsSince, begins), ...earlier, from]),
    state: isExcused ? 'paused' : dueAgain >= from ? 'recovered' : 'waiting',
  };
}
