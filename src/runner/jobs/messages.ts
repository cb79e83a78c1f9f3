// The messages between the parent process and a drill's process.
import type { SlowAttempt } from '../../drill/events.ts';
import type { DrillFile } from '../../drill/file-name.ts';
import type { ReasonToSeed, SeedFolder } from '../../drill/shared-seed.ts';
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
  /** Set if the run has other failures of the same drill file. */
  readonly seedFolder?: SeedFolder | undefined;
}

/** From the parent to a drill. `start` is sent first, and only once. */
export type ToDrill =
  | ({ readonly type: 'start' } & Start)
  /** Names of the other drills that run on the same machine from now on. */
  | { readonly type: 'others'; readonly names: readonly string[] }
  /** End the drill early: with logs, cleanup and report. */
  | ({ readonly type: 'stop' } & Cause)
  /** To a watched drill: repeat the checks, start over, or return the command for a shell. */
  | { readonly type: 'again' | 'over' | 'shell' };

/** From a watched drill to the parent. */
export type FromWatched = { readonly kind: 'shell'; readonly command: string } | { readonly kind: 'reopen' };

/** Text that a drill has redacted. It is written to no file, and shown only on a terminal. */
export type Unpublished = { readonly kind: 'left-out'; readonly one: LeftOut };

/** Makes this process send redacted text to the parent. */
export const forwardRedactedText = (): void =>
  sendLeftOutTo((one) => process.send?.({ kind: 'left-out', one } satisfies Unpublished, () => undefined));

/** How a drill ended: the last message of its process or, without one, what the parent observed. */
export type DrillEnd =
  | {
      readonly kind: 'reported';
      readonly verdict: Verdict;
      /** Set if its only failure is a missed RTO while other drills were running. */
      readonly slow?: SlowAttempt | undefined;
      /** Set if it has shared the seeded application, and has not recovered. */
      readonly reasonToSeed?: ReasonToSeed | undefined;
    }
  /** The process ended before it wrote a report. */
  | ({ readonly kind: 'died' } & Cause);

export const diedOf = (error: unknown): DrillEnd => ({
  kind: 'died',
  reason: reasonOf(error),
  detail: describeError(error),
  hint: hintOf(error),
});
