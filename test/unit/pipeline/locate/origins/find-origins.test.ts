// What a drill can still prove while nothing says what brings some of the data back.
import { readFiles } from '../../../project/compose/files.ts';
import { expect, test } from 'vitest';
import type { BackupDrillInput } from '../../../../../src/project/drill-file/definition.ts';
import { findTargets } from '../../../../../src/project/drill-file/targets.ts';
import { canProve } from '../../../../../src/pipeline/locate/origins/find-origins.ts';
import type { MissingEntry } from '../../../../../src/pipeline/locate/origins/missing-entries.ts';

const stacks = [
  await readFiles({
    'shop.yml': `
services:
  db: { image: "postgres:17", volumes: ["rows:/var/lib/postgresql/data", "./pg:/etc/postgresql"] }
  web: { image: web, volumes: ["uploads:/uploads", "./conf:/etc/web"] }
  api: { image: api }
volumes: { rows: {}, uploads: {} }`,
  }),
];
const targetsOf = (restore: BackupDrillInput['restore']) =>
  findTargets({ from: { directory: '/backup' }, restore: restore as never }, stacks);
const DUMP = { db: { postgres: 'x' } };
const FILES = { uploads: { files: 'x' } };
const open = (service: string, isNeeded = true) =>
  [{ name: '/x', services: [`shop_${service}`], isNeeded }] as unknown as MissingEntry[];

test('a run proves something if it restores data of a service that has all it needs', () => {
  expect(canProve(open('web'), targetsOf({ ...DUMP, ...FILES }))).toBe(true);
  expect(canProve(open('web'), targetsOf(FILES))).toBe(false);
  // Its volume starts empty, as on the first day.
  expect(canProve(open('web', false), targetsOf(FILES))).toBe(true);
  // The restore would wait for a server that can't start.
  expect(canProve(open('db'), targetsOf({ ...DUMP, ...FILES }))).toBe(false);
});
