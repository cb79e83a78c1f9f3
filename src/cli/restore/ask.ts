// The question before a real restore.
import type { Plan } from '../../operations/restore/plan/plan.ts';
import { usage } from '../../support/errors.ts';
import { currentSignal } from '../../support/trace.ts';
import { askForYes } from '../../terminal/confirm.ts';

/** @throws DrillError `usage` unless somebody at a terminal types yes */
export async function requireYes(plans: readonly Plan[]): Promise<void> {
  if (!process.stdin.isTTY)
    throw usage(
      'cannot ask for confirmation without a terminal',
      'Read the plan, and add --yes to carry it out. Nothing was changed.',
    );
  const machines = new Set(plans.flatMap(({ placement }) => placement.machines.map(({ name }) => name)));
  const question = `Restore ${plans.map(({ job }) => job.name).join(', ')} on ${[...machines].join(', ')}?`;
  if (!(await askForYes(question, currentSignal())))
    throw usage(
      'the plan was not confirmed',
      'No step of this restore plan was carried out. To restore, run the command again and type yes at the prompt.',
    );
}
