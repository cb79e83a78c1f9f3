// What the runs so far show of a drill.
import { collectDrills } from '../../records/history/drill-history.ts';
import type { History } from '../../records/history/history.ts';
import { counts, readReport } from '../../records/history/past-run.ts';
import { describeDrill, type DrillStatus } from '../../records/nights/overview/status/drill-status.ts';
import type { Rules } from '../../records/nights/overview/status/rules.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { splitReason } from '../../drill/verdict/verdict.ts';
import { formatAge } from '../../support/clock.ts';

export interface Result {
  readonly status: DrillStatus;
  /** Of its last recovery, if its files are still there. */
  readonly proven: Report | undefined;
  /** Of its last run. */
  readonly last: Report | undefined;
}

/** @param now UTC */
export async function readResults(
  history: History,
  drills: readonly string[],
  { rules, now }: { readonly rules: Rules; readonly now: string },
): Promise<Map<string, Result>> {
  const own = collectDrills(history, 1, drills).filter(({ drill }) => drills.includes(drill));
  const results = own.map(async (one): Promise<[string, Result]> => {
    const [proven, last] = await Promise.all(
      [one.recoveries[0], one.last].map(async (run) => run && readReport(history.reports, run)),
    );
    return [one.drill, { status: describeDrill(one, false, { now, rules }), proven, last }];
  });
  return new Map(await Promise.all(results));
}

/** Returns the reports of a drill that began after a time, newest first. @param since in ms since 1970 */
export async function readReportsSince(history: History, drill: string, since: number): Promise<Report[]> {
  const reports: Report[] = [];
  for (const run of history.runs().filter(counts)) {
    if (Date.parse(run.startedAt) < since) break;
    const result = run.drills.find((one) => one.drill === drill && !one.earlier);
    const report = result && (await readReport(history.reports, { run, result }));
    if (report) reports.push(report);
  }
  return reports;
}

export interface Standing {
  readonly tone: 'good' | 'bad' | 'open';
  /** Empty if the drill is green, and not overdue. */
  readonly word: string;
  readonly reason: string;
}

export function standingOf({ drill, state, overdue, reason, requiredSeconds }: DrillStatus): Standing {
  const said = `The last run of ${drill} says: ${splitReason(reason).first.replace(/\.$/, '')}.`;
  if (state === 'never ran')
    return { tone: 'open', word: 'Untested', reason: `The drill ${drill} has never run.` };
  if (state === 'not-recovered') return { tone: 'bad', word: 'Not recovered', reason: said };
  if (state !== 'recovered') return { tone: 'open', word: 'Inconclusive', reason: said };
  return overdue
    ? {
        tone: 'open',
        word: 'Overdue',
        reason: `${drill} should recover every ${formatAge(requiredSeconds ?? 0)}.`,
      }
    : { tone: 'good', word: '', reason: '' };
}
