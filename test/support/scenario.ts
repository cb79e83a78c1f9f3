// What the report of a drill with a wrong recovery says.
import type { Report } from '../../src/pipeline/report/schema.ts';

/** Returns the names of the checks that failed; those that could not be made are not among them. */
export const failedChecks = ({ checks }: Report): string[] =>
  checks.filter(({ result }) => result === 'fail').map(({ name }) => name);
