// Starts, redirects and stops a drill's continuous writes.
import { setTimeout as sleep } from 'node:timers/promises';
import { seconds } from '../../support/clock.ts';
import { currentSignal, step } from '../../support/trace.ts';
import { type ContinuousWrites, writeContinuously, type WritingTimes } from './continuous-writes.ts';
import type { Application, Plan } from '../plan.ts';
import type { RunContext } from '../runtime.ts';

const DEFAULT_TIMES: WritingTimes = {
  pace: { shortestPause: seconds(0.2), longestPause: seconds(0.5), limit: seconds(2) },
  afterResponse: seconds(3),
};

/** Starts the writes if the plan has some, and waits until the workload acknowledges them. @throws DrillError `wait-timeout` */
export async function startContinuousWrites(
  { drill: { plan }, journal, options: { writing = DEFAULT_TIMES } }: RunContext<Plan>,
  app: Application,
): Promise<ContinuousWrites | undefined> {
  if (!plan.continuousWrites) return undefined;
  const writes = writeContinuously(journal, app, writing.pace);
  try {
    await step('start the continuous writes', () => writes.steady(), { harness: true });
    return writes;
  } catch (error) {
    await writes.stop();
    throw error;
  }
}

/**
 * Redirects the writes to the client that the plan defines for the survivors. Without one, they keep using
 * the seeded application.
 */
export function followSurvivors(
  { drill: { plan } }: RunContext<Plan>,
  writes: ContinuousWrites | undefined,
  survivors: unknown,
): void {
  if (typeof plan.continuousWrites === 'object')
    writes?.continueThrough(plan.continuousWrites.through(survivors));
}

/** Ends the writes some seconds after the first response. */
export async function finishContinuousWrites(
  { options: { writing = DEFAULT_TIMES } }: RunContext,
  writes: ContinuousWrites | undefined,
): Promise<void> {
  if (!writes) return;
  await step(
    `write on for ${writing.afterResponse} s`,
    () => sleep(writing.afterResponse * 1000, undefined, { signal: currentSignal() }),
    { harness: true },
  );
  await writes.stop();
}
