// Progress as lines: one for each phase, and one when a step gets long. `--verbose` adds each step and each wait.
import type { JournalEvent } from '../drill/events.ts';
import { CHECK_STEP, labelCheck } from '../model/check.ts';
import { type CheckStatus, statusOf } from '../pipeline/report/check-status.ts';
import { phaseLabel } from '../pipeline/report/view/format.ts';
import { formatSeconds } from '../support/clock.ts';
import { isSwitchedOn } from '../support/switched-on.ts';
import { isOnlyWarning } from './check-lines.ts';
import { createPalette, type Palette } from './palette.ts';
import { createPhaseLines } from './phase-lines.ts';
import type { ProgressTracker } from './progress-tracker.ts';
import { type Audience, EVERYBODY } from './audience.ts';
import { REDACTED, REDACTED_NOTE, withoutDigests } from './redacted.ts';

/** As `--verbose`. */
export const VERBOSE = 'SWARM_DRILL_VERBOSE';

/** Shorter waits are not worth a line. */
const LONG_WAIT_SECONDS = 2;
/** A step says so often that it goes on; after ten times, a fourth as often. */
const LONG_STEP_SECONDS = 30;

const RESULTS: Readonly<Record<CheckStatus, string>> = {
  pass: 'passed',
  fail: 'failed',
  unproven: 'unproven',
  'not checked': 'not checked',
};

export class LineView {
  /** Prints a line that belongs to no drill, too. */
  readonly print: (line: string) => void;
  readonly audience: Audience;
  protected readonly colours: Palette;
  /** Drills that run side by side pad their names to it, so that their times are aligned. */
  nameWidth = 0;
  #isVerbose = isSwitchedOn(VERBOSE);
  readonly #phaseLines = new WeakMap<ProgressTracker, ReturnType<typeof createPhaseLines>>();
  readonly #printedWaits = new WeakSet<object>();
  /** By step, after how many seconds it says again that it goes on. */
  readonly #nextLines = new WeakMap<object, number>();

  constructor(print: (line: string) => void, colours = createPalette(), audience = EVERYBODY) {
    let isExplained = false;
    this.print = (line) => {
      const shown = withoutDigests(audience.show(line));
      print(shown);
      if (isExplained || !shown.includes(REDACTED)) return;
      isExplained = true;
      // A summary has the note already.
      if (!shown.includes(REDACTED_NOTE)) print(REDACTED_NOTE);
    };
    this.audience = audience;
    this.colours = colours;
  }

  /** For work that has no phases, or repeats only some of them. */
  withSteps(): this {
    this.#isVerbose = true;
    return this;
  }

  /** Shows an event, and applies it to the tracker of its drill. */
  onEvent(drill: ProgressTracker, event: JournalEvent): void {
    const { name } = drill;
    const step = drill.apply(event);
    const { bold, red } = this.colours;
    if (event.event === 'plan')
      this.print(
        bold(`${name}: started, with the title "${event.title}"`) +
          (drill.last ? ` (last time ${formatSeconds(drill.last.total)})` : ''),
      );
    if (!this.#isVerbose) return this.#showPhase(drill, event);
    if (event.event === 'phase') this.print(`${name}: ${phaseLabel(event.phase)}`);
    if (event.event === 'check') {
      const { check } = event;
      const result = isOnlyWarning(check) ? 'warning' : RESULTS[statusOf(check)];
      this.print(`${name}:   ${labelCheck(check)}: ${result} (${formatSeconds(check.seconds)})`);
    }
    if (event.event !== 'step-end' || step?.parent !== null) return;
    // A check gets its line when its result is known, which is after its step.
    if (event.error === null && step.name.startsWith(CHECK_STEP)) return;
    const time = formatSeconds(event.t - step.start);
    this.print(
      event.error === null
        ? `${name}:   ${step.name} (${time})`
        : red(
            `${name}:   the step "${step.name}" failed after ${time}: ${this.audience.show(event.error, name)}`,
          ),
    );
  }

  #showPhase(drill: ProgressTracker, event: JournalEvent): void {
    const { name } = drill;
    const linesOf = this.#phaseLines.get(drill) ?? createPhaseLines(this.colours);
    this.#phaseLines.set(drill, linesOf);
    for (const line of linesOf(event))
      this.print(`${`${name}:`.padEnd(this.nameWidth + 1)} ${this.audience.show(line, name)}`);
  }

  /** Updates what depends on the time: called at short intervals, with every drill that runs. */
  onTick(running: readonly ProgressTracker[]): void {
    for (const drill of this.#isVerbose ? running : [])
      for (const { wait } of drill.runningSteps()) {
        if (!wait || this.#printedWaits.has(wait) || drill.now() - wait.since < LONG_WAIT_SECONDS) continue;
        this.#printedWaits.add(wait);
        this.print(`${drill.name}:   waiting for ${this.audience.show(wait.because, drill.name)}`);
      }
    for (const drill of running) this.#showLongSteps(drill);
  }

  #showLongSteps(drill: ProgressTracker): void {
    for (const step of drill.runningSteps().filter(({ parent }) => parent === null)) {
      const seconds = drill.now() - step.start;
      if (seconds < (this.#nextLines.get(step) ?? LONG_STEP_SECONDS)) continue;
      this.#nextLines.set(step, seconds + LONG_STEP_SECONDS * (seconds < 10 * LONG_STEP_SECONDS ? 1 : 4));
      const before = drill.last?.steps.get(step.name);
      const last = before === undefined ? '' : `, last time ${formatSeconds(before)}`;
      const because = this.#isVerbose
        ? undefined
        : drill.runningSteps().findLast(({ wait }) => wait)?.wait?.because;
      const waiting = because === undefined ? '' : `; waiting for ${this.audience.show(because, drill.name)}`;
      const time = `${formatSeconds(seconds)} so far${last}`;
      this.print(`${drill.name}:   the step "${step.name}" is still running (${time})${waiting}`);
    }
  }

  /** Stops updating. */
  close(): void {}
}
