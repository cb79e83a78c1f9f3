// Words of a message for people: plain lines for mails and chats, Markdown for comments and summaries.
import { formatRpa } from '../../../drill/writes/data-loss.ts';
import { describeNotChecked } from '../../../pipeline/report/check-status.ts';
import { formatObjective, formatTime, NOT_MEASURED } from '../../../pipeline/report/view/format.ts';
import type { DrillLine, Message } from './message.ts';

/** Chats and comments have limits, and no one reads the fiftieth line: the worst drills come first. */
const MOST_DRILLS = 25;
const LONGEST_REASON = 300;
const MOST_NOT_CHECKED = 5;

/** Returns `text` with at most `length` characters, the last of which shows that there were more. */
export const shorten = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1)}…`;

/** Returns what follows the title, a line each. */
export function toLines({ drills, reason, run, link }: Message): string[] {
  return [
    ...(reason === null ? [] : [reason]),
    ...drills.slice(0, MOST_DRILLS).map(toLine),
    ...(drills.length > MOST_DRILLS ? [`and ${drills.length - MOST_DRILLS} more drills`] : []),
    ...toNotCheckedLines(drills),
    ...(run === null ? [] : [`run: ${run}`]),
    ...(link === null ? [] : [`job: ${link}`]),
  ];
}

function toNotCheckedLines(drills: readonly DrillLine[]): string[] {
  const all = describeNotChecked(drills);
  const more = all.length - MOST_NOT_CHECKED;
  return [...all.slice(0, MOST_NOT_CHECKED), ...(more > 0 ? [`${more} more, see the report`] : [])].map(
    (line) => `not checked: ${shorten(line, LONGEST_REASON)}`,
  );
}

function toLine(drill: DrillLine): string {
  const { name, verdict, previous } = drill;
  const change = previous === null ? ' (first run)' : previous === verdict ? '' : ` (was ${previous})`;
  const times = [
    `RTA ${formatTime(drill.rtaSeconds)}, RTO ${formatObjective(drill.rtoSeconds)}`,
    `RPA ${formatRpa(drill, NOT_MEASURED)}, RPO ${formatObjective(drill.rpoSeconds)}`,
  ].join('; ');
  return `${verdict}: ${name}${change}: ${shorten(drill.reason, LONGEST_REASON)} [${times}]`;
}

/** Returns the message as Markdown that GitHub and GitLab render. */
export function toMarkdown(message: Message): string {
  const { title, link } = message;
  const lines = toLines({ ...message, link: null }).map((line) => `- ${escapeMarkdown(line)}`);
  const job = link === null ? [] : [`- [job](<${link.replaceAll(/[<>\s]/g, '')}>)`];
  return [`### ${escapeMarkdown(title)}`, '', ...lines, ...job].join('\n');
}

/** Escapes what would be formatting, HTML, or a mention that sends a mail to someone. */
const escapeMarkdown = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/[\\`*_[\]<>|~&]/g, (sign) => `&#${sign.charCodeAt(0)};`)
    .replaceAll('@', '@&#8203;');
