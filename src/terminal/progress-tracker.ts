// The state of a running drill, built from its journal: its phase, its steps, and what they wait for.
import type { JournalEvent, Phase } from '../drill/events.ts';
import { EMPTY_SERVICES_STEP, EMPTY_VOLUMES_STEP } from '../model/empty-volumes-step.ts';
import { monotonic, formatSeconds } from '../support/clock.ts';
import type { LastTimes } from './last-times.ts';

/** A step that runs. All times are seconds since the drill started. */
interface TrackedStep {
  readonly parent: number | null;
  readonly name: string;
  readonly start: number;
  /** Set if the drill failed during this step. A drill that was killed never ends its steps. */
  isAbandoned?: boolean;
  wait?: { readonly because: string; readonly since: number };
}

/** What is shown for any wait within these steps. The real reasons, which the journal has, would read like a failure of the restore. */
const EXTRA_TESTS: ReadonlyMap<string, string> = new Map([
  [
    EMPTY_VOLUMES_STEP,
    'an extra test: the drill repeats the expectations on empty volumes, to confirm that they fail without the restored data',
  ],
  [
    EMPTY_SERVICES_STEP,
    'an extra test: the drill tries the failing service again without the restored data, to find out whether that data is the cause',
  ],
]);

export class ProgressTracker {
  /** Of the drill. */
  readonly name: string;
  /** The current one; undefined before the drill started, and when it has ended. */
  phase: { readonly name: Phase; readonly start: number } | undefined;
  readonly last: LastTimes | undefined;
  readonly #steps = new Map<number, TrackedStep>();
  #origin = Number.POSITIVE_INFINITY;

  constructor(name: string, last?: LastTimes) {
    this.name = name;
    this.last = last;
  }

  /** Returns how far it is, by the time that it took before; nothing if that is not known. */
  describeProgress(): string {
    if (!this.last) return '';
    const percent = Math.floor((100 * this.now()) / this.last.total);
    const before = `last time ${formatSeconds(this.last.total)}`;
    return percent < 100 ? `about ${percent} %, ${before}` : `takes longer, ${before}`;
  }

  /** @returns the step that the event ends */
  apply(event: JournalEvent): TrackedStep | undefined {
    this.#origin = Math.min(this.#origin, monotonic() - event.t);
    if (event.event === 'phase') this.phase = { name: event.phase, start: event.t };
    else if (event.event === 'end') this.phase = undefined;
    else if (event.event === 'failed') for (const step of this.#steps.values()) step.isAbandoned = true;
    else if (event.event === 'step') {
      this.#steps.set(event.id, { parent: event.parent, name: event.name, start: event.t });
    } else if (event.event === 'step-end') {
      const step = this.#steps.get(event.id);
      this.#steps.delete(event.id);
      return step;
    } else if (event.event === 'wait') {
      const step = this.#steps.get(event.step ?? -1);
      const [because = event.because] = this.runningSteps().flatMap(
        ({ name }) => EXTRA_TESTS.get(name) ?? [],
      );
      if (step) step.wait = { because, since: event.t };
    } else if (event.event === 'wait-end') {
      const step = this.#steps.get(event.step ?? -1);
      if (step?.wait?.because === event.because) delete step.wait;
    }
    return undefined;
  }

  /** Returns the running steps, outermost first. */
  runningSteps(): TrackedStep[] {
    return [...this.#steps.values()].filter(({ isAbandoned }) => !isAbandoned);
  }

  /** Returns the seconds since the drill started. */
  now(): number {
    return Number.isFinite(this.#origin) ? monotonic() - this.#origin : 0;
  }
}
