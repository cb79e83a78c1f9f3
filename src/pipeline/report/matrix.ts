// Compares the backup methods of a run's drills: what each restored, what it lost, and how long it took.
import { ASPECTS } from '../../model/aspect.ts';
import type { Matrix, MatrixRow, Report, Step } from './schema.ts';
import { warnOfUnequalLoad } from './measure/side-by-side.ts';
import { roundToThousandths } from '../../support/clock.ts';

/** Builds one matrix for each kind of data, with a row per drill, in the order in which the drills ran. */
export function buildMatrices(drills: readonly Report[]): Matrix[] {
  const compared = drills.filter(({ subject }) => subject !== null);
  return [...Map.groupBy(compared, ({ subject }) => subject?.of ?? '')].map(([of, own]) => {
    const rows = own.map(buildRow);
    // Columns that are empty in every row are left out.
    const seen = new Set(rows.flatMap(({ aspects }) => Object.keys(aspects)));
    return {
      of,
      aspects: ASPECTS.filter((aspect) => seen.has(aspect)),
      warning: warnOfUnequalLoad(own),
      rows,
    };
  });
}

function buildRow(report: Report): MatrixRow {
  const { name, subject, verdict, artifacts, baselineTiming, actual } = report;
  const method = subject?.method ?? '';
  const methods = [method, ...(subject?.requires ?? [])];
  const ownArtifacts = artifacts.filter((artifact) => methods.includes(artifact.method));
  const backupSeconds = addUp(methods.map((one) => listBackups(ownArtifacts, one)));
  const restoreSeconds = addUp(methods.map((one) => listRestores(report.steps, one)));
  return {
    drill: name,
    method,
    verdict,
    aspects: sumAspects(report),
    backupSeconds,
    restoreSeconds,
    rtaSeconds: actual.rtaSeconds,
    othersDuringRecovery: report.sideBySide?.duringRecovery ?? null,
    storedBytes: ownArtifacts.reduce((sum, { bytes }) => sum + bytes, 0),
    dataBytes: baselineTiming?.bytes ?? null,
    backupRatio: divide(backupSeconds, baselineTiming?.seconds),
    restoreRatio: divide(restoreSeconds, baselineTiming?.unpackSeconds),
    limits: subject?.limits ?? [],
  };
}

function sumAspects({ checks, subject }: Report): MatrixRow['aspects'] {
  const aspects: MatrixRow['aspects'] = {};
  for (const { aspect, compared, mismatched } of checks.flatMap((check) => check.aspects)) {
    if (!subject?.aspects.includes(aspect)) continue;
    const known = aspects[aspect] ?? { state: 'restored', compared: 0, mismatched: 0 };
    known.compared += compared;
    known.mismatched += mismatched;
    aspects[aspect] = known;
  }
  for (const [aspect, seen] of Object.entries(aspects)) {
    const lossDocumented = subject?.loses.includes(aspect) ?? false;
    if (seen.mismatched > 0) seen.state = lossDocumented ? 'documented loss' : 'undocumented loss';
    else seen.state = lossDocumented ? 'restored despite documented loss' : 'restored';
  }
  return aspects;
}

/** Returns the seconds of each artifact that the method made. */
function listBackups(artifacts: Report['artifacts'], method: string): number[] {
  const made = artifacts.filter((artifact) => artifact.method === method);
  // Each file of an artifact carries the duration of the whole artifact.
  return [...new Map(made.map(({ name, seconds }) => [name.split('/')[0], seconds])).values()];
}

/** Returns the seconds of each successful restore with this method. */
const listRestores = (steps: readonly Step[], method: string): number[] =>
  steps.flatMap(({ operation, ok, seconds, parts }) => {
    const isRestore = operation?.kind === 'restore' && operation.method === method;
    return isRestore && ok ? seconds : listRestores(parts, method);
  });

/** Returns null when a method has no time: the rest would not be the total. */
const addUp = (byMethod: readonly (readonly number[])[]): number | null =>
  byMethod.some((own) => own.length === 0) ? null : roundToThousandths(sum(byMethod.map(sum)));
const sum = (seconds: readonly number[]): number => seconds.reduce((all, one) => all + one, 0);

/** Returns null when either was not measured. */
const divide = (seconds: number | null, plain: number | undefined): number | null =>
  seconds !== null && plain ? roundToThousandths(seconds / plain) : null;
