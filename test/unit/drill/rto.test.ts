// Which RTO is in force, and when it is over.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { currentRun } from '../../../src/drill/current-run.ts';
import type { Objectives } from '../../../src/drill/conditions.ts';
import type { Plan } from '../../../src/drill/plan.ts';
import { effectiveRto, patientLimit, recoveryDeadline, recoveryLimit } from '../../../src/drill/rto.ts';
import type { Check } from '../../../src/model/check.ts';
import { monotonic, seconds } from '../../../src/support/clock.ts';
import { InMemoryApplication, outagePlan, runInMemory, swarm } from '../../support/in-memory-drill.ts';

const [SHORT, LONG] = [seconds(15), seconds(3600)];

/** Returns what `look` sees in a check that follows one with these differences. */
async function inDrill<T>(
  own: Objectives,
  flags: Objectives,
  look: () => Promise<T> | T,
  differences: string[] = [],
): Promise<T> {
  const app = new InMemoryApplication();
  const seen: T[] = [];
  const check = (name: string, observe: Check['observe']): Check => ({
    name,
    required: true,
    doesNotProve: 'anything',
    covers: [],
    observe,
  });
  const plan: Plan = {
    ...outagePlan(app),
    objectives: own,
    recoveryPoint: 'latest',
    async restore() {
      app.failure = undefined;
      return { app, swarm };
    },
    verify: () => [
      check('first', async () => ({ compared: 1, differences })),
      check('second', async () => ({ compared: seen.push(await look()), differences: [] })),
    ],
  };
  await runInMemory(plan, {}, undefined, flags);
  expect(seen).toHaveLength(1);
  return seen[0] as T;
}

test.each<[Objectives, Objectives, number]>([
  [{ rto: SHORT }, { rto: LONG }, LONG],
  [{ rto: LONG }, { rto: SHORT }, SHORT],
  [{ rto: LONG }, {}, LONG],
  [{}, {}, 600],
])('a drill with %o and the flags %o gives a recovery %d s', async (own, flags, limit) => {
  expect(await inDrill(own, flags, () => recoveryLimit(own.rto))).toBe(limit);
});

test('counts the RTO from the disaster, without the pauses of the drill', async () => {
  const left = await inDrill({ rto: LONG }, {}, async () => {
    await sleep(200);
    currentRun()?.journal.write({ event: 'paused', seconds: 100 });
    return (recoveryDeadline(monotonic())?.at ?? 0) - monotonic();
  });
  expect(left).toBeGreaterThan(LONG + 50);
  expect(left).toBeLessThan(LONG + 99.9);
});

test('has no deadline to wait for once a check has failed', async () => {
  expect(await inDrill({ rto: LONG }, {}, () => recoveryDeadline(0), ['a row is missing'])).toBeUndefined();
});

test('scales the default, but not an RTO', () => {
  vi.stubEnv('SWARM_DRILL_TIMEOUT_SCALE', '3');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect([
    effectiveRto(),
    recoveryLimit(),
    recoveryLimit(SHORT),
    patientLimit(SHORT),
    patientLimit(LONG),
  ]).toEqual([undefined, 1800, SHORT, 1800, LONG]);
  expect(recoveryDeadline(10)).toEqual({ at: 1810, name: 'the default timeout of 30 min' });
  expect(recoveryDeadline(10, LONG)).toEqual({ at: 3610, name: 'the RTO of 1 h' });
});
