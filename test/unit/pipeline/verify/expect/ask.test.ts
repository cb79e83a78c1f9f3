// How long a restored service is asked before its answer counts.
import { expect, test } from 'vitest';
import { askAll, type Patience } from '../../../../../src/pipeline/verify/expect/ask.ts';
import type { Question, Reply } from '../../../../../src/pipeline/verify/expect/question.ts';
import { monotonic, seconds } from '../../../../../src/support/clock.ts';
import { DrillError, usage } from '../../../../../src/support/errors.ts';
import { withTrace } from '../../../../../src/support/trace.ts';
import type { Swarm } from '../../../../../src/lab/swarm/swarm.ts';
import { ENDED, OF_WEB } from '../../../../support/ended-container.ts';

const PATIENCE = { patience: seconds(0.1), silence: seconds(0.3), crashes: seconds(0.2) };

/** A service that has a running task at each first look. @param log what its last container printed */
function ask(answer: (time: number) => Promise<Reply>, log?: string, patience: Patience = PATIENCE) {
  let time = 0;
  const containers = {
    list: async () => (log === undefined ? [] : [{ Id: 'newest', Labels: OF_WEB }]),
    inspect: async (Id: string) => ({ Id, ...ENDED }),
    logs: async () => log,
  };
  const swarm = {
    nodes: [{ engine: { containers } }],
    explainMissing: async () => (log === undefined || time % 2 === 0 ? undefined : 'task: non-zero exit (1)'),
    waitForTasks: async () => undefined,
  } as unknown as Swarm;
  const question: Question = {
    claim: 'it should hold',
    name: 'web: succeeds',
    services: [{ name: 'web', fullName: 'shop_web' }],
    about: ['web'],
    ask: () => answer((time += 1)),
  };
  return askAll(swarm, [question], seconds(30), patience);
}

test('a service that runs for a moment between two crashes is given up with the last line that it printed', async () => {
  const [answered] = await ask(async (time) => {
    throw new Error(time % 2 === 0 ? 'no running container' : `container ${time} is not running`);
  }, "Traceback\nKeyError: 'SHOP_KEY'\n");
  expect(answered?.reply).toEqual({
    holds: false,
    found: `the log of service "web" says "KeyError: 'SHOP_KEY'"`,
    missing: 'service',
  });
});

test('a service that never answers is given up, however its silence is described', async () => {
  const [answered] = await ask(async (time) => {
    throw new Error(`connection ${time} refused`);
  });
  expect(answered?.reply).toMatchObject({
    missing: 'answer',
    found: expect.stringMatching(/^connection \d+ refused$/),
  });
});

const until = (left: number): Patience => ({
  ...PATIENCE,
  deadline: { at: monotonic() + left, name: 'the RTO' },
});
const refused = (): Promise<never> => Promise.reject(new Error('connection refused'));

test('a silent service gets until the deadline, and no longer', async () => {
  const ready = monotonic() + 1;
  const [slow] = await ask(
    async () => (monotonic() < ready ? refused() : { holds: true, found: 'a page' }),
    undefined,
    until(3600),
  );
  expect(slow?.reply.holds).toBe(true);
  const [never] = await ask(refused, undefined, until(1));
  expect(never?.reply.found).toBe('connection refused, and the RTO is over');
  expect(never?.seconds).toBeGreaterThan(0.9);
});

test.each([
  ['a wrong answer', async () => ({ holds: false, found: 'status 500' }), undefined],
  [
    'a command that fails',
    () => Promise.reject(new DrillError('exit code 1', { code: 'command-failed' })),
    undefined,
  ],
  ['a crash', refused, 'KeyError: SHOP_KEY'],
])('%s does not wait for the deadline', async (_, answer, log) => {
  const [answered] = await ask(answer, log, until(3600));
  expect(answered?.reply.holds).toBe(false);
  expect(answered?.seconds).toBeLessThan(10);
});

test('what a server refuses counts when it has been the same for long enough', async () => {
  const [answered] = await ask(async () => {
    throw new DrillError('relation "customers" does not exist', { code: 'query-failed' });
  });
  expect(answered?.reply).toMatchObject({ found: 'relation "customers" does not exist' });
});

test('a program that fails may have less time than a service that is silent', async () => {
  const failing = async (): Promise<never> => {
    throw new DrillError('grep: exit code 1', { code: 'command-failed' });
  };
  const [answered] = await ask(failing, undefined, {
    ...PATIENCE,
    silence: seconds(20),
    failure: seconds(0.2),
  });
  expect(answered?.reply).toMatchObject({ found: 'grep: exit code 1' });
  expect(answered?.seconds).toBeLessThan(10);
});

test('a statement that can’t run is a mistake in the drill, and ends it at once', async () => {
  await expect(
    ask(async () => {
      throw usage('selct 1: syntax error', 'Correct it.');
    }),
  ).rejects.toMatchObject({ blame: 'usage' });
});

test('a drill that is stopped has no answer', async () => {
  const stop = new AbortController();
  const sink = { stepStarted() {}, stepEnded() {}, waiting() {} };
  const stopped = withTrace(sink, stop.signal, () =>
    ask(async () => {
      stop.abort(new Error('Ctrl-C'));
      throw new Error('no answer');
    }),
  );
  await expect(stopped).rejects.toThrow('Ctrl-C');
});
