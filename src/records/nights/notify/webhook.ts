// Webhooks: one POST per message, to a chat, a program, or a dead man's switch.
import { request, type Sending } from './http.ts';
import type { TargetOf } from './config.ts';
import type { Message } from './message.ts';
import { toNtfy, toSlack, toTeams } from './payloads.ts';
import { toLines } from './text.ts';

type Webhook = TargetOf<'webhook' | 'slack' | 'teams' | 'ntfy'>;

const PAYLOADS: Readonly<Record<Webhook['kind'], (message: Message, url: URL) => object>> = {
  webhook: (message) => message,
  slack: toSlack,
  teams: toTeams,
  ntfy: toNtfy,
};

/** @throws as `request`, `Secrets.read` and `Secrets.readUrl` */
export async function sendWebhook({ kind }: Webhook, sending: Sending): Promise<void> {
  const { message, secrets } = sending;
  const url = await secrets.readUrl();
  const token = await secrets.read('token');
  const body = JSON.stringify(PAYLOADS[kind](message, url));
  // The topic is in the body. The rest of the address may have a login, also as `?auth=`.
  if (kind === 'ntfy') url.pathname = '/';
  const authorization = token === undefined ? {} : { authorization: `Bearer ${token}` };
  await request(
    { url, method: 'POST', headers: { 'content-type': 'application/json', ...authorization }, body },
    sending,
  );
}

/**
 * A dead man's switch: a server that alarms when no night reports, as healthchecks.io and its likes do. This is the only target that also
 * notices a night that never started, or whose machine is gone.
 * Pings `<url>/start`, `<url>` for a run in which every drill recovered, or `<url>/fail`.
 * @throws as `sendWebhook`
 */
export async function sendPing(_target: TargetOf<'ping'>, sending: Sending): Promise<void> {
  const { message, secrets } = sending;
  const url = await secrets.readUrl();
  url.pathname = `${url.pathname.replace(/\/$/, '')}${suffixOf(message)}`;
  const body = [message.title, ...toLines(message)].join('\n');
  await request(
    { url, method: 'POST', headers: { 'content-type': 'text/plain; charset=utf-8' }, body },
    sending,
  );
}

/** A test message must not end an alarm, nor start one: a log entry does neither. */
function suffixOf({ event, verdict }: Message): '/start' | '/log' | '/fail' | '' {
  if (event === 'start') return '/start';
  if (event === 'test') return '/log';
  return verdict === 'recovered' ? '' : '/fail';
}
