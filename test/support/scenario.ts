// Drills of single failures with the recovery or the check that people get wrong: they must come out red, by the intended check.
import type { Plan, Rehearsal } from '../../src/drill/plan.ts';
import type { Reason } from '../../src/model/finding.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { outcome, type InVault } from './control.ts';
import { reasonsOf } from './findings.ts';

/** Runs the drill with some of its functions replaced. @param changes or what makes them, given a shell in the vault */
export const naive = (
  { plan }: Rehearsal,
  changes: Partial<Plan> | ((inVault: InVault) => Partial<Plan>),
): Promise<Report> =>
  outcome((inVault) => ({ ...plan, ...(typeof changes === 'function' ? changes(inVault) : changes) }));

/** Returns the names of the checks that failed; those that could not be made are not among them. */
export const failedChecks = ({ checks }: Report): string[] =>
  checks.filter(({ result }) => result === 'fail').map(({ name }) => name);

/** Returns the findings of the check of that name. */
export const findingsOf = ({ checks }: Report, name: string): Reason[] =>
  reasonsOf(checks.find((check) => check.name === name));
