// swarm-drill notify: sends a test message, so that a wrong address does not show only when a drill fails.
import { Command } from 'commander';
import { FACTS_FILE, loadFacts } from '../../records/evidence/load-facts.ts';
import { targetName } from '../../records/nights/notify/config.ts';
import { loadRecipients } from '../../records/nights/notify/load.ts';
import { testMessage } from '../../records/nights/notify/message.ts';
import { deliver, describeDelivery, type Recipients } from '../../records/nights/notify/notify.ts';
import { detectTrigger } from '../../records/nights/trigger.ts';
import { usage } from '../../support/errors.ts';
import { quoteNames } from '../../support/quote-names.ts';
import { EXIT } from '../../terminal/exit-codes.ts';
import type { ObserverOptions } from '../../runner/observers.ts';
import { evidenceOption, notifyOption } from './options.ts';

type Options = Pick<ObserverOptions, 'notify' | 'evidence'>;

export const notifySubcommand = new Command('notify').description('test the notifications about runs');

notifySubcommand
  .command('test')
  .description(
    'send a test message to one or all notification targets; exits with code 2 if a delivery fails',
  )
  .argument('[name]', 'name or kind of a target')
  .addOption(notifyOption())
  .addOption(evidenceOption())
  .action(async (name: string | undefined, { notify, evidence }: Options) => {
    const recipients = named(await loadRecipients(notify, evidence ?? FACTS_FILE), name);
    const system = (await loadFacts(evidence))?.facts.system;
    const deliveries = await deliver(testMessage({ system, link: detectTrigger().url }), recipients);
    for (const delivery of deliveries) console.log(describeDelivery(delivery));
    if (deliveries.some(({ result }) => result === 'failed')) process.exitCode = EXIT.inconclusive;
  });

/** @throws DrillError `usage` if there is no such target */
function named({ targets, directory }: Recipients, name: string | undefined): Recipients {
  if (targets.length === 0)
    throw usage(
      'no notification target is configured',
      'Add a target under `notify` in evidence.yml, or in a file that you pass with --notify. See docs/reference/nightly-runs.md for examples.',
    );
  const chosen = targets.filter(
    (target) => name === undefined || [targetName(target), target.kind].includes(name),
  );
  if (chosen.length > 0) return { targets: chosen, directory };
  throw usage(
    `no notification target is called "${name}" (configured: ${quoteNames(targets.map(targetName))})`,
    'Pass the name of a configured target, or omit the name to test all targets. To add a target, see docs/reference/nightly-runs.md.',
  );
}
