// Five projects of different shapes: each is restored from its backup.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { outcome, writeProject } from './support/projects.ts';
import { SHAPES } from './support/shapes.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

let reports: Readonly<Record<string, Report>>;
beforeAll(async () => {
  const drills: Record<string, string> = {};
  for (const [name, shape] of Object.entries(SHAPES)) drills[name] = await writeProject(shop, name, shape);
  reports = await runDrills(drills);
});

test.each(Object.keys(SHAPES))('%s: recovers', (name) => {
  expect(outcome(reports[name] as Report)).toMatch(/^recovered: /);
});

test('the report lists what the lab has changed, and nothing for a project that runs as it is', () => {
  expect(reports['network']?.stored?.differences).toEqual([
    'own: has no IPv6',
    'vpn: has no device /dev/ttyUSB0',
    'vpn: port 8080 is open on 127.0.0.1, not on 192.0.2.7',
  ]);
  expect(reports['built']?.stored?.differences).toEqual([
    'web: its image was built in the lab, and is not the one that production runs',
  ]);
  expect(reports['binds']?.stored?.differences).toEqual([]);
});

test('no report has a password', () => {
  expect(JSON.stringify(reports)).not.toMatch(/tulip/);
});
