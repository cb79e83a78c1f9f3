// The body that each kind of webhook expects.
import type { Verdict } from '../../../drill/verdict/verdict.ts';
import type { Message } from './message.ts';
import { shorten, toLines } from './text.ts';

/** Names of an emoji in Slack and ntfy, and of a colour in Teams. */
const SIGNS: Readonly<Record<Verdict, { readonly emoji: string; readonly colour: string }>> = {
  recovered: { emoji: 'white_check_mark', colour: 'Good' },
  'not-recovered': { emoji: 'x', colour: 'Attention' },
  inconclusive: { emoji: 'warning', colour: 'Warning' },
};

/** Slack advises against longer texts. */
const SLACK_LENGTH = 4000;
/** Discord takes messages for Slack at `<webhook>/slack`, and refuses longer ones. */
const DISCORD_LENGTH = 2000;
const isDiscord = ({ hostname }: URL): boolean => /(?:^|\.)discord(?:app)?\.com$/.test(hostname);

/** See https://docs.slack.dev/messaging/sending-messages-using-incoming-webhooks. */
export function toSlack(message: Message, url: URL): object {
  const { title, verdict } = message;
  const icon = verdict === null ? '' : `:${SIGNS[verdict].emoji}: `;
  const most = isDiscord(url) ? DISCORD_LENGTH : SLACK_LENGTH;
  const text = [`${icon}*${title}*`, ...toLines({ ...message, run: null, link: null })];
  // The more drills failed, the more the job is needed: it stays.
  const end = toLines({ ...message, reason: null, drills: [] }).map((line) => `\n${escapeSlack(line)}`);
  const room = most - end.join('').length;
  return { text: shorten(`${shorten(text.map(escapeSlack).join('\n'), room)}${end.join('')}`, most) };
}

/** The three characters that start something in a message of Slack, such as a mention of everyone. */
const escapeSlack = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Teams refuses messages of more than 28 kB. */
const TEAMS_LINES = 20;

/** See https://learn.microsoft.com/power-automate/teams/send-a-message-in-teams: an adaptive card as a message's attachment. */
export function toTeams(message: Message): object {
  const { title, verdict, link } = message;
  const colour = verdict === null ? 'Default' : SIGNS[verdict].colour;
  const text = (line: string, more: object = {}): object => ({
    type: 'TextBlock',
    text: line,
    wrap: true,
    ...more,
  });
  return {
    type: 'message',
    attachments: [
      {
        contentType: 'application/vnd.microsoft.card.adaptive',
        contentUrl: null,
        content: {
          $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
          type: 'AdaptiveCard',
          version: '1.4',
          body: [
            text(escapeCard(title), { weight: 'Bolder', size: 'Medium', color: colour }),
            ...toLines({ ...message, link: null })
              .slice(0, TEAMS_LINES)
              .map((line) => text(escapeCard(line))),
          ],
          ...(link !== null && { actions: [{ type: 'Action.OpenUrl', title: 'Open the job', url: link }] }),
        },
      },
    ],
  };
}

/** Text blocks render a part of Markdown; a backslash prevents that. */
const escapeCard = (text: string): string => text.replaceAll(/[\\*_[\]]/g, String.raw`\$&`);

/** ntfy sends a message of more than 4,096 bytes as a file. */
const NTFY_BYTES = 4096;

/** See https://docs.ntfy.sh/publish/#publish-as-json: the topic is in the body, so that any character may be in the title. */
export function toNtfy(message: Message, { pathname }: URL): object {
  const { title, verdict, link } = message;
  const topic = decodeURIComponent(pathname.split('/').findLast(Boolean) ?? '');
  const isProblem = verdict === 'not-recovered' || message.event === 'failed';
  return {
    topic,
    title,
    message: cutToBytes(toLines(message).join('\n'), NTFY_BYTES) || title,
    tags: [SIGNS[verdict ?? (isProblem ? 'not-recovered' : 'inconclusive')].emoji],
    priority: isProblem ? 5 : verdict === 'inconclusive' ? 4 : 3,
    ...(link !== null && { click: link }),
  };
}

/** Cuts after whole characters. */
function cutToBytes(text: string, most: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= most) return text;
  return new TextDecoder().decode(bytes.subarray(0, most - 3), { stream: true }) + '…';
}
