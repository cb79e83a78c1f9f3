// Whole runs without an engine: what the report says of an outage and of lost writes, and runs that must never be reported as recovered.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Application, Plan } from '../../../src/drill/plan.ts';
import { renderReport } from '../../../src/pipeline/report/html.ts';
import type { Check } from '../../../src/model/check.ts';
import { listWarnings } from '../../../src/pipeline/report/view/drill/notices-view.ts';
import { buildFigures } from '../../../src/pipeline/report/view/drill/objectives-view.ts';
import { seconds } from '../../../src/support/clock.ts';
import { DrillError } from '../../../src/support/errors.ts';
import { reportFact } from '../../../src/support/trace.ts';
import { InMemoryApplication, outagePlan, runInMemory, swarm } from '../../support/in-memory-drill.ts';
import { findingOf } from '../../support/findings.ts';

const OUTAGE_MS = 300;

/** The restored application answers after a while, with what `restored` makes of the old one. */
function planWith(
  app: InMemoryApplication,
  restored: (app: InMemoryApplication) => InMemoryApplication,
): Plan {
  return {
    ...outagePlan(app),
    continuousWrites: true,
    recoveryPoint: 'latest',
    async restore() {
      await sleep(OUTAGE_MS);
      app.failure = undefined;
      return { app: restored(app), swarm };
    },
  };
}

test.concurrent('measures the outage, and loses nothing', async () => {
  const report = await runInMemory(planWith(new InMemoryApplication(), (app) => app));
  expect(report.verdict, report.reason).toBe('recovered');
  const { availability, actual } = report;
  expect(availability?.longestGapSeconds).toBeGreaterThan(OUTAGE_MS / 1000 - 0.1);
  expect(availability?.longestGapSeconds).toBeLessThan(OUTAGE_MS / 1000 + 1.5);
  expect(availability?.errors.map(({ reason }) => reason)).toContain('connection refused');
  expect(availability?.gapEndedAt).not.toBeNull();
  expect(availability?.lostWrites).toBe(0);
  expect(actual).toMatchObject({ lostWrites: 0, rpaSeconds: 0 });
  // 10 early writes and 2 sentinels, and at least 5 before the disaster.
  expect(actual.acknowledgedWrites).toBeGreaterThan(12 + 5);
});

test.concurrent('reports no gap when the disaster does not reach the workload', async () => {
  const app = new InMemoryApplication();
  const report = await runInMemory({
    ...planWith(app, (same) => same),
    async disaster() {
      return { proof: [{ what: 'node', id: '1', before: 'running', after: 'gone' }], survivors: undefined };
    },
  });
  expect(report.availability).toMatchObject({ failed: 0, lostWrites: 0 });
  expect(report.availability?.longestGapSeconds).toBeLessThan(0.2);
});

test.concurrent('finds acknowledged writes that are lost, and the verdict says so', async () => {
  const report = await runInMemory(
    planWith(new InMemoryApplication(), (app) => {
      for (const id of [...app.writes].filter((one) => one.startsWith('continuous-'))) app.writes.delete(id);
      return app;
    }),
  );
  expect(report.verdict).toBe('not-recovered');
  expect(report.reason).toContain('check "acknowledged writes present" failed');
  expect(report.availability?.lostWrites).toBeGreaterThanOrEqual(5);
  expect(report.actual.lostWrites).toBe(report.availability?.lostWrites);
  expect(report.actual.rpaSeconds).toBeGreaterThan(0);
});

test.concurrent(
  'is not recovered when writes from before the backup are missing, and only the newest is there',
  async () => {
    const app = new InMemoryApplication();
    const report = await runInMemory({
      ...outagePlan(app),
      async restore() {
        app.failure = undefined;
        for (const id of [...app.writes]) if (!id.startsWith('before-')) app.writes.delete(id);
        return { app, swarm };
      },
    });
    expect(report.actual.lostBeforeBackup).toBe(10);
    expect(report.verdict).toBe('not-recovered');
    const { params, text } = findingOf(report, 'acknowledged-write-missing');
    expect(params['id']).toMatch(/^early-/);
    expect(report.reason).toContain(`10 differences, for example: ${text}`);
  },
);

