// What may be shown today of a text that an older release stored. Its own words and those of other programs can no longer be told apart, so all
// of them pass the same filter.
import { discardLeftOut } from '../../support/redaction/left-out.ts';
import { knowNames, setKnownAside } from '../../support/redaction/names.ts';
import { harmless } from '../../support/redaction/sentence.ts';
import { shownScript } from '../../support/redaction/shell.ts';

/** Lines of an error that swarm-drill has written alone. */
const OWN_LINE = /^(?:what to do: |node: |output:$)/;
const COMMAND = /^(command: )(.*)/;
/** As a reason quotes a runbook. */
const LINE_OF_RUNBOOK = /(line \d+: )`(.*?)`(?= ended| asks| did not end|$)/;
/** What an expectation has counted. */
const NUMBER = /^-?[\d.]+$/;

export const shownAgain = (text: string): string => text.split('\n').map(shownLine).join('\n');

function shownLine(line: string): string {
  if (OWN_LINE.test(line) || NUMBER.test(line)) return line;
  const [, label, command = ''] = COMMAND.exec(line) ?? [];
  if (label !== undefined) return label + shownScript(command);
  const [whole, number, quoted = ''] = LINE_OF_RUNBOOK.exec(line) ?? [];
  if (whole === undefined) return shownWords(line);
  const at = line.indexOf(whole);
  const [before, after] = [line.slice(0, at), line.slice(at + whole.length)];
  return `${shownWords(before)}${number}\`${shownScript(quoted)}\`${shownLine(after)}`;
}

/** Keeps the blanks around them. */
const shownWords = (text: string): string => text.replace(/\S(?:.*\S)?/, (words) => harmless(words) || '…');

/**
 * Until the result is disposed of, the filter knows the names in these texts and no others. `verify` has to get the same text as the command
 * that wrote a report, whatever else either has read. And a terminal must not fill a gap in today's messages with an old password.
 * @param texts that today's reports show, too
 */
export function knowOnlyNamesIn(texts: readonly string[]): Disposable {
  const scopes = [setKnownAside(), discardLeftOut()];
  knowNames(texts.flatMap((text) => text.split(/[\s"'`,;(){}[\]]+|:(?=\s|$)/)));
  return { [Symbol.dispose]: () => scopes.forEach((scope) => scope[Symbol.dispose]()) };
}

/** Earlier texts, and what stands in their place. */
export type Replacements = Map<string, string>;

/** Returns the same JSON with each text as `change` returns it. */
export function withTexts<T>(value: T, change: (text: string) => string): T {
  if (typeof value === 'string') return change(value) as T;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one: unknown) => withTexts(one, change)) as T;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withTexts(one, change)])) as T;
}

/** Returns a function that replaces them wherever they stand in a text, the longest first. */
export function replacing(replacements: Replacements): (text: string) => string {
  const longestFirst = [...replacements].sort(([a], [b]) => b.length - a.length);
  return (text) =>
    longestFirst.reduce((changed, [earlier, now]) => changed.replaceAll(earlier, () => now), text);
}
