// The report of a restore, in `restores/` beside the runs of drills. It is in no ledger and no evidence: a restore never counts as a drill.
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { renderPage } from '../../../pipeline/report/html.ts';
import { buildChecks } from '../../../pipeline/report/view/drill/drill-view.ts';
import { capitalize } from '../../../pipeline/report/view/format.ts';
import { createSign } from '../../../pipeline/report/view/verdict-view.ts';
import { runNameAt, utcNow } from '../../../support/clock.ts';
import { shownOutput } from '../../../support/errors.ts';
import { toolVersion } from '../../../support/version.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import type { Task } from '../../../restorer/plan/missing-nodes.ts';
import type { Outcome } from './outcome.ts';

export interface TimedStep {
  readonly name: string;
  /** UTC. */
  readonly startedAt: string;
  readonly seconds: number;
  /** In the last drill that recovered; null if it had no such step. */
  readonly inDrill: number | null;
}

export const SIGNS = {
  restored: createSign('good', 'Restored'),
  'check-failed': createSign('bad', 'Restored, and a check failed'),
  unproven: createSign('open', 'Restored, and not proven'),
  unfinished: createSign('open', 'Not finished'),
} satisfies Record<Outcome['result'], unknown>;

/** Returns the tasks without the commands of the drill's expectations, which may have a password. */
export const publishedTasks = ({ leftToDo }: Outcome): Task[] =>
  leftToDo.map(({ text, commands, published = commands }) => ({ text, commands: published }));

/** @param reports the directory of all runs @returns the path of the page */
export async function writeReport(
  reports: string,
  outcome: Outcome,
  steps: readonly TimedStep[],
): Promise<string> {
  const { plan, result, reason, error, checks, remarks } = outcome;
  const report = {
    schema: 'swarm-drill/restore@1',
    tool: toolVersion(),
    drill: plan.request.name,
    machines: plan.placement.machines.map(({ name }) => name),
    startedAt: steps[0]?.startedAt ?? utcNow(),
    endedAt: utcNow(),
    result,
    reason,
    output: error ? shownOutput(error) : '',
    remarks,
    rollback: outcome.rollback,
    leftToDo: publishedTasks(outcome),
    plan: plan.sections,
    steps,
    checks,
  };
  const page = renderPage(await readFile(join(import.meta.dirname, 'report.mustache'), 'utf8'), {
    ...report,
    verdict: SIGNS[result],
    reason: capitalize(reason),
    machines: report.machines.join(', '),
    checks: buildChecks({ checks }),
    id: 'checks',
    heading: 'Checks',
    hasDrill: steps.some(({ inDrill }) => inDrill !== null),
    steps: steps.map((step) => ({ ...step, wasDrilled: step.inDrill !== null })),
  });
  const folder = join(reports, 'restores', `${runNameAt(report.startedAt)}-${report.drill}`);
  await mkdir(folder, { recursive: true });
  await writeAtomically(join(folder, 'report.json'), `${JSON.stringify(report, undefined, 2)}\n`);
  await writeAtomically(join(folder, 'report.html'), page);
  return join(folder, 'report.html');
}
