// A drill that is changed while its lab stays: only what a change is about runs again, and the report is that of a whole run.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Part } from '../../../src/drill/parts.ts';
import type { Plan } from '../../../src/drill/plan.ts';
import { WatchedDrill } from '../../../src/drill/watched.ts';
import type { Check } from '../../../src/model/check.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { writeDrillReport } from '../../../src/pipeline/report/write.ts';
import type { Site } from '../../../src/lab/swarm/site.ts';
import { InMemoryApplication, outagePlan, runtime } from '../../support/in-memory-drill.ts';

let home: string;
let done: string[];
let watched: WatchedDrill;
let app: InMemoryApplication;
const never = new AbortController().signal;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-watched-'));
  done = [];
  app = new InMemoryApplication();
  const site = { logs: async () => [], clear: async () => void done.push('clear') } as unknown as Site;
  watched = new WatchedDrill({
    openRuntime: () => ({ ...runtime, openSite: async () => site }),
    run: {
      dir: join(home, 'drill'),
      seed: 'seed',
      size: 'small',
      keep: false,
      objectives: {},
      signal: never,
      rerunCommand: 'npm test',
    },
    listen: () => {},
  });
});
afterEach(async () => {
  await watched[Symbol.asyncDispose]();
  await rm(home, { recursive: true });
});

const check = (differences: readonly string[] = []): Check => ({
  name: 'orders match',
  required: true,
  covers: [],
  doesNotProve: 'anything else',
  observe: async () => ({ compared: 1, differences }),
});

/** Notes which functions run. */
function planOf(changes: Partial<Plan> = {}): Plan {
  const ofMemory = { recoveryPoint: 'latest', verify: () => [check()] } as const;
  const plan = { ...outagePlan(app), ...ofMemory, ...changes };
  const { seed, restore, verify } = plan;
  return {
    ...plan,
    seed: (context) => (done.push('seed'), seed(context)),
    restore: (context) => (done.push('restore'), restore(context)),
    verify: (context) => (done.push('verify'), verify(context)),
  };
}

async function attempt(plan: Plan, from: Part, signal = never): Promise<Report> {
  done = [];
  await watched.attempt({ name: 'drill', title: 'a drill', file: import.meta.filename, plan }, from, signal);
  return writeDrillReport(join(home, 'drill'));
}

test('a changed check sees what was restored before', async () => {
  expect((await attempt(planOf(), 'lab')).verdict).toBe('recovered');
  expect(done).toEqual(['seed', 'restore', 'verify']);
  const lost = await attempt(planOf({ verify: () => [check(['order 1 is missing'])] }), 'checks');
  expect(lost.verdict).toBe('not-recovered');
  expect(done).toEqual(['verify']);
  expect(lost.checks.filter(({ name }) => name === 'orders match')).toHaveLength(1);
  expect(lost.actual.rtaSeconds).not.toBeNull();
  expect((await attempt(planOf(), 'checks')).verdict).toBe('recovered');
});

test('a changed restore begins on an empty site, also after one that failed', async () => {
  await attempt(planOf(), 'lab');
  const failing = planOf({ restore: () => Promise.reject(new Error('no such backup')) });
  expect((await attempt(failing, 'recovery')).reason).toContain('no such backup');
  expect(done).toEqual(['clear', 'restore']);
  // Only a check was changed since, but there is nothing that it could look at.
  expect((await attempt(planOf(), 'checks')).verdict).toBe('recovered');
  expect(done).toEqual(['clear', 'restore', 'verify']);
});

test('where nodes have survived, a changed restore starts over', async () => {
  const { disaster } = outagePlan(app);
  const survived = { disaster: async (context: never) => ({ ...(await disaster(context)), survivors: {} }) };
  await attempt(planOf(survived as Partial<Plan>), 'lab');
  await attempt(planOf(survived as Partial<Plan>), 'recovery');
  expect(done).toEqual(['seed', 'restore', 'verify']);
});

test('one that is stopped is run again from there', async () => {
  await attempt(planOf(), 'lab');
  const stopping = new AbortController();
  const hanging = planOf({
    verify: () => {
      stopping.abort(new Error('saved again'));
      return [check()];
    },
  });
  expect((await attempt(hanging, 'checks', stopping.signal)).verdict).toBe('inconclusive');
  expect((await attempt(planOf(), 'checks')).verdict).toBe('recovered');
  expect(done).toEqual(['verify']);
});
