// What the first drill of a directory of nightly dumps learns from the earlier ones.
import { utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { dumpEnd, dumpHead } from '../own-backup/support/dump.ts';
import { daysAgo } from '../own-backup/support/shop.ts';
import { reasonsOf } from '../support/findings.ts';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

/** The large table hides the others in the size of the dump. */
const dumpOf = (rows: number): string => `${dumpHead}
CREATE TABLE public.orders AS SELECT generate_series(1, ${rows}) AS id;
CREATE TABLE public.events AS SELECT generate_series(1, 9000) AS id;
${dumpEnd}`;

/** The rows of `orders` in each night, the newest last. */
const DRILLS = {
  halved: [5920, 5930, 5940, 5950, 5960, 5970, 5980, 5990, 3100],
  emptied: [4, 0],
  copied: [50, 50, 50, 50, 50, 50, 50, 50],
};

let output: string;
beforeAll(async () => {
  for (const [name, nights] of Object.entries(DRILLS)) {
    for (const [ago, rows] of nights.toReversed().entries()) {
      const at = daysAgo(ago);
      const file = `${name}/shop-${at.toISOString().slice(0, 10)}.sql`;
      await project.write(file, dumpOf(rows));
      await utimes(join(project.path, file), at, at);
    }
    const drill = `from: { directory: ../${name} }\nrestore: { db: { postgres: /shop-*.sql } }\nrpo: 26h\n`;
    await project.write(`drills/${name}.drill.yml`, drill);
  }
  ({ output } = await project.swarmDrill('run', '--jobs', '2'));
});

const comparisonOf = async (drill: string) =>
  (await project.report(drill)).checks.find(({ kind }) => kind === 'has-all')?.comparison;

test('a table that has only grown may not lose almost half: more dumps are counted to show that', async () => {
  expect(outcome(await project.report('halved'))).toMatch(/^not-recovered: table orders .* 3,100 rows/);
  expect(await comparisonOf('halved')).toMatchObject({ backups: 8, counted: 8 });
});

test('a small table that is empty is not green', async () => {
  expect(outcome(await project.report('emptied'))).toMatch(/^inconclusive: .*table orders .* 0 rows/);
});

test('a dump that has been the same for a week is inconclusive until the printed command accepts it', async () => {
  const report = await project.report('copied');
  expect(report.verdict).toBe('inconclusive');
  expect(reasonsOf(report)).toContainEqual(expect.objectContaining({ code: 'dump-unchanged' }));
  // Without a fall, one earlier dump is enough.
  expect(await comparisonOf('copied')).toMatchObject({ backups: 7, counted: 1 });
  expect(output).toContain('objective (RPO) 26 h: not proven');
  const [command = ''] = /accept copied \S+/.exec(output) ?? [];
  expect(await project.swarmDrill(...command.split(' '), '--because', 'an archive')).toMatchObject({
    exitCode: 0,
  });
  const again = await project.swarmDrill('run', 'copied');
  expect(again.exitCode, again.output).toBe(0);
});
