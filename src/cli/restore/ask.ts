// The questions before a real restore.
import type { Purpose } from '../../restorer/machine/record.ts';
import { STATE_PURPOSE } from '../../restorer/plan/archiving.ts';
import type { RestorePlan } from '../../restorer/plan/plan.ts';
import { usage } from '../../support/errors.ts';
import { currentSignal } from '../../support/trace.ts';
import { askForWord, askForYes } from '../../terminal/confirm.ts';

/** There is no default: either mistake harms the backups. @throws DrillError `usage` unless somebody at a terminal answers */
export async function requirePurpose(
  servers: readonly string[],
  { mayAsk }: { readonly mayAsk: boolean },
): Promise<Purpose> {
  const question =
    'Does this machine replace production, or is this a trial beside it? Type replace or trial: ';
  const answer = mayAsk && process.stdin.isTTY ? await askForWord(question, currentSignal()) : undefined;
  if (answer === 'trial') return 'trial';
  if (answer === 'replace') return 'replacement';
  throw usage(
    `restore refused: ${servers.join(', ')} would archive into production's repository, and nobody has said whether this machine replaces production`,
    `Nothing was changed. ${STATE_PURPOSE}`,
  );
}

/** @throws DrillError `usage` unless somebody at a terminal types yes */
export async function requireYes(plans: readonly RestorePlan[]): Promise<void> {
  if (!process.stdin.isTTY)
    throw usage(
      'cannot ask for confirmation without a terminal',
      'Read the plan, and add --yes to carry it out. Nothing was changed.',
    );
  const machines = new Set(plans.flatMap(({ placement }) => placement.machines.map(({ name }) => name)));
  const question = `Restore ${plans.map(({ request }) => request.name).join(', ')} on ${[...machines].join(', ')}?`;
  if (!(await askForYes(question, currentSignal())))
    throw usage(
      'the plan was not confirmed',
      'No step of this restore plan was carried out. To restore, run the command again and type yes at the prompt.',
    );
}
