// How long a service is waited for that has not failed, and is not ready either. Without internet access, some never get ready.
import { type Deadline, defaultDeadline, recoveryDeadline } from '../../../../drill/rto.ts';
import type { Seconds } from '../../../../support/clock.ts';
import type { Before } from './seen.ts';

export interface StartDeadlines {
  /** Returns undefined if waiting longer than usual can't help. @param key of a service, a port or a front page */
  readonly of: (key: string) => Deadline | undefined;
  /** Notes a service that has crashed. The others may be waiting for it. */
  readonly noteCrash: (key: string) => void;
}

export const NO_DEADLINES: StartDeadlines = { of: () => undefined, noteCrash: () => undefined };

/**
 * A service that is known to start gets until the RTO is over. One that nobody has seen start gets the default timeout at most: the test on
 * empty volumes, which shows whether it can start at all, destroys the restored data and so has to come afterwards.
 * @param canStart what earlier drills or empty volumes have shown
 */
export function startDeadlines(
  { startedAt, rto }: { readonly startedAt: number; readonly rto?: Seconds | undefined },
  canStart: (key: string) => Before,
): StartDeadlines {
  const works = recoveryDeadline(startedAt, rto);
  const usual = defaultDeadline(startedAt);
  const deadlines = { works, unknown: works && works.at > usual.at ? usual : works, fails: undefined };
  let hasCrash = false;
  return {
    of: (key) => (hasCrash ? undefined : deadlines[canStart(key)]),
    noteCrash(key) {
      hasCrash ||= canStart(key) !== 'fails';
    },
  };
}
