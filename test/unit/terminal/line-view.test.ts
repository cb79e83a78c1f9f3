// Progress without a terminal, read from a journal on disk.
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { advised } from '../../support/findings.ts';
import { EMPTY_SERVICES_STEP, EMPTY_VOLUMES_STEP } from '../../../src/model/empty-volumes-step.ts';
import { asText, notRecoveredSample, recoveredSample } from '../../support/report/samples.ts';
import { LineView } from '../../../src/terminal/line-view.ts';
import { tailJournal } from '../../../src/terminal/progress.ts';
import { ProgressTracker } from '../../../src/terminal/progress-tracker.ts';
import { REDACTED, REDACTED_NOTE } from '../../../src/terminal/redacted.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(() => rm(directory, { recursive: true }));

function show(events: readonly JournalEvent[]): string[] {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line)).withSteps();
  const tracker = new ProgressTracker('total-loss');
  for (const event of events) view.onEvent(tracker, event);
  return lines;
}

test('prints title, phases and finished steps with their durations, in order, without parts of steps', () => {
  const lines = show(recoveredSample());
  expect(lines.slice(0, 5)).toEqual([
    'total-loss: started, with the title "total loss: the ledger comes back from the off-site backup"',
    'total-loss: plan',
    'total-loss: provision',
    'total-loss:   start the lab (4.3 s)',
    'total-loss:   start 5 nodes (9.6 s)',
  ]);
  expect(lines.join('\n')).not.toContain('start m1');
  expect(lines.at(-1)).toMatch(/^total-loss: {3}/);
});

test('without --verbose, prints an aligned line for each phase, and a failed check before the end of its phase', () => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line));
  const tracker = new ProgressTracker('total-loss');
  for (const event of notRecoveredSample()) view.onEvent(tracker, event);
  const phases = lines.filter((line) => / (?:ok|failed) +[\d.]+ /.test(line));
  expect(phases.length).toBeGreaterThan(5);
  expect(new Set(phases.map(({ length }) => length)).size).toBe(1);
  expect(phases.filter((line) => line.includes('failed'))).toEqual([expect.stringContaining('verify')]);
  const at = lines.findIndex((line) => /check "rows match[^"]*" failed: /.test(line));
  expect(lines[at + 1]).toMatch(/verify +failed/);
  expect(lines).toHaveLength(phases.length + 2);
});

test('leaves the advice of a failed check to the summary', () => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line));
  const tracker = new ProgressTracker('d');
  const detail = advised('3 rows differ', 'Run the suggested command.');
  for (const event of notRecoveredSample())
    view.onEvent(tracker, event.event === 'check' ? { ...event, check: { ...event.check, detail } } : event);
  expect(lines).toContainEqual(expect.stringMatching(/ failed: 3 rows differ$/));
});

test.for([
  [true, 'unproven'],
  [false, 'ok'],
] as const)('with an unproven check (required: %s), the phase is %s', ([required, result]) => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line));
  const tracker = new ProgressTracker('d');
  for (const event of recoveredSample())
    view.onEvent(
      tracker,
      event.event === 'check' ? { ...event, check: { ...event.check, required, result: 'unproven' } } : event,
    );
  expect(lines).toContainEqual(expect.stringMatching(`^d: verify +${result} `));
});

test('does not repeat the note on redacted text after a summary that has it', () => {
  const lines: string[] = [];
  const summary = `web: cat ${REDACTED}\n${REDACTED_NOTE}`;
  new LineView((line) => lines.push(line)).print(summary);
  expect(lines).toEqual([summary]);
});

test('prints why a step failed', () => {
  const lines = show([
    { t: 0, event: 'phase', phase: 'restore', at: '' },
    { t: 1, event: 'step', id: 1, parent: null, name: 'pg_restore', harness: false, at: '' },
    { t: 2.5, event: 'step-end', id: 1, error: 'relation exists' },
  ]);
  expect(lines).toEqual([
    'total-loss: restore',
    'total-loss:   the step "pg_restore" failed after 1.5 s: relation exists',
  ]);
});

test('hides a command of the drill file in the same way as the summary', () => {
  const name = 'web: cat …0123456789abcdef';
  const lines = show([
    { t: 1, event: 'step', id: 1, parent: null, name, harness: false, at: '' },
    { t: 2.5, event: 'step-end', id: 1, error: null },
  ]);
  expect(lines).toEqual([
    'total-loss:   web: cat <redacted> (1.5 s)',
    expect.stringContaining('note: <redacted> replaces'),
  ]);
});

test('prints the result of each check, and no second line for its step', () => {
  const lines = show(notRecoveredSample());
  expect(lines).toContainEqual(expect.stringMatching(/ {3}check "rows match[^"]*": failed \(\d/));
  expect(lines).toContainEqual(expect.stringMatching(/ {3}check "[^"]*": passed \(\d/));
  expect(lines.filter((line) => line.includes('check: '))).toEqual([]);
});

test.for([
  [3, ['d:   the drill did not get the expected answers', 'd: service answers failed']],
  [0.001, []],
] as const)('says why "service answers" failed after %s s, unless nothing was asked', ([t, expected]) => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line));
  const tracker = new ProgressTracker('d');
  view.onEvent(tracker, { t: 0, event: 'phase', phase: 'first-response', at: '' });
  view.onEvent(tracker, { t, event: 'phase', phase: 'verify', at: '' });
  expect(lines).toEqual(expected.map((start) => expect.stringContaining(start) as string));
});

