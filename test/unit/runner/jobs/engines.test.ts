// How many drills an engine gets at one time, by its machine and by --jobs.
import { createServer } from 'node:http';
import { mkdtemp, rm } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { measureEngines } from '../../../../src/runner/jobs/engines.ts';
import type { Drill } from '../../../../src/drill/plan.ts';
import type { Lab } from '../../../../src/lab/lab.ts';

let directory: string;
let stack: AsyncDisposableStack;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  stack = new AsyncDisposableStack();
});
afterEach(async () => {
  await stack.disposeAsync();
  await rm(directory, { recursive: true });
});

/** Starts an engine that only says on which machine it is. */
async function labOn(machine: string): Promise<Lab> {
  const socket = join(directory, machine);
  const server = createServer((_, response) => response.end(JSON.stringify({ Name: machine, NCPU: 1 })));
  await new Promise<void>((done) => server.listen(socket, done));
  stack.defer(() => void server.close());
  return { host: `unix://${socket}`, kind: 'embedded' } as Lab;
}

test('--jobs replaces the slots of a single machine, and does not overload one of several', async () => {
  const drills = [{ plan: { topology: { managers: 1, workers: 0 } } } as Drill];
  const [one, other] = [await labOn('one'), await labOn('other')];
  const slots = async (labs: readonly Lab[]) =>
    (await measureEngines(labs, drills, 99)).map((engine) => engine.slots);
  expect(await slots([one])).toEqual([99]);
  for (const number of await slots([one, other])) expect(number).toBeLessThanOrEqual(availableParallelism());
});
