// Tries something that is known to fail, so that a drill shows that it fails, and why.
import { causesOf, DrillError, finding, reasonOf } from '../../../support/errors.ts';
import { currentSignal, step } from '../../../support/trace.ts';
import { withCleanup } from '../../../support/with-cleanup.ts';
import { seconds } from '../../../support/clock.ts';

/** What came of the attempt. */
export interface Attempt {
  /** E.g. `restore raft/ only`. */
  readonly what: string;
  /** Why it failed. */
  readonly reason: string;
}

const CLEANUP_LIMIT = seconds(120);

/**
 * Runs `body`, which has to fail, and returns the reason.
 * @param cleanup undoes what the attempt left, even if it worked
 * @throws DrillError `worked-anyway`, a finding, if `body` succeeds; the error of `body` if the lab is to blame
 */
export async function attemptInVain(
  what: string,
  body: () => Promise<unknown>,
  cleanup: () => Promise<unknown> = async () => undefined,
): Promise<Attempt> {
  return withCleanup(
    () =>
      step(`attempt: ${what}`, async () => {
        const reason = await body().then(
          () => undefined,
          (error: unknown) => {
            // If the lab could not start something, that says nothing about the attempt.
            if (causesOf(error).some((cause) => cause instanceof DrillError && cause.blame === 'lab'))
              throw error;
            return reasonOf(error);
          },
        );
        currentSignal().throwIfAborted();
        if (reason === undefined)
          throw finding(`the attempt "${what}" was expected to fail, but it worked`, {
            code: 'worked-anyway',
            hint: 'The drill passes this operation to `recoveries.attemptInVain`, which requires it to fail. If the operation is now meant to work, remove that call from the drill.',
          });
        return { what, reason };
      }),
    cleanup,
    { code: 'not-put-in-order', limit: CLEANUP_LIMIT },
  );
}
