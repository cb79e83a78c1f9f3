// Data that nothing brings back never makes a drill red.
import { readFiles } from '../../../project/compose/files.ts';
import { expect, test } from 'vitest';
import type { BackupDrillInput } from '../../../../../src/project/drill-file/definition.ts';
import { findTargets } from '../../../../../src/project/drill-file/targets.ts';
import type { MissingEntry } from '../../../../../src/pipeline/locate/origins/missing-entries.ts';
import { mayExplain } from '../../../../../src/pipeline/verify/checks/may-explain.ts';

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
const open = (service: string) =>
  [{ name: '/x', services: [`shop_${service}`], isNeeded: true }] as unknown as MissingEntry[];

test('what is missing may explain any answer, but not those of a loaded database or a restored volume', () => {
  const targets = targetsOf({ ...DUMP, ...FILES });
  const ask = (places: MissingEntry[], services: string[], about: string[] = []) =>
    mayExplain(
      places,
      { services: services.map((name) => ({ fullName: `shop_${name}` }) as never), about },
      targets,
    );
  expect(ask(open('web'), ['api'])).toBe(true);
  expect(ask(open('web'), ['db'])).toBe(false);
  expect(ask(open('db'), ['db'])).toBe(true);
  expect(ask(open('web'), [], ['uploads'])).toBe(false);
  expect(ask(open('web'), [], ['cache'])).toBe(true);
  expect(ask([], ['api'])).toBe(false);
});