/** What a drill records when it reads a backup that it did not make. */
const lastNight = {
  method: 'restic repository /nas',
  name: 'db: /dumps/shop.sql',
  bytes: 1,
  sha256: '',
  encrypted: true,
  createdAt: '2026-12-01T00:00:00.000Z',
  seconds: 0,
  stopped: [],
  limits: [],
  loses: [],
};

test.concurrent.for<[string, readonly string[], string]>([
  ['none of the writes is there', [], 'recovered'],
  ['only some of them are there', ['before-'], 'not-recovered'],
])('after a restore of a backup from before the drill, $0: $2', async ([, left, verdict]) => {
  const app = new InMemoryApplication();
  const report = await runInMemory({
    ...outagePlan(app),
    async restore() {
      app.failure = undefined;
      for (const id of [...app.writes])
        if (!left.some((start) => id.startsWith(start))) app.writes.delete(id);
      reportFact({ event: 'artifact', artifact: lastNight });
      return { app, swarm };
    },
  });
  expect(report.verdict, report.reason).toBe(verdict);
  expect(report.actual.rpaSeconds).toBeGreaterThan(3600);
});

const refuse = (): Promise<never> => Promise.reject(new Error('connection refused'));
const hang = (): Promise<never> => new Promise(() => undefined);

test.concurrent.for<[string, (app: Application) => Application, string]>([
  ['never answers a request', (app) => ({ ...app, write: hang }), 'first-response failed: waited 200 ms'],
  [
    'answers once and then fails',
    (app) => {
      let requests = 0;
      return { write: async () => {}, present: (ids) => (requests++ === 0 ? app.present(ids) : refuse()) };
    },
    'verify failed: waited 200 ms for the application: connection refused',
  ],
])('is not recovered when the restored application %s', async ([, breakDown, reason]) => {
  const app = new InMemoryApplication();
  const working: Application = { write: async () => {}, present: async (ids) => ids };
  const report = await runInMemory({
    ...outagePlan(app),
    firstResponseLimit: seconds(0.2),
    restore: async () => ({ app: breakDown(working), swarm }),
  });
  expect(report.reason).toContain(reason);
  expect(report.verdict).toBe('not-recovered');
});

test.concurrent('is inconclusive when no one can say what the drill left behind', async () => {
  const app = new InMemoryApplication();
  const plan: Plan = { ...outagePlan(app), recoveryPoint: 'latest' };
  expect((await runInMemory(plan)).verdict).toBe('recovered');
  const report = await runInMemory(plan, { leftovers: refuse });
  expect(report.verdict).toBe('inconclusive');
  expect(report.reason).toBe(
    "the drill could not finish its teardown phase: what is left can't be counted: connection refused",
  );
  expect(renderReport(report)).toContain('It is not known whether objects were left behind.');
});

const recoveredPlan = (): Plan => ({ ...outagePlan(new InMemoryApplication()), recoveryPoint: 'latest' });

test.concurrent('recovers when nothing is wrong', async () => {
  const report = await runInMemory(recoveredPlan());
  expect(report.verdict, report.reason).toBe('recovered');
});

test.concurrent('is inconclusive when the disaster did nothing', async () => {
  const report = await runInMemory({
    ...recoveredPlan(),
    disaster: async () => ({
      proof: [{ what: 'manager-1', id: '1', before: 'running', after: 'running' }],
      survivors: undefined,
    }),
  });
  expect(report).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('the simulated failure did not take effect') as string,
  });
});

test.concurrent('is inconclusive when a check crashes', async () => {
  const report = await runInMemory({
    ...recoveredPlan(),
    verify: () => [
      {
        name: 'crashing',
        required: true,
        doesNotProve: 'anything',
        covers: [],
        observe: () => Promise.reject(new Error('out of order')),
      },
    ],
  });
  expect(report.verdict).toBe('inconclusive');
  expect(report.checks).toContainEqual(
    expect.objectContaining({
      name: 'crashing',
      result: 'unproven',
      detail: expect.stringContaining('out of order') as string,
    }),
  );
});

