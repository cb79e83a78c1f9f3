// What the first drill of directories of nightly dumps learns from the earlier ones.
import { utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { objectionsOf } from '../own-backup/support/drills.ts';
import { dumpEnd, dumpHead } from '../own-backup/support/dump.ts';
import { daysAgo } from '../own-backup/support/shop.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

/** The large table hides the others in the size of the dump. */
const dumpOf = (rows: number): string => `${dumpHead}
CREATE TABLE public.orders AS SELECT generate_series(1, ${rows}) AS id;
CREATE TABLE public.events AS SELECT generate_series(1, 9000) AS id;
${dumpEnd}`;

/** By restore target, the rows of `orders` in each night, the newest last. */
const NIGHTS = {
  halved: [5920, 5930, 5940, 5950, 5960, 5970, 5980, 5990, 3100],
  emptied: [4, 0],
  copied: [50, 50, 50, 50, 50, 50, 50, 50],
};

let output: string;
let report: Report;
beforeAll(async () => {
  const restore: Record<string, object> = {};
  for (const [name, nights] of Object.entries(NIGHTS)) {
    for (const [ago, rows] of nights.toReversed().entries()) {
      const at = daysAgo(ago);
      const file = `${name}/shop-${at.toISOString().slice(0, 10)}.sql`;
      await project.write(file, dumpOf(rows));
      await utimes(join(project.path, file), at, at);
    }
    restore[name] = { postgres: '/shop-*.sql', from: { directory: `../${name}` } };
  }
  await project.write('drills/shop.drill.yml', stringify({ restore, rpo: '26h' }));
  ({ output } = await project.swarmDrill('run'));
  report = await project.report('shop').catch(() => expect.fail(output));
});

const comparedOf = (target: string) =>
  report.checks.find(({ kind, subject }) => kind === 'has-all' && subject === target);

test('a table that has only grown may not lose almost half: more dumps are counted to show that', () => {
  expect(outcome(report)).toMatch(/^not-recovered: table orders .* 3,100 rows/);
  expect(comparedOf('halved')).toMatchObject({ result: 'fail', comparison: { backups: 8, counted: 8 } });
});

test('a small table that is empty is a doubt', () => {
  expect(comparedOf('emptied')).toMatchObject({
    required: true,
    result: 'unproven',
    detail: expect.stringMatching(/table orders .* 0 rows/),
  });
});

test('a dump that has been the same for a week is a doubt, with the command that accepts it', () => {
  expectFinding(objectionsOf(report), { is: 'doubt', code: 'dump-unchanged', subject: 'copied' });
  expect(JSON.stringify(report.checks)).toContain('accept shop copied/idle');
  expect(output).toContain('objective (RPO) 26 h: not proven');
});

test('without a fall, one earlier dump is enough', () => {
  expect(comparedOf('copied')).toMatchObject({ result: 'pass', comparison: { backups: 7, counted: 1 } });
});
