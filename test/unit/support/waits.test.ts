// What a wait that runs out means for a drill, and how long it lasts.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { blameFor } from '../../../src/drill/verdict/blame.ts';
import { monotonic, seconds } from '../../../src/support/clock.ts';
import { type DrillError, finding, reasonOf } from '../../../src/support/errors.ts';
import { pollEvery, waitUntil, type WaitOptions, withRtoDeadline } from '../../../src/support/poll.ts';
import { harnessTimeout, scaled, timeoutScale } from '../../../src/support/timeout-scale.ts';
import * as workload from '../../../src/workload.ts';

afterEach(() => vi.unstubAllEnvs());

const limit = seconds(0.05);
const never = async () => ({ notYet: 'it is starting' });
const failureOf = (waiting: Promise<unknown>) =>
  waiting.then(
    () => expect.unreachable(),
    (error: DrillError) => error,
  );

/** Waits for something that is done after `after` seconds. */
function waitFor(after: number, options: WaitOptions) {
  const end = monotonic() + after;
  return waitUntil('it', async () => (monotonic() > end ? { done: 'done' } : never()), { limit, ...options });
}

test('a wait of the harness that runs out blames no backup, even inside a finding, and names the setting', async () => {
  const error = await failureOf(waitUntil('the vault', never, { limit }));
  expect(error.hint).toContain('SWARM_DRILL_TIMEOUT_SCALE=5');
  for (const phase of ['backup', 'restore', 'verify'] as const)
    expect(blameFor(finding('it failed', { code: 'failed', cause: error }), phase)).toBe('harness');
});

test('a wait for the restored system is a finding, unless the engine did not answer', async () => {
  const ends = (thrown: Error) =>
    failureOf(waitUntil('the services', () => Promise.reject(thrown), { limit, refused: true }));
  expect(blameFor(await ends(new Error('it has no task')), 'restore')).toBe('finding');
  expect(blameFor(await ends(harnessTimeout('too slow', { code: 'no-answer' })), 'restore')).toBe('harness');
});

test('a wait that only met a refusal of the restored swarm remains a finding', async () => {
  const refuse = () => Promise.reject(new Error('The swarm does not have a leader'));
  expect(blameFor(await failureOf(waitUntil('an update', refuse, { limit })), 'restore')).toBe('finding');
});

test("the setting multiplies the harness's limits, and none that the author of a drill wrote", async () => {
  vi.stubEnv('SWARM_DRILL_TIMEOUT_SCALE', '100');
  expect(await waitFor(0.2, {})).toBe('done');
  const error = await failureOf(workload.waitUntil('the import', never, { limit, blame: 'finding' }));
  expect(error).toMatchObject({ message: 'waited 50 ms for the import: it is starting', hint: undefined });
  expect(blameFor(error, 'restore')).toBe('finding');
});

test.for(['1.1', '2.3', '33.33'])('the scale %s gives limits that a timeout signal accepts', (written) => {
  vi.stubEnv('SWARM_DRILL_TIMEOUT_SCALE', written);
  for (const usual of [3, 15, 30, 120]) {
    expect(() => AbortSignal.timeout(scaled(seconds(usual)) * 1000)).not.toThrow();
    expect(Math.abs(scaled(seconds(usual)) - usual * Number(written))).toBeLessThanOrEqual(0.5);
  }
});

test.for(['0.5', '0', '-1', '101', 'fast', '2,5', '1e2'])('refuses the scale %s', (written) => {
  vi.stubEnv('SWARM_DRILL_TIMEOUT_SCALE', written);
  expect(timeoutScale).toThrow(`expected a number from 1 to 100, such as 2.5, got "${written}"`);
});

test('what is still starting gets until the RTO, and nothing else does', async () => {
  const within = (rto: number, options: WaitOptions, after = 0.3) =>
    withRtoDeadline(monotonic() + rto, () => waitFor(after, options)).catch(reasonOf);
  const starting = { isStillStarting: () => true };
  expect(await within(60, starting)).toBe('done');
  expect(await within(0.3, starting, 60)).toMatch(/^waited \d+ ms for it/);
  expect(await within(60, { isStillStarting: () => false }, 60)).toMatch(/^waited 50 ms/);
  expect(await within(60, { ...starting, isExact: true }, 60)).toMatch(/^waited 50 ms/);
  expect(await waitFor(60, starting).catch(reasonOf)).toMatch(/^waited 50 ms/);
});

test('advises more time for what is still starting, and not for what has crashed', async () => {
  const hintIf = async (isStarting: boolean) =>
    (await failureOf(waitFor(60, { refused: true, isStillStarting: () => isStarting }))).hint;
  expect(await hintIf(true)).toContain('SWARM_DRILL_TIMEOUT_SCALE');
  expect(await hintIf(false)).toBeUndefined();
});

test('no poll starts before the previous one has answered, or after the end', async () => {
  const answers: (() => void)[] = [];
  const look = () => new Promise<void>((answer) => answers.push(answer));
  const polling = pollEvery(1, look);
  await sleep(50);
  expect(answers).toHaveLength(1);
  answers[0]?.();
  await vi.waitFor(() => expect(answers).toHaveLength(2));
  polling[Symbol.dispose]();
  answers[1]?.();
  await sleep(20);
  expect(answers).toHaveLength(2);
});

test('a connection that was reset is named as Node.js names it', () => {
  expect(reasonOf(Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }))).toBe('socket hang up');
});
