// Finds what a journal of an older release shows of passwords and rows, and writes it as today's program would have.
import type { JournalEvent } from '../../drill/events.ts';
import { digestOfFile, recordedText, shown, withPlainDigests } from '../../support/redaction/shown-text.ts';
import type { CheckResult } from '../../model/check.ts';
import { type EventOf, parseJournal, selectEvents } from './reader.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';
import { harmless } from '../../support/redaction/sentence.ts';
import { shownScript } from '../../support/redaction/shell.ts';
import { sha256 } from '../../support/sha256.ts';
import { salvageYaml } from '../../support/yaml.ts';
import { identifyCheck, OF_EXPECTATION } from '../released-words.ts';
import { findVersion3Plan } from './version-3/plan.ts';
import { knowOnlyNamesIn, type Replacements, replacing, shownAgain, withTexts } from './secret-texts.ts';

export interface CleanedJournal {
  readonly text: string;
  /** Each place that may have shown a secret, as it reads without it: `line 5 of restore.sh: unzip -P … uploads.zip`. */
  readonly found: readonly string[];
  /** The names of checks that repeated the values of an expectation. */
  readonly names: Replacements;
}

/** Returns the text of a journal as reports may show it. */
export const withoutSecrets = (journal: string): string => cleanJournal(journal)?.text ?? journal;

/** Whether the texts of a journal may have a password or a row. Without its plan, nobody knows. */
export const mayHaveSecrets = (events: readonly JournalEvent[]): boolean =>
  (selectEvents(events, 'plan')[0]?.journal ?? 0) < 4 && !findVersion3Plan(events)?.onlyHarmless;

/** Returns undefined for a journal that has nothing of a user's: one that was redacted when it was written, and one of a drill that seeds its own data. */
export function cleanJournal(journal: string): CleanedJournal | undefined {
  // Most journals need not be parsed for this.
  if (/"event":"plan","journal":4,|"onlyHarmless":true/.test(journal)) return undefined;
  const { events } = parseJournal(journal);
  const [plan] = selectEvents(events, 'plan');
  if (typeof plan?.text !== 'string' || !mayHaveSecrets(events) || !isOfUser(plan)) return undefined;
  const text = isWhole(plan)
    ? unlessDamaged(() => recordedText(plan.file, plan.text, plan.stored === true, plainHeader), '…')
    : plan.text;
  const none: Replacements = new Map();
  const names = text === plan.text ? none : unlessDamaged(() => shownNames(plan, events), none);
  const renamed = replacing(names);
  const known = events.flatMap((event) => unlessDamaged(() => namesIn(event), []));
  using _names = knowOnlyNamesIn([text, ...[plan.name, ...known].map(String).map(renamed)]);

  const found = new Set<string>(text === plan.text ? [] : [`the text of ${plan.file}, with all its values`]);
  const lines = journal.split('\n').map((line) => {
    const stored = parseLoosely(line) as JournalEvent | null | undefined;
    // Half a line, which a crash has left, may have anything.
    if (typeof stored?.event !== 'string') return line.trim() === '' ? line : '…';
    if (stored.event === 'plan') return JSON.stringify({ ...stored, text, onlyHarmless: true });
    return unlessDamaged(() => JSON.stringify(cleanEvent(withTexts(stored, renamed), found)), '…');
  });
  return { text: lines.join('\n'), found: [...found], names };
}

/** The run's plan has this digest, and `verify` compares the two. */
const plainHeader = (text: string): string => `# SHA-256 of the file: ${sha256(text)}`;

/** An event of a damaged journal may lack any field. */
function unlessDamaged<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

type PlanEvent = EventOf<'plan'>;

/** The first release with drill files recorded all of their text. */
const isWhole = ({ text }: PlanEvent): boolean => digestOfFile(text) === sha256(text);

