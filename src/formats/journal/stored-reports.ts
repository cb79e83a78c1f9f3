// What report.json and run.json have for each version of the journal. Both versions share the measurements. The sentences of version 3 are
// derived again by frozen code; those of version 4 are covered only by the hashes of the files, so they may be reworded.
import type { JournalEvent } from '../../drill/events.ts';
import type { Report, Run } from '../../pipeline/report/schema.ts';
import { findBasis } from './version-3/basis.ts';
import { findVersion3Plan } from './version-3/plan.ts';
import { judge } from './version-3/verdict.ts';

/** Returns today's report of the events as their version stores it. */
export function asStoredReport(report: Report, events: readonly JournalEvent[]): Report {
  const plan = findVersion3Plan(events);
  if (!plan) return report;
  const basis = plan.namesBasis && findBasis(report);
  const stored: Report = { ...report, ...judge(report, events, basis), basis };
  delete stored.journal;
  if (!basis) delete stored.basis;
  return stored;
}

const UNEQUAL_LOAD =
  'Recovery times are not comparable, because drills that run in parallel slow each other down by different amounts. For comparable times, run the drills with --jobs 1.';

/** A merged run may have journals of both versions, and then counts as version 4. */
const isVersion3 = ({ drills }: Run): boolean => drills.every(({ journal }) => journal === undefined);

/** Returns today's run as the version of its journals stores it. */
export const asStoredRun = (run: Run): Run =>
  isVersion3(run)
    ? withWarnings(
        run,
        () => UNEQUAL_LOAD,
        () => UNEQUAL_LOAD,
      )
    : run;

/** A file as it was found: any JSON, or undefined. */
type Written<T> = Partial<T> | null | undefined;

/** Returns the report that `verify` expects: the rebuilt one, with those sentences of the file that only its hash covers. */
export const expectReport = (
  rebuilt: Report,
  events: readonly JournalEvent[],
  written: Written<Report>,
): Report =>
  findVersion3Plan(events) ? rebuilt : { ...rebuilt, reason: textOr(written?.reason, rebuilt.reason) };

/** As `expectReport`. @param rebuilt from the expected reports, so both files must give the same reasons */
export const expectRun = (rebuilt: Run, written: Written<Run>): Run =>
  isVersion3(rebuilt)
    ? rebuilt
    : withWarnings(
        rebuilt,
        (today, index) => textOr(written?.warnings?.[index], today),
        (today, index) => textOr(written?.matrix?.[index]?.warning, today),
      );

const textOr = (written: unknown, otherwise: string): string =>
  typeof written === 'string' ? written : otherwise;

type Reword = (today: string, index: number) => string;

const withWarnings = (run: Run, ofRun: Reword, ofMatrix: Reword): Run => ({
  ...run,
  warnings: run.warnings.map(ofRun),
  matrix: run.matrix.map((one, index) => ({ ...one, warning: one.warning && ofMatrix(one.warning, index) })),
});
