// What the journal keeps of a runbook: its lines as reports show them, and how each has ended.
import type { RunbookFact } from '../../../model/runbook.ts';
import { roundToThousandths } from '../../../support/clock.ts';
import { keyedDigest } from '../../../support/keyed-digest.ts';
import type { Foreign } from './foreign.ts';
import type { Trouble } from './judge.ts';
import type { PlannedRunbook } from './plan.ts';
import type { Ended } from './run.ts';
import { shownRunbook } from './shown-line.ts';

const SKIPPED: Readonly<Record<string, string>> = {
  'another section': 'this block did not run: it is in another section',
  'another language': 'this block did not run: it is not a shell block',
  'no command': 'this block did not run: it contains no commands',
  'no language': 'this block did not run: it has no language tag',
};

export function factOf(
  runbook: PlannedRunbook,
  { exitCode, seconds, traced, needed }: Ended,
  trouble: readonly Pick<Trouble, 'line' | 'note'>[],
  foreign: readonly Foreign[],
): RunbookFact {
  const { name: file, digest, steps, lines, skipped = [] } = runbook;
  const whySkipped = new Map(skipped.map(({ line, because }) => [line, because]));
  const written = shownRunbook(runbook).slice(0, lines.at(-1) === '' ? -1 : undefined);
  return {
    file,
    digest: keyedDigest(digest),
    exitCode,
    steps: [...steps],
    seconds: roundToThousandths(seconds),
    ...(needed && { programs: [...needed] }),
    lines: written.map((text, index) => {
      const line = index + 1;
      const run = traced.lines.find((one) => one.line === line);
      const failure = traced.failures.find((one) => one.line === line);
      const names = foreign.filter((one) => one.line === line).map(({ what }) => what);
      const note =
        trouble.find((one) => one.line === line)?.note ??
        (names.length > 0 ? `it names ${names.join('; and ')}` : undefined) ??
        SKIPPED[whySkipped.get(line) ?? ''];
      return {
        line,
        text,
        times: run?.times ?? 0,
        seconds: run ? roundToThousandths(run.seconds) : null,
        exitCode: failure?.exitCode ?? null,
        ...(note !== undefined && { note }),
      };
    }),
  };
}
