// Upgrades a stored report for the code that shows it. Its verdict and its sentence stay those that were signed.
import type { Basis } from '../../drill/verdict/basis.ts';
import type { Report, Run } from '../../pipeline/report/schema.ts';
import { identifyCheck } from '../released-words.ts';

/** Before 0.2.0, checks had names and no kinds. */
export const upgradeReport = (report: Report): Report =>
  report.journal === undefined ? { ...report, checks: report.checks.map(withKind) } : report;

export const upgradeRun = (run: Run): Run => ({ ...run, drills: run.drills.map(upgradeReport) });

type Check = Report['checks'][number];

function withKind(check: Check): Check {
  const { kind, subject } = identifyCheck(check);
  return { ...check, ...(kind !== undefined && { kind }), ...(subject !== undefined && { subject }) };
}

/** Reports before 0.3.0 name no basis. It is not added to them, because a statement must not claim more than its report. */
export function basisOf({ basis, stored, checks }: Report): Basis {
  if (basis) return basis;
  const ofStored = checks.some(({ comparison }) => comparison) ? 'earlier-backups' : 'nothing';
  return { comparedWith: stored ? ofStored : 'fixtures', isPartial: false };
}
