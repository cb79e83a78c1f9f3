// What a run's reports say in its statement: measurements against objectives, checks, what failed, which backups were restored, and the scope.
import type { Report, Run } from '../../../pipeline/report/schema.ts';
import type { Exclusion } from '../format/facts.ts';
import type { Fault, TestResult } from '../format/predicate.ts';
import type { Subject } from '../format/statement.ts';
import { isOfKind } from '../../../model/check.ts';
import { findCaught } from './faults.ts';
import { listNegativeTests } from './negative-tests.ts';
import { describeProcedure } from './procedure.ts';

export const CLOCK =
  'durations: the monotonic clock of the process that ran the drill; dates: the clock of its machine, in UTC';

/** Both functions return the fields of the report, too, which the format leaves out. @param faults that the checks were tried with */
export const buildResult = (report: Report, faults: readonly Fault[]) => ({
  ...report,
  ...report.actual,
  drill: report.name,
  rto: report.objectives.rtoSeconds,
  rta: report.actual.rtaSeconds,
  rpo: report.objectives.rpoSeconds,
  rpa: report.actual.rpaSeconds,
  proven: report.actual.provenSeconds,
  ...(report.stored?.parts && { parts: report.stored.parts }),
  procedure: describeProcedure(report),
  checks: report.checks.map((check) => ({
    ...check,
    definition: check.definition ?? null,
    ...(check.notChecked && { reason: check.detail }),
    ...(isOfKind(check, 'expectation', 'dump-loaded') && { found: check.detail }),
    ...findCaught(check, faults),
  })),
  negativeTests: listNegativeTests(report),
});

export const listBackups = ({ drills }: Run) =>
  drills.flatMap((report) => {
    const only = report.checks.find((check) => isOfKind(check, 'vault-isolated'));
    return report.artifacts.map((artifact) => ({
      ...artifact,
      drill: report.name,
      artifact: artifact.name,
      version: report.environment?.tool ?? 'unknown',
      ageSeconds: ageAtDisaster(artifact.createdAt, report),
      keyFingerprint: null,
      // One that is older than the drill is in a store of the user's, which no check looks at.
      onlyThisCopy:
        only && artifact.createdAt >= report.startedAt ? { check: only.name, result: only.result } : null,
    }));
  });

/** Seconds; null if there was no disaster. */
function ageAtDisaster(createdAt: string, { startedAt, marks }: Report): number | null {
  if (marks.disaster === null) return null;
  return Math.max(0, (Date.parse(startedAt) + marks.disaster * 1000 - Date.parse(createdAt)) / 1000);
}

/** Lists what failed or stayed open. A drill that is not recovered has at least one finding. */
export function listFindings({ drills }: Run) {
  return drills
    .filter(({ verdict }) => verdict !== 'recovered')
    .flatMap(({ name, reason, checks }) => {
      const open = checks.filter(
        ({ result, required }) => result === 'fail' || (result === 'unproven' && required),
      );
      const findings = open.map((check) => `${check.name}: ${check.detail}`);
      return [reason, ...findings].map((finding) => ({ drill: name, finding }));
    });
}

/** An inconclusive drill proved nothing, so it failed. @param plan by hash; undefined for a merged run */
export function toTestResult({ drills, verdict, warnings }: Run, plan: Subject | undefined): TestResult {
  const namesOf = (recovered: boolean): string[] =>
    drills.filter((drill) => (drill.verdict === 'recovered') === recovered).map(({ name }) => name);
  return {
    result: verdict !== 'recovered' ? 'FAILED' : warnings.length > 0 ? 'WARNED' : 'PASSED',
    configuration: plan ? [plan] : [],
    passedTests: namesOf(true),
    warnedTests: [],
    failedTests: namesOf(false),
  };
}

/** Every kind of object with the checks that compared it, and what people exclude, with an end date. */
export function buildScope(run: Run, stated: readonly Exclusion[]) {
  const exclusions = stated.map((exclusion) => ({
    ...exclusion,
    // It holds up to the end of its last day, in UTC.
    expired: run.startedAt.slice(0, 10) > exclusion.until,
  }));
  const valid = new Set<string>(exclusions.filter(({ expired }) => !expired).map(({ object }) => object));
  const objects = run.drills.flatMap(({ name: drill, coverage }) =>
    coverage.map(({ excluded: leftOut, ...row }) => ({ drill, leftOut, ...row })),
  );
  // What at least one drill had, or could not count, and no drill compared.
  const uncovered = [...Map.groupBy(objects, ({ object }) => object)].filter(
    ([, of]) => of.every(({ checkedBy }) => checkedBy.length === 0) && of.some(({ count }) => count !== 0),
  );
  return {
    objects,
    exclusions,
    uncovered: uncovered.map(([object, of]) => ({
      object,
      drills: of.filter(({ count }) => count !== 0).map(({ drill }) => drill),
      reason: [...new Set(of.map(({ reason }) => reason))].join('; '),
      excluded: valid.has(object),
    })),
    population: {
      artifacts: run.drills.reduce((sum, { artifacts }) => sum + artifacts.length, 0),
      chosen: run.drills.some(({ stored }) => stored)
        ? 'the newest backup of each database and volume, unless an older one was requested'
        : 'the backups that the drills made in this run, from test data; no stored backup was restored',
    },
  };
}
