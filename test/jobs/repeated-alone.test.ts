// A drill that misses its RTO beside another one is repeated alone, and that result counts.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { DrillRun } from '../support/drill-run.ts';

const [ONE, OTHER] = ['single-manager', 'pruned-volume'] as const;
const RTO = 60;

test('a drill that was held up recovers alone, and its report names the first attempt', async () => {
  await using run = await DrillRun.start({}, ONE, OTHER, '--jobs', '2', '--rto', String(RTO));
  // The neighbour waits before its own recovery, so that it is still there.
  await run.journalWith(OTHER, '"phase":"seed"');
  const neighbour = await run.pidOf(OTHER);
  process.kill(neighbour, 'SIGSTOP');
  await run.journalWith(ONE, '"mark":"disaster"');
  const slow = await run.pidOf(ONE);
  process.kill(slow, 'SIGSTOP');
  process.kill(neighbour, 'SIGCONT');
  await sleep(RTO * 1000);
  process.kill(slow, 'SIGCONT');
  const { exitCode, stdout } = await run.program;
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toContain(`${ONE}: missed its RTO beside ${OTHER}, so it runs again alone`);
  expect(await run.report(ONE)).toMatchObject({
    verdict: 'recovered',
    sideBySide: { most: 0, firstAttempt: { others: [OTHER], reason: expect.stringContaining('RTO missed') } },
  });
  expect((await run.report(OTHER)).sideBySide?.firstAttempt).toBeUndefined();
});
