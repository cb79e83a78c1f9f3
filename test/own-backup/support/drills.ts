// Runs drills of the shop as its owner does, in one run, and gives their reports.
import { DrillRun } from '../../support/drill-run.ts';
import { reasonsOf } from '../../support/findings.ts';
import type { Reason } from '../../../src/model/finding.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';

/**
 * @param files of the drills, by name
 * @param look sees the directory of all runs before it is removed
 * @returns the report of each
 */
export async function runDrills<N extends string>(
  files: Readonly<Record<N, string>>,
  look: (reports: string) => Promise<void> = async () => {},
): Promise<Readonly<Record<N, Report>>> {
  await using run = await DrillRun.start({}, ...Object.values<string>(files), '--jobs', '2');
  const { stdout, stderr } = await run.program;
  const names = Object.keys(files) as N[];
  const reports = await Promise.all(names.map((name) => run.report(name))).catch((cause: unknown) => {
    throw new Error(`a drill has no report:\n${stdout}\n${stderr}`, { cause });
  });
  await look(run.reports);
  return Object.fromEntries(names.map((name, index) => [name, reports[index]])) as Record<N, Report>;
}

/** Returns the faults and doubts of which each alone would keep the drill from being green. */
export const objectionsOf = ({ checks }: Report): Reason[] =>
  checks
    .filter(({ required, result }) => required && result !== 'pass')
    .flatMap((check) =>
      reasonsOf(check).filter(({ is }) => is === 'doubt' || (is === 'fault' && check.result === 'fail')),
    );
