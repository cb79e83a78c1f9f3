// One drill with the real server of each data store, from `init` to the verdict.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import {
  backupsOfStores,
  initDrill,
  openProject,
  outcome,
  PASSWORD,
  saidOf,
  SERVICES,
  storeNight,
  writeStack,
} from './support/project.ts';

const shop = await openProject();
afterAll(() => shop[Symbol.asyncDispose]());

let proposed: string;
let report: Report;
beforeAll(async () => {
  await writeStack(shop, 'shop', SERVICES);
  await storeNight(shop, join(await backupsOfStores(), 'whole'), 'backup', 0.01);
  const { file, text } = await initDrill(shop, 'shop', 'backup');
  proposed = text;
  ({ shop: report } = await runDrills({ shop: file }));
});

test('init leaves nothing to fill in, and asks only for numbers that nobody else knows', () => {
  // Only its owner knows where the password file has a copy, and the drill runs without that line.
  const required = proposed.replace(/^copies:\n.*TODO-where.*\n/m, '');
  expect(required).not.toContain('TODO-');
  const todos = [...required.matchAll(/# TODO: (.*)/g)].map(([, todo]) => todo);
  expect(todos.filter((todo) => !todo?.includes('the minimum number of'))).toEqual([]);
  expect(proposed).toMatch(/count: "\*", in: minio, at-least: 3 }\n/);
});

test('the drill recovers as it was proposed', () => {
  expect(outcome(report)).toMatch(/^recovered/);
});

test.each([
  ['mongo', '6,050 documents'],
  ['minio', '34 objects'],
  ['broker', '3 queues'],
  ['couchdb', '1,207 documents'],
  ['etcd', '100 keys'],
  ['sessions', '500 rows'],
  ['mysql', '2 tables with 902 rows'],
  ['postgres', '2 tables with 801 rows'],
])('%s has %s', (name, amount) => {
  expect(saidOf(report, name)).toContain(amount);
});

test('the report has no password', () => {
  expect(JSON.stringify(report)).not.toContain(PASSWORD);
});