const isOfUser = (plan: PlanEvent): boolean =>
  plan.stored === true || !isWhole(plan) || /\bstack\(/.test(plan.text);

function namesIn(event: JournalEvent): string[] {
  if (event.event === 'step') return [event.name, event.command?.line ?? ''];
  if (event.event === 'artifact') return [event.artifact.name];
  return event.event === 'check' ? [event.check.name] : [];
}

/** Which field of an expectation is which kind of text. */
const KINDS = {
  sql: 'sql',
  http: 'address',
  tcp: 'address',
  command: 'command',
  contains: 'value',
  equals: 'value',
} as const;

/** Returns today's names of the checks whose names repeat all of an expectation. `verify` has to get the same names, and has no key. */
function shownNames({ text }: PlanEvent, events: readonly JournalEvent[]): Map<string, string> {
  const { expect } = (salvageYaml(text) ?? {}) as { readonly expect?: unknown };
  const typed = (Array.isArray(expect) ? (expect as Readonly<Record<string, unknown>>[]) : []).flatMap(
    (one) =>
      Object.entries(KINDS).flatMap(([field, kind]) => {
        const value = Array.isArray(one[field]) ? one[field].join(' ') : one[field];
        return typeof value === 'string' ? [[value, withPlainDigests(shown(kind, value))] as const] : [];
      }),
  );
  const hide = replacing(new Map(typed));
  const names = selectEvents(events, 'check').filter(({ check }) => check.doesNotProve === OF_EXPECTATION);
  return new Map(names.map(({ check: { name } }) => [name, hide(name)]));
}

/** Waits whose reasons are swarm-drill's own. */
const OWN_WAIT = /^(?:waited .{1,20} for )?the (?:engine|services|tasks|database server|end of)\b/;

function cleanEvent(event: JournalEvent, found: Set<string>): JournalEvent {
  const hide = (text: string): string => (OWN_WAIT.test(text) ? text : shownAgain(text));
  const hideAndNote = (text: string): string => {
    const now = hide(text);
    if (now !== text)
      found.add(`error message: ${now.split('\n').find((line) => !text.includes(line)) ?? now}`);
    return now;
  };
  switch (event.event) {
    case 'runbook':
      return cleanRunbook(event, found);
    case 'check':
      return { ...event, check: cleanCheck(event.check, hideAndNote) };
    case 'failed':
      return { ...event, reason: hideAndNote(event.reason), detail: hideAndNote(event.detail) };
    case 'step-end':
    case 'attempt':
      return { ...event, error: event.error && hideAndNote(event.error) };
    case 'wait':
    case 'wait-end': {
      const [, what = '', why = event.because] = /^(the answer: )(.*)/s.exec(event.because) ?? [];
      return { ...event, because: what + hideAndNote(why) };
    }
    default:
      return event;
  }
}

/** Comparisons have numbers and names of tables. Others' words are in what asks a service or follows a runbook, and in what could not be made. */
function cleanCheck(check: CheckResult, hide: (text: string) => string): CheckResult {
  const { name, result, doesNotProve, detail, differences } = check;
  const { kind } = identifyCheck(check);
  const repeatsOthers =
    result === 'unproven' ||
    doesNotProve === OF_EXPECTATION ||
    kind === 'services-run' ||
    kind === 'runbook-works';
  if (result === 'pass' || !repeatsOthers || check.comparison) return check;
  const afterName = (text: string): string =>
    text.startsWith(`${name}, got `)
      ? `${name}, got ${hide(text.slice(name.length + ', got '.length))}`
      : hide(text);
  return { ...check, detail: hide(detail), differences: differences.map(afterName) };
}

function cleanRunbook(event: EventOf<'runbook'>, found: Set<string>): JournalEvent {
  const { file, steps, lines } = event;
  // A page has lines for people around its blocks.
  let isInBlock = false;
  const isCommand = lines.map(({ text }) => {
    const isFence = /^\s*(?:```|~~~)/.test(text);
    if (isFence) isInBlock = !isInBlock;
    return steps.length === 0 || (isInBlock && !isFence);
  });
  const script = lines.map(({ text }, index) => (isCommand[index] ? text.replace(/^\$ /, '') : ''));
  const commands = shownScript(script.join('\n')).split('\n');
  return {
    ...event,
    lines: lines.map((line, index) => {
      const prompt = line.text.startsWith('$ ') ? '$ ' : '';
      const text = isCommand[index]
        ? prompt + (commands[index] ?? '')
        : line.text.replace(/[\p{L}\p{N}].*/u, (words) => harmless(words) || '…');
      if (text !== line.text) found.add(`line ${line.line} of ${file}: ${text.trim()}`);
      return { ...line, text, ...(line.note !== undefined && { note: shownAgain(line.note) }) };
    }),
  };
}
