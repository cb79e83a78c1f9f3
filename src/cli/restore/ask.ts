// The question before a real restore.
import { createInterface } from 'node:readline/promises';
import type { Plan } from '../../commands/restore/plan/plan.ts';
import { usage } from '../../support/errors.ts';
import { currentSignal } from '../../support/trace.ts';

/** @throws DrillError `usage` unless somebody at a terminal types yes */
export async function requireYes(plans: readonly Plan[]): Promise<void> {
  if (!process.stdin.isTTY)
    throw usage(
      'cannot ask for confirmation without a terminal',
      'Read the plan, and add --yes to carry it out. Nothing was changed.',
    );
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D close it.
  const closed = new Promise<string>((done) => terminal.once('close', () => done('')));
  const machines = new Set(plans.flatMap(({ placement }) => placement.machines.map(({ name }) => name)));
  const question = `Restore ${plans.map(({ job }) => job.name).join(', ')} on ${[...machines].join(', ')}? Type yes: `;
  const answer = await Promise.race([
    terminal.question(question, { signal: currentSignal() }).catch(() => ''),
    closed,
  ]);
  terminal.close();
  if (!/^y(?:es)?$/i.test(answer.trim()))
    throw usage(
      'the plan was not confirmed',
      'No step of this restore plan was carried out. To restore, run the command again and type yes at the prompt.',
    );
}
