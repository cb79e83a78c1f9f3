// Informs people of a run: of its start, and of what came of it.
import { basename, dirname } from 'node:path';
import { exitCode, type Verdict } from '../../drill/verdict/verdict.ts';
import { reasonOf } from '../../support/errors.ts';
import { readLastResults } from '../history/drill-history.ts';
import { endMessage, failedMessage, type Message, startMessage } from './notify/message.ts';
import { deliver, describeDelivery, type Recipients } from './notify/notify.ts';
import { recordDeliveries } from './notify/record.ts';
import { readUnreported } from '../../pipeline/report/unreported.ts';
import { hasCompleteEvidence, hasPage, type RunObserver } from './observer.ts';
import { detectTrigger } from './trigger.ts';

interface MessageOptions {
  readonly recipients: Recipients;
  /** What is drilled, from evidence.yml. */
  readonly system: string | undefined;
  readonly print: (text: string) => void;
}

/** @param directory of the run @param drills how many it has */
export function informPeople(
  directory: string,
  drills: number,
  { recipients, system, print }: MessageOptions,
): RunObserver {
  const reports = dirname(directory);
  const facts = { system, link: detectTrigger().url };
  const send = (message: Message): Promise<void> => sendMessage(message, recipients, reports, print);
  let previous: ReadonlyMap<string, Verdict> = new Map();
  return {
    async begins() {
      const last = await readLastResults(reports).catch(() => []);
      previous = new Map([...last].map(([drill, { result }]) => [drill, result.verdict]));
      await send(startMessage(facts, drills));
    },
    async ended(report) {
      const message = endMessage(facts, basename(directory), report, previous);
      if (!hasPage(directory)) await send(without('report', message, readUnreported(directory)));
      else await send(hasCompleteEvidence(directory) ? message : without('evidence', message));
    },
    failed: (error, code) => send(failedMessage(facts, reasonOf(error), code)),
  };
}

/** Everybody is told: without its report or its evidence, a good night is not proven. */
const without = (
  what: 'report' | 'evidence',
  message: Message,
  why = 'see the output of the run for the cause',
): Message => ({
  ...message,
  ...(message.verdict === 'recovered' && { verdict: 'inconclusive', exitCode: exitCode('inconclusive') }),
  changed: true,
  title: `${message.title}, but no ${what} was written`,
  reason: `the ${what} of this run could not be written: ${why}`,
});

/** Sends a message, prints what came of it, and records that next to the ledger. Never throws. @param reports the directory of all runs */
export async function sendMessage(
  message: Message,
  recipients: Recipients,
  reports: string,
  print: (text: string) => void,
): Promise<void> {
  const deliveries = await deliver(message, recipients);
  // After an error, "delivered" alone would read as if something had worked after all.
  const what = message.event === 'failed' ? ' the message "no drill ran"' : '';
  // A ping gets two messages, and both may fail in the same way.
  const prefix = message.event === 'start' ? 'notify (message "run started")' : 'notify';
  for (const delivery of deliveries)
    if (message.event !== 'start' || delivery.result === 'failed')
      print(`${prefix}: ${describeDelivery(delivery)}${delivery.result === 'delivered' ? what : ''}`);
  await recordDeliveries(reports, message, deliveries).catch((error: unknown) =>
    print(`warning: the delivery status of the notifications was not recorded: ${reasonOf(error)}`),
  );
}
