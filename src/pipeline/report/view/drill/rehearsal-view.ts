// A runbook of the user's as it is written, with what each line did. What failed and what took longest is also listed above it.
import type { RunbookFact } from '../../../../model/runbook.ts';
import { formatTime, pluralize } from '../format.ts';
import { foldLines } from './fold-lines.ts';
import { buildLines, type RehearsedLine } from './rehearsed-line.ts';

/** Rows of each kind above the runbook. */
const MOST_FAILED = 8;
const MOST_LONGEST = 5;

/** @param number of the runbook on its page, from 1 */
export function buildRehearsal(runbook: RunbookFact, number: number) {
  const { file, digest, steps, programs = [] } = runbook;
  const lines = buildLines(runbook, number);
  const failed = lines.filter(({ hasFailed }) => hasFailed);
  const longest = lines
    .filter(({ isLong, isHeading }) => isLong && !isHeading)
    .toSorted((a, b) => (b.seconds ?? 0) - (a.seconds ?? 0))
    .slice(0, MOST_LONGEST);
  return {
    id: `rehearsal-${number}`,
    file,
    digest,
    programs: programs.join(', '),
    outcome: describeOutcome(runbook, lines),
    steps: steps.length > 0 && pluralize(steps.length, 'step'),
    topic: failed.length > 0 ? 'What failed, then what took longest' : 'What took longest',
    top: [...failed.slice(0, MOST_FAILED), ...longest.filter(({ hasFailed }) => !hasFailed)],
    moreFailed: failed.length > MOST_FAILED && pluralize(failed.length - MOST_FAILED, 'more line'),
    parts: foldLines(lines, (line) => line.told !== '' || line.isHeading || longest.includes(line)),
  };
}

/** Says how it ended, and warns of an exit code 0 that hides a failure. */
function describeOutcome({ exitCode, seconds }: RunbookFact, lines: readonly RehearsedLine[]): string {
  const time = formatTime(seconds);
  if (exitCode === null) return `It did not end, and was stopped after ${time}`;
  const ended = `It exited with code ${exitCode} after ${time}`;
  const failed = lines.filter(({ hasFailed }) => hasFailed).length;
  if (failed > 0) return `${ended}${exitCode === 0 ? ', although' : ';'} ${pluralize(failed, 'line')} failed`;
  return lines.some(({ tone }) => tone) ? `${ended}; all failures were allowed` : `${ended}; no line failed`;
}
