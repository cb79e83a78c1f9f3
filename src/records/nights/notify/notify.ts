// Sends a message to every target that wants it. A target that fails or is slow never throws: what came of each is returned, for the
// terminal and for the record next to the ledger. Nothing here changes a verdict or an exit code.
import { appendFile } from 'node:fs/promises';
import { orTimedOut } from '../../../support/abort.ts';
import { formatSeconds, monotonic, roundToThousandths } from '../../../support/clock.ts';
import { DrillError, hintOf, reasonOf } from '../../../support/errors.ts';
import { sendComment } from './comment.ts';
import { type NotifyTarget, targetName, type TargetOf } from './config.ts';
import { DEFAULT_POLICY, type DeliveryPolicy, NotApplicable, type Sending, withAttempts } from './http.ts';
import { sendMail } from './mail.ts';
import type { Message } from './message.ts';
import { Secrets } from './secret.ts';
import { toMarkdown } from './text.ts';
import { sendPing, sendWebhook } from './webhook.ts';

export interface Delivery {
  /** Name of the target. */
  readonly target: string;
  readonly kind: NotifyTarget['kind'];
  readonly result: 'delivered' | 'failed' | 'skipped';
  /** Why it failed or was skipped; null if it was delivered. Never contains a secret. */
  readonly reason: string | null;
  readonly hint: string | null;
  readonly seconds: number;
}

export interface Recipients {
  readonly targets: readonly NotifyTarget[];
  /** Of the file that names them: paths of files with secrets are relative to it. */
  readonly directory: string;
}

type Send<K extends NotifyTarget['kind']> = (target: TargetOf<K>, sending: Sending) => Promise<void>;

const SENDERS: { readonly [K in NotifyTarget['kind']]: Send<K> } = {
  webhook: sendWebhook,
  slack: sendWebhook,
  teams: sendWebhook,
  ntfy: sendWebhook,
  ping: sendPing,
  mail: sendMail,
  'github-comment': sendComment,
  'gitlab-comment': sendComment,
  'github-summary': writeStepSummary,
};

/** Returns what came of each target, in their order. Targets that do not want the message are left out. */
export function deliver(
  message: Message,
  { targets, directory }: Recipients,
  policy: DeliveryPolicy = DEFAULT_POLICY,
): Promise<Delivery[]> {
  const wanted = targets.filter((target) => wants(target, message));
  return Promise.all(
    wanted.map(async (target): Promise<Delivery> => {
      const start = monotonic();
      const secrets = new Secrets(target, directory);
      const send = SENDERS[target.kind] as Send<NotifyTarget['kind']>;
      // What is still under way after the limit goes on, but no one waits for it.
      const outcome: Pick<Delivery, 'hint' | 'result' | 'reason'> = await orTimedOut(
        policy.total,
        () => withAttempts(policy, () => send(target, { message, secrets, limit: policy.limit })),
        new DrillError(`not finished after ${formatSeconds(policy.total)}`, { code: 'not-delivered' }),
      ).then(
        () => ({ hint: null, result: 'delivered', reason: null }),
        (error: unknown) => ({
          hint: hintOf(error) ?? null,
          result: error instanceof NotApplicable ? 'skipped' : 'failed',
          reason: secrets.redact(reasonOf(error)),
        }),
      );
      const seconds = roundToThousandths(monotonic() - start);
      return { ...outcome, target: targetName(target), kind: target.kind, seconds };
    }),
  );
}

/** Only a dead man's switch has a use for the start of a run. */
function wants(target: NotifyTarget, { event, changed, verdict }: Message): boolean {
  if (event === 'start') return target.kind === 'ping';
  if (event === 'test' || changed || !('when' in target) || target.when === 'always') return true;
  return target.when === 'problem' && verdict !== 'recovered';
}

/** Appends to the summary of a job of GitHub Actions: Markdown in the file that the runner names. @throws what the file system says */
async function writeStepSummary(_target: TargetOf<'github-summary'>, { message }: Sending): Promise<void> {
  const file = process.env['GITHUB_STEP_SUMMARY'];
  if (!file) throw new NotApplicable('this run is not a GitHub Actions job');
  await appendFile(file, `${toMarkdown(message)}\n`);
}

/** Returns a line for the terminal. */
export function describeDelivery({ target, kind, result, reason, hint }: Delivery): string {
  const name = target === kind ? kind : `${target} (${kind})`;
  const what = `${name}: ${result === 'failed' ? 'not delivered' : result}`;
  return [
    reason === null ? what : `${what}: ${reason}`,
    ...(hint === null ? [] : [`  what to do: ${hint}`]),
  ].join('\n');
}
