// How long a thousand nights of twenty drills take to read: for the page of all runs, and for a monitor that asks for the state.
import { stat } from 'node:fs/promises';
import { performance } from 'node:perf_hooks';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { refreshHistory } from '../../src/records/nights/overview/update.ts';
import { daysAfter, drillResult, night, reportsWith } from '../support/history/ledger.ts';
import { join } from 'node:path';
import { ROOT } from '../support/program.ts';

const RUNS = 1000;
const DRILLS = 20;
/** The machine of a test is busy with others: limits are those of an idle one, times this. */
const BUSY = 10;
/**
 * How many times longer than an empty program of Node.js the state may take: 9 to 14 times on the machines so far, busy or not. With the modules
 * that run drills, it would be more than 30.
 */
const LONGEST = 20;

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

test('writes the page of all runs in 2 s, with at most 2 MB', async () => {
  const started = performance.now();
  const { size } = await stat(await refreshHistory({ reports: reports.path }));
  const seconds = (performance.now() - started) / 1000;
  console.log(
    `page of ${RUNS} runs of ${DRILLS} drills: ${seconds.toFixed(2)} s, ${(size / 1e6).toFixed(2)} MB`,
  );
  expect(size).toBeLessThan(2e6);
  expect(seconds).toBeLessThan(2 * BUSY);
});

test('prints the state in 200 ms, from the start of the program', async () => {
  // Reading extra certificates triples the time of the empty program, so the ratio would depend on the machine's settings.
  const env = { NODE_EXTRA_CA_CERTS: '' };
  const run = (...args: string[]) => execa(process.execPath, args, { env, reject: false });
  const status = () => run(join(ROOT, 'src/cli/start.mjs'), 'status', '--json', '--reports', reports.path);
  // The first start compiles the modules, and keeps the result.
  await status();
  const times: number[] = [];
  const empty: number[] = [];
  for (let turn = 0; turn < 5; turn++) {
    empty.push((await run('--eval', '0')).durationMs);
    const { exitCode, durationMs, stdout } = await status();
    expect(exitCode).toBe(0);
    expect((JSON.parse(stdout) as { drills: unknown[] }).drills).toHaveLength(DRILLS);
    times.push(durationMs);
  }
  const ratio = Math.min(...times) / Math.min(...empty);
  console.log(
    `status of ${RUNS} runs of ${DRILLS} drills: ${times.map((ms) => ms.toFixed(0)).join(', ')} ms, ` +
      `${ratio.toFixed(1)} times an empty program`,
  );
  expect(Math.min(...times)).toBeLessThan(200 * BUSY);
  expect(ratio).toBeLessThan(LONGEST);
});
