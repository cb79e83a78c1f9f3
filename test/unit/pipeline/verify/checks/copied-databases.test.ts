// Rows are counted where the files of a database came back, and nowhere else: another folder says nothing about its tables.
import { readFiles } from '../../../project/compose/files.ts';
import { expect, test } from 'vitest';
import { findTargets } from '../../../../../src/project/drill-file/targets.ts';
import { databasesHaveRows } from '../../../../../src/pipeline/verify/checks/copied-databases.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';

const SHOP = `
services:
  db: { image: "postgres:17", volumes: ["db:/var/lib/postgresql/data", "uploads:/srv/uploads"] }
  old: { image: "mariadb:10", command: "--datadir=/srv/old", volumes: ["old:/srv/old", "uploads:/srv/uploads"] }
volumes: { db: {}, old: {}, uploads: {} }
`;

test.for([
  ['db', ['db: the database has rows']],
  ['old', ['old: the database has rows']],
  ['uploads', []],
] as const)('the folder %s', async ([name, checks]) => {
  const stacks = [await readFiles({ 'shop.yml': SHOP })];
  const restore = { [name]: { files: name } };
  const targets = findTargets({ restore, from: { directory: '/backup' } }, stacks);
  const session = { stacks, leftOut: new Set() };
  const found = databasesHaveRows({ session, targets, servers: new Map() } as unknown as RestoredStacks);
  expect(found.map((check) => check.name)).toEqual(checks);
});
