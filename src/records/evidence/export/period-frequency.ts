// What the page of a period says about the `frequency` rules and the pauses. It judges as point 8 of `verify` does.
import { dateOf } from '../../nights/overview/page/calendar.ts';
import { count } from '../../../support/count.ts';
import { findGaps } from '../format/duration.ts';
import { countedTime, describePause } from '../format/pauses.ts';
import { type Gap, listObligations, listPauses, listPlans, type Obligation } from '../verify/frequency.ts';
import type { Reports } from '../verify/reports.ts';
import { describeRule } from './identity.ts';

/** Returns a sentence for each recovery or rule that the period lacks. @param from its start, in ms since 1970 @param until its end, or the present */
export function listMissingRecoveries(reports: Reports, from: number, until: number): string[] {
  const obligations = listObligations(reports, until);
  if (obligations.length === 0) return ['a required frequency: no run with files states one'];
  const pauses = listPauses(reports);
  const missing = obligations.flatMap(({ rule, drill, gaps, earlierGaps, state }: Obligation) => {
    const name = drill ?? 'any drill';
    const describe = (gap: Gap, doubt: string): string[] => {
      // What was due before the period is on the page of that time.
      const [before] = findGaps(rule, [gap.from, Math.min(from, gap.to)], (time) =>
        countedTime(pauses, drill, time),
      );
      const due = gap.due - (before?.due ?? 0);
      const between = `between ${dateOf(gap.from)} and ${dateOf(gap.to)}`;
      return due > 0
        ? [
            `${count(due, 'due recovery', 'due recoveries')} of ${name} ${between}: ${describeRule(rule)}${doubt}`,
          ]
        : [];
    };
    const overdue = [
      ...earlierGaps.flatMap((gap) => describe(gap, ', if the rule applied then')),
      ...gaps.flatMap((gap) => describe(gap, '')),
    ];
    const isFirstToCome = state === 'waiting' && overdue.length === 0 && gaps.every(({ to }) => to === until);
    return isFirstToCome ? `a first recovery of ${name}: ${describeRule(rule)}` : overdue;
  });
  return obligations.every(({ state }) => state === 'paused')
    ? [...missing, 'a recent recovery: every drill that has a rule is paused or retired']
    : missing;
}

/** Returns a sentence for each pause that overlaps the period. @param from its first day @param to its last day */
export function describePauses(reports: Reports, from: string, to: string): string[] {
  const plans = listPlans(reports);
  return listPauses(reports)
    .filter((pause) => pause.from <= to && (pause.until ?? to) >= from)
    .map((pause) => {
      const text = describePause(pause);
      const first = plans.find(({ facts }) => facts?.pauses?.some((other) => describePause(other) === text));
      const recordedOn = first?.recordedAt.slice(0, 10) ?? pause.from;
      return recordedOn > pause.from ? `${text}, added afterwards, on ${recordedOn}` : text;
    });
}
