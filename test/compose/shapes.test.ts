// Two projects with many of the features of Compose: each is restored from its backup.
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
  expect(reports['adapted']?.stored?.differences.toSorted()).toEqual([
    'mirror: uses its own network instead of sharing the network of tunnel',
    'own: has no IPv6',
    'tunnel: not started, because the drill leaves it out',
    'vpn: has no device /dev/ttyUSB0',
    'vpn: port 8081 is open on 127.0.0.1, not on 192.0.2.7',
    'web: its image was built in the lab, and is not the one that production runs',
  ]);
  expect(reports['unchanged']?.stored?.differences).toEqual([]);
});

test('the restore in the report has the commands of Compose, and none of a swarm', () => {
  const text = JSON.stringify(reports['adapted']?.steps.filter(({ phase }) => phase === 'restore'));
  expect(text).toContain('docker compose -p shop up -d db');
  expect(text).not.toMatch(/docker stack|com\.docker\.swarm/);
});

test('no report has a password', () => {
  expect(JSON.stringify(reports)).not.toMatch(/tulip/);
});
