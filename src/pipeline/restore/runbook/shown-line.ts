// What reports show of the lines of a runbook.
import { harmless } from '../../../support/redaction/sentence.ts';
import { shownScript } from '../../../support/redaction/shell.ts';
import type { Runbook } from './read-runbook.ts';

/** @param lines of a script */
export const shownLines = (lines: readonly string[]): string[] => shownScript(lines.join('\n')).split('\n');

/** A page also has lines for people, which nobody runs. */
export function shownRunbook({
  lines,
  script,
  steps,
}: Pick<Runbook, 'lines' | 'script' | 'steps'>): string[] {
  if (steps.length === 0) return shownLines(lines);
  const commands = shownLines(script.split('\n'));
  return lines.map((line, index) => {
    const command = commands[index] ?? '';
    if (command.trim() !== '') return command;
    // Headings, lists and fences have marks in front of their text.
    const [marks = ''] = /^[^\p{L}\p{N}]*/u.exec(line) ?? [];
    return marks + (marks === line ? '' : harmless(line.slice(marks.length)) || '…');
  });
}

/** In characters. */
const LONGEST = 90;

/** Returns the line without its comment, and with `…` where its command continues. @param shown as reports show it */
export function shortenLine(shown = ''): string {
  const text = shown
    .trim()
    .replace(/\s+# [^'"]*$/, '')
    .replace(/^(?=[|&])/, '… ')
    .replace(/\s*\\$/, ' …');
  return text.length > LONGEST ? `${text.slice(0, LONGEST).trimEnd()}…` : text;
}
