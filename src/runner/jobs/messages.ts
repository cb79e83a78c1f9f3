// What the program and the process of a drill send each other.
import type { SlowAttempt } from '../../drill/events.ts';
import type { DrillFile } from '../../drill/file-name.ts';
import type { Cause } from '../../drill/verdict/unstarted.ts';
import type { Verdict } from '../../drill/verdict/verdict.ts';
import type { LabFacts } from '../../lab/lab.ts';
import { describeError, hintOf, reasonOf } from '../../support/errors.ts';
import type { RunSettings } from './settings.ts';
import { type LeftOut, sendLeftOutTo } from '../../support/redaction/left-out.ts';

/** What the process of a drill needs to know. */
export interface Start {
  readonly drill: DrillFile;
  readonly lab: LabFacts;
  readonly run: RunSettings;
  /** Set if the drill is repeated alone. */
  readonly firstAttempt?: SlowAttempt | undefined;
}

/** From the program to a drill. `start` is the first, and is sent once. */
export type ToDrill =
  | ({ readonly type: 'start' } & Start)
  /** Names of the other drills that run on the same machine from now on. */
  | { readonly type: 'others'; readonly names: readonly string[] }
  /** End the drill early: with logs, cleanup and report. */
  | ({ readonly type: 'stop' } & Cause)
  /** To a watched drill: look again, start over, or tell how to reach its swarm. */
  | { readonly type: 'again' | 'over' | 'shell' };

/** What a watched drill says while it runs. */
export type FromWatched = { readonly kind: 'shell'; readonly command: string } | { readonly kind: 'reopen' };

/** What a drill has left out of a text: it is in no file, and only a person at the terminal sees it. */
export type Unpublished = { readonly kind: 'left-out'; readonly one: LeftOut };

/** From now on, this process tells the program of it. */
export const passOnLeftOut = (): void =>
  sendLeftOutTo((one) => process.send?.({ kind: 'left-out', one } satisfies Unpublished, () => undefined));

/** How a drill ended: the last message of its process, or what the program saw if there was none. */
export type DrillEnd =
  | {
      readonly kind: 'reported';
      readonly verdict: Verdict;
      /** Set if it did not recover only because it was too slow, beside other drills. */
      readonly slow?: SlowAttempt | undefined;
    }
  /** Before it had a report. */
  | ({ readonly kind: 'died' } & Cause);

export const diedOf = (error: unknown): DrillEnd => ({
  kind: 'died',
  reason: reasonOf(error),
  detail: describeError(error),
  hint: hintOf(error),
});
