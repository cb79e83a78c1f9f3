// One run at a time on a machine: nights that overlap would slow each other down, and their times would say nothing.
import { join } from 'node:path';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { formatSeconds, type Seconds } from '../../support/clock.ts';
import { labFailure } from '../../support/errors.ts';
import { takeLock } from '../../support/lock.mjs';

/**
 * Takes the turn of this machine, for all runs that use the same cache directory. The kernel gives it back when the process dies.
 * @param wait how long to wait for another run; undefined: start next to it, with a notice
 * @throws DrillError `busy` if another run is still active then; nothing was started
 */
export async function takeTurn(
  wait: Seconds | undefined,
  print: (text: string) => void,
): Promise<AsyncDisposable> {
  const stop = new AbortController();
  const timer = wait ? setTimeout(() => stop.abort(), wait * 1000) : undefined;
  try {
    return await takeLock(join(cacheDirectory(), 'run'), {
      signal: stop.signal,
      waiting() {
        if (wait) print(`another run is active on this machine: waiting for up to ${formatSeconds(wait)}`);
        else stop.abort();
      },
    });
  } catch (error) {
    if (!stop.signal.aborted) throw error;
    if (wait !== undefined)
      throw labFailure(
        wait === 0
          ? 'another run is active on this machine'
          : `another run was still active on this machine after ${formatSeconds(wait)}`,
        {
          code: 'busy',
          hint: 'Start this run later, or pass a longer waiting time with --wait (minutes). Nothing was started.',
        },
      );
    print(
      'another run is active on this machine: both runs will be slower (pass --wait to wait for the other run)',
    );
    return new AsyncDisposableStack();
  } finally {
    clearTimeout(timer);
  }
}
