// A thousand nights of twenty drills: the page of all runs, and the state for a monitor. `npm run bench -- commands` times both.
import { stat } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { refreshHistory } from '../../src/records/nights/overview/update.ts';
import { daysAfter, drillResult, night, reportsWith } from '../support/history/ledger.ts';
import { swarmDrill } from '../support/program.ts';

const RUNS = 1000;
const DRILLS = 20;

const entries = Array.from({ length: RUNS }, (_, i) =>
  night(
    daysAfter(new Date().toISOString(), i - RUNS),
    Array.from({ length: DRILLS }, (__, drill) =>
      drillResult({ drill: `total-loss.${drill}`, rta: 30 + ((i * 7 + drill) % 20) }),
    ),
  ),
).flat();
let reports: Awaited<ReturnType<typeof reportsWith>>;
beforeAll(async () => {
  reports = await reportsWith(entries);
}, 60_000);
afterAll(() => reports[Symbol.asyncDispose]());

test('writes the page of all runs with at most 2 MB', async () => {
  const { size } = await stat(await refreshHistory({ reports: reports.path }));
  expect(size).toBeLessThan(2e6);
});

test('prints the state of each drill', async () => {
  const { exitCode, stdout } = await swarmDrill('status', '--json', '--reports', reports.path);
  expect(exitCode).toBe(0);
  expect((JSON.parse(stdout) as { drills: unknown[] }).drills).toHaveLength(DRILLS);
});
