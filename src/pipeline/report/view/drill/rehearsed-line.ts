// One line of a user's runbook, with what it did.
import type { RunbookFact } from '../../../../model/runbook.ts';
import { capitalize, cssPercent, formatShare, formatTime } from '../format.ts';

type Line = RunbookFact['lines'][number];
export type RehearsedLine = ReturnType<typeof buildLine>;

/** Share of the whole runbook. A quicker line is none of those that took longest. */
const LONG = 0.05;
/** Share of the longest line; a shorter bar is only a speck. */
const SMALLEST_BAR = 0.02;
const HEADING = /^#{1,6}\s/;

/** @param number of the runbook on its page, from 1 */
export function buildLines(runbook: RunbookFact, number: number): RehearsedLine[] {
  const longest = runbook.lines.reduce((most, { seconds }) => Math.max(most, seconds ?? 0), 0);
  return runbook.lines.map((line, index) => buildLine(line, index, { runbook, number, longest }));
}

interface Around {
  readonly runbook: RunbookFact;
  readonly number: number;
  /** In seconds. */
  readonly longest: number;
}

function buildLine(rehearsed: Line, index: number, { runbook, number, longest }: Around) {
  const { line, text, times, exitCode, note = '' } = rehearsed;
  const step = findStep(runbook, rehearsed);
  const isHeading = isHeadingOf(runbook, rehearsed);
  const seconds = isHeading ? sumBelow(runbook, index) : rehearsed.seconds;
  // The line at which a runbook was stopped has a note, and no exit code.
  const isAtFault = exitCode !== null || (runbook.exitCode === null && note !== '');
  const mayFail = isAtFault && step?.mayFail === true;
  const exit = exitCode === null ? '' : `exit ${exitCode}`;
  const reason = note || (mayFail ? 'this step may fail' : '');
  const hasBar = !isHeading && (seconds ?? 0) > SMALLEST_BAR * longest;
  return {
    id: `rehearsal-${number}-line-${line}`,
    line,
    text,
    step: step?.name ?? '',
    isHeading,
    isQuiet: !isHeading && !hasRun(runbook.lines, index),
    isLong: seconds !== null && seconds > LONG * runbook.seconds,
    hasFailed: isAtFault && !mayFail,
    tone: mayFail ? 'open' : isAtFault ? 'bad' : '',
    seconds,
    time: seconds === null ? '' : formatTime(seconds),
    times: times > 1 && `${times} times`,
    share: formatShare(seconds ?? 0, runbook.seconds),
    width: cssPercent(hasBar ? (seconds ?? 0) : 0, longest),
    exit,
    note: capitalize(reason),
    /** Exit code and note together. */
    told: capitalize([exit, reason].filter(Boolean).join(': ')),
  };
}

const findStep = ({ steps }: RunbookFact, { line }: Line) =>
  steps.find(({ first, last }) => first <= line && line <= last);

/** Only a page has headings: in a script, and in a step of a page, such a line is a comment. */
const isHeadingOf = (runbook: RunbookFact, line: Line): boolean =>
  runbook.steps.length > 0 && HEADING.test(line.text) && !findStep(runbook, line);

/** The time of a heading is that of the steps up to the next one. Null if none ran. */
function sumBelow(runbook: RunbookFact, heading: number): number | null {
  const below = runbook.lines.slice(heading + 1);
  const next = below.findIndex((line) => isHeadingOf(runbook, line));
  const ran = below.slice(0, next < 0 ? undefined : next).flatMap(({ seconds }) => seconds ?? []);
  return ran.length === 0 ? null : ran.reduce((sum, seconds) => sum + seconds, 0);
}

/** A command that goes on in the next line has its time at one of its lines. */
function hasRun(lines: readonly Line[], index: number): boolean {
  const goesOn = (at: number): boolean => /(\\|\||&&)$/.test(lines[at]?.text ?? '');
  let [first, last] = [index, index];
  while (goesOn(first - 1)) first--;
  while (goesOn(last)) last++;
  return lines.slice(first, last + 1).some(({ seconds }) => seconds !== null);
}
