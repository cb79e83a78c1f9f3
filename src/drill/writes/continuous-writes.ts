// Keeps writing through the workload's client while the disaster, the outage and the restore happen, and records every attempt in the
// journal: reports measure from them how long the workload was unavailable.
import { setTimeout as sleep } from 'node:timers/promises';
import { continuousId } from '../../model/own-writes.ts';
import { orTimedOut } from '../../support/abort.ts';
import { seconds, type Seconds } from '../../support/clock.ts';
import { reasonOf } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { withTrace, type TraceSink } from '../../support/trace.ts';
import type { Journal } from '../journal.ts';
import type { Application } from '../plan.ts';
import { scaled } from '../../support/timeout-scale.ts';

interface Pace {
  /**
   * The shortest pause between attempts. A pause lasts as long as the previous attempt, so a slow client is
   * busy at most half of the time.
   */
  readonly shortestPause: Seconds;
  /** The longest pause between attempts, which is also the resolution of the measured outage. */
  readonly longestPause: Seconds;
  /** After this time without an answer, an attempt has failed. */
  readonly limit: Seconds;
}

/** When continuous writes are made, and for how long. */
export interface WritingTimes {
  readonly pace: Pace;
  /** How long they continue after the first response, to detect a workload that answers once and fails again. */
  readonly afterResponse: Seconds;
}

/** How many writes must be acknowledged before the disaster. The outage is measured from the last of them. */
const STEADY_WRITES = 5;
const STEADY_LIMIT = seconds(30);

/** The client's waits and steps are not recorded, because they run in parallel with the drill's steps. */
const SILENT: TraceSink = { stepStarted() {}, stepEnded() {}, waiting() {} };

export type ContinuousWrites = ReturnType<typeof writeContinuously>;

/** Writes from now on until it is stopped, one attempt after the other. */
export function writeContinuously(
  journal: Pick<Journal, 'write' | 'now'>,
  first: Application,
  { shortestPause, longestPause, limit }: Pace,
) {
  const acknowledged: { readonly id: string; readonly afterRestore: boolean }[] = [];
  const stopping = new AbortController();
  let app = first;
  let isRestored = false;
  let redirect = new AbortController();
  let lastError = 'none was acknowledged yet';

  /** @returns the seconds that it took */
  const attempt = async (id: string): Promise<number> => {
    const signal = AbortSignal.any([stopping.signal, redirect.signal]);
    const started = journal.now();
    const [client, afterRestore] = [app, isRestored];
    const error = await withTrace(SILENT, signal, () =>
      orTimedOut(scaled(limit), async () => client.write(id)).then(() => null, reasonOf),
    );
    const ended = journal.now();
    if (error === null) acknowledged.push({ id, afterRestore });
    else if (stopping.signal.aborted) return 0;
    lastError = error ?? lastError;
    journal.write({ event: 'attempt', id, started, seconds: ended - started, error });
    return ended - started;
  };
  const run = async (): Promise<void> => {
    for (let number = 1; !stopping.signal.aborted; number++) {
      const pause = Math.min(Math.max(await attempt(continuousId(number)), shortestPause), longestPause);
      await sleep(pause * 1000, undefined, { signal: stopping.signal }).catch(() => undefined);
    }
  };
  const loop = run();
  const stop = async (): Promise<void> => {
    stopping.abort();
    await loop;
  };
  return {
    /** The writes that were acknowledged so far, and whether each was made through the restored application. */
    acknowledged: acknowledged as readonly (typeof acknowledged)[number][],

    /** Waits until the workload has acknowledged several writes. @throws DrillError `wait-timeout` with the last error */
    async steady(): Promise<void> {
      await waitUntil(
        `${STEADY_WRITES} acknowledged writes`,
        async () =>
          acknowledged.length >= STEADY_WRITES
            ? { done: true }
            : { notYet: `${acknowledged.length}: ${lastError}` },
        { limit: STEADY_LIMIT },
      );
    },

    /**
     * Writes through `next` from now on. The attempt that is under way is given up, and counts as failed.
     * @param restored whether `restore` returned it: writes that are acknowledged from now on must not be lost
     */
    continueThrough(next: Application, { restored = false } = {}): void {
      isRestored = restored;
      app = next;
      const before = redirect;
      redirect = new AbortController();
      before.abort(new Error('no answer until the writes went on through another client'));
    },

    /** Stops the writes. A pending attempt is discarded, because its missing answer says nothing about the workload. */
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