test.for([
  [EMPTY_VOLUMES_STEP, true],
  [EMPTY_SERVICES_STEP, true],
  ['restore db', false],
] as const)('says whether a wait in the step "%s" is without the restored data', ([name, isOnEmpty]) => {
  const tracker = new ProgressTracker('d');
  tracker.apply({ t: 0, event: 'step', id: 1, parent: null, name, harness: false, at: '' });
  tracker.apply({ t: 0, event: 'step', id: 2, parent: 1, name: 'start db', harness: false, at: '' });
  tracker.apply({ t: 1, event: 'wait', step: 2, because: 'the services' });
  expect(tracker.runningSteps()[1]?.wait?.because.includes('without the restored data')).toBe(isOnEmpty);
});

test.for([
  [
    'the runbook continued',
    ['d:   1 line of restore.sh failed, but the runbook continued', 'd: restore         warning'],
  ],
  [undefined, ['d: restore         ok']],
  ['it names a host', ['d: restore         ok']],
] as const)('warns of a failed runbook line unless it may fail (note: %s)', ([note, expected]) => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line));
  const tracker = new ProgressTracker('d');
  const failed = { line: 1, text: 'false', seconds: 0, times: 1, exitCode: 1, note };
  const runbook = { file: 'restore.sh', digest: '', exitCode: 0, seconds: 1, steps: [], lines: [failed] };
  view.onEvent(tracker, { t: 0, event: 'phase', phase: 'restore', at: '' });
  view.onEvent(tracker, { t: 1, event: 'runbook', ...runbook });
  view.onEvent(tracker, { t: 2, event: 'phase', phase: 'verify', at: '' });
  expect(lines).toEqual(expected.map((start) => expect.stringContaining(start) as string));
});

test('prints a wait once, after two seconds', () => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line)).withSteps();
  const tracker = new ProgressTracker('d');
  const events: JournalEvent[] = [
    { t: 0, event: 'phase', phase: 'seed', at: '' },
    { t: 0, event: 'step', id: 1, parent: null, name: 'services converge', harness: false, at: '' },
    { t: 0.1, event: 'wait', step: 1, because: 'tasks: 2 of 3 running' },
    { t: 0.1, event: 'step', id: 2, parent: 1, name: 'pull', harness: false, at: '' },
    { t: 0.1, event: 'wait', step: 2, because: 'what is over' },
    { t: 0.1, event: 'wait-end', step: 2, because: 'what is over' },
  ];
  for (const event of events) tracker.apply(event);
  view.onTick([tracker]);
  expect(lines).toEqual([]);
  const now = performance.now();
  vi.spyOn(performance, 'now').mockReturnValue(now + 2100);
  view.onTick([tracker]);
  view.onTick([tracker]);
  vi.restoreAllMocks();
  expect(lines).toEqual(['d:   waiting for tasks: 2 of 3 running']);
});

test('reads a journal that does not exist yet, grows, and ends in an incomplete line', async () => {
  const journal = join(directory, 'journal.jsonl');
  const readNew = tailJournal(journal);
  expect(readNew()).toEqual([]);
  const text = asText(recoveredSample().slice(0, 3));
  const cut = text.length - 10;
  await appendFile(journal, text.slice(0, cut));
  expect(readNew()).toHaveLength(2);
  expect(readNew()).toEqual([]);
  await appendFile(journal, text.slice(cut));
  expect(readNew()).toEqual(recoveredSample().slice(2, 3));
});

test('a long step says every half minute that it goes on, and how long it took last time', () => {
  const lines: string[] = [];
  const view = new LineView((line) => lines.push(line));
  const tracker = new ProgressTracker('d', { total: 200, steps: new Map([['restore db', 50]]) });
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  tracker.apply({ t: 0, event: 'step', id: 1, parent: null, name: 'restore db', harness: false, at: '' });
  for (let second = 0; second <= 70; second++) {
    clock.mockReturnValue(second * 1000);
    view.onTick([tracker]);
  }
  expect(lines).toEqual([
    'd:   the step "restore db" is still running (30.0 s so far, last time 50.0 s)',
    'd:   the step "restore db" is still running (1 min so far, last time 50.0 s)',
  ]);
  expect(tracker.describeProgress()).toBe('about 35 %, last time 3 min 20 s');
});

test('a step of a killed drill no longer counts as running', () => {
  const tracker = new ProgressTracker('shop');
  tracker.apply({ t: 0, event: 'step', id: 1, parent: null, name: 'load the dump' } as JournalEvent);
  expect(tracker.runningSteps()).toHaveLength(1);
  tracker.apply({ t: 1, event: 'failed', phase: 'restore', reason: 'killed' } as JournalEvent);
  expect(tracker.runningSteps()).toEqual([]);
});