test.concurrent(
  'is not recovered when a check fails, and the restored swarm can’t be read after that',
  async () => {
    const plan = recoveredPlan();
    const check = { required: true, doesNotProve: 'anything', covers: [] };
    const report = await runInMemory({
      ...plan,
      restore: async (context) => ({
        ...(await plan.restore(context)),
        swarm: { inventory: refuse } as unknown as typeof swarm,
      }),
      verify: () => [
        { ...check, name: 'leaderless', observe: async () => ({ compared: 1, differences: ['no leader'] }) },
      ],
    });
    expect(report).toMatchObject({
      verdict: 'not-recovered',
      reason: expect.stringContaining('check "leaderless" failed: no leader') as string,
    });
  },
);

test.concurrent(
  'a check that stops a node is made after all others, and is told when nothing follows',
  async () => {
    const told: unknown[] = [];
    const create = (name: string, disrupts: boolean): Check => ({
      name,
      required: true,
      doesNotProve: 'anything',
      covers: [],
      disrupts,
      async observe(situation) {
        told.push([name, situation?.isLast]);
        return { compared: 1, differences: [] };
      },
    });
    const verify = () => [create('first stop', true), create('second stop', true), create('look', false)];
    expect((await runInMemory({ ...recoveredPlan(), verify })).verdict).toBe('recovered');
    expect(told).toEqual([
      ['look', false],
      ['first stop', false],
      ['second stop', true],
    ]);
  },
);

test.concurrent('does not recover when an objective is missed, though every check passed', async () => {
  const plan = recoveredPlan();
  const report = await runInMemory({
    ...plan,
    objectives: { rto: seconds(0.001) },
    async restore(context) {
      await sleep(20);
      return plan.restore(context);
    },
  });
  expect(report.checks.filter(({ result }) => result === 'fail')).toEqual([]);
  expect(report).toMatchObject({
    verdict: 'not-recovered',
    reason: expect.stringContaining('RTO') as string,
  });
});

test.concurrent('records the drill’s own objectives next to those of the command line', async () => {
  const plan = { ...recoveredPlan(), objectives: { rto: seconds(60) } };
  const { signal } = new AbortController();
  const replaced = await runInMemory(plan, {}, signal, { rto: seconds(400) });
  expect(replaced).toMatchObject({
    objectives: { rtoSeconds: 400, rpoSeconds: null },
    drillObjectives: { rtoSeconds: 60, rpoSeconds: null },
  });
  expect(buildFigures(replaced)[0]?.note).toBe('RTO 400 s (drill: 60 s)');
  expect(await runInMemory(plan)).not.toHaveProperty('drillObjectives');
});

test.concurrent('warns in the report of the engine versions that were never tested', async () => {
  const report = await runInMemory({
    ...recoveredPlan(),
    engineVersion: '29',
    otherEngineVersions: ['28.5'],
  });
  expect(report).toMatchObject({ verdict: 'recovered', untestedEngines: ['29'] });
  expect(listWarnings(report)).toMatchObject([
    { text: expect.stringContaining('not been tested with Docker 29') as string },
  ]);
  expect(await runInMemory({ ...recoveredPlan(), engineVersion: '28.5' })).not.toHaveProperty(
    'untestedEngines',
  );
});

test.concurrent('says why it was stopped, and not how a program ended that was stopped with it', async () => {
  const stopping = new AbortController();
  const plan: Plan = {
    ...outagePlan(new InMemoryApplication()),
    async backup() {
      stopping.abort(
        new DrillError('it took longer than its limit', { code: 'stopped', hint: 'Allow more.' }),
      );
      throw new Error('tar: exit code 130');
    },
  };
  expect(await runInMemory(plan, {}, stopping.signal)).toMatchObject({
    verdict: 'inconclusive',
    failure: {
      phase: 'backup',
      blame: 'harness',
      reason: 'it took longer than its limit',
      hint: 'Allow more.',
    },
  });
});

test.concurrent('does not wait for code of the drill that never ends, once it was stopped', async () => {
  const stopping = new AbortController();
  const plan: Plan = {
    ...outagePlan(new InMemoryApplication()),
    backup() {
      stopping.abort(new DrillError('it took longer than its limit', { code: 'stopped' }));
      return new Promise(() => undefined);
    },
  };
  expect(await runInMemory(plan, {}, stopping.signal)).toMatchObject({
    verdict: 'inconclusive',
    failure: { phase: 'backup', reason: 'it took longer than its limit' },
  });
});
