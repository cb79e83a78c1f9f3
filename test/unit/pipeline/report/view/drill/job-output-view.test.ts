// A job that exits with code 0 keeps its output, and a drill that is not green quotes its errors.
import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../../../../src/drill/events.ts';
import { buildReport } from '../../../../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../../../../src/pipeline/report/html.ts';
import { renderJunit } from '../../../../../../src/pipeline/report/junit.ts';
import { buildRun } from '../../../../../../src/pipeline/report/run.ts';
import { createPalette } from '../../../../../../src/terminal/palette.ts';
import { formatDrill } from '../../../../../../src/terminal/summary.ts';
import { jobSample, LOST_ROWS } from '../../../../../support/report/job.ts';

const PLAIN = createPalette({ isTTY: false } as NodeJS.WriteStream);

function viewsOf(events: readonly JournalEvent[]) {
  const report = buildReport(events);
  const [firstScreen = '', details = ''] = renderReport(report).split('</header>');
  const terminal = formatDrill(report, PLAIN).join('\n');
  return { report, details, summaries: [terminal, firstScreen, renderJunit(buildRun([report]))] };
}

const stoppedIn = (phase: 'backup' | 'restore'): JournalEvent[] => [
  ...jobSample(),
  { t: 99, event: 'failed', phase, blame: 'finding', reason: 'the dump is empty', detail: '' },
];

test.for([
  ['in locating', stoppedIn('backup')],
  ['in restoring', stoppedIn('restore')],
  ['in a check', jobSample(LOST_ROWS)],
] as const)('quotes the error if the drill fails %s', ([, events]) => {
  const { report, summaries, details } = viewsOf(events);
  expect(report.verdict).toBe('not-recovered');
  for (const summary of summaries) expect(summary).toContain('password authentication failed');
  expect(details).toContain('The backup is stored.');
});

test('a green drill stays green, and has the output only in its details', () => {
  const { report, summaries, details } = viewsOf(jobSample());
  expect(report.verdict).toBe('recovered');
  for (const summary of summaries) expect(summary).not.toContain('password authentication failed');
  expect(details).toContain('password authentication failed');
});

test("advice points to the output, and not to the job's log", () => {
  const [terminal] = viewsOf(jobSample({ ...LOST_ROWS, kind: 'dump-loaded' })).summaries;
  expect(terminal).toContain("Look for errors in the job's output in the report.");
});

test('the report of a journal without output has no such field', () => {
  const { job } = buildReport(jobSample().filter(({ event }) => event !== 'job-output'));
  expect(Object.keys(job ?? {})).toEqual(['differences', 'pausedSeconds']);
});
