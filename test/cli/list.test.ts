// The list of drills, for people and for programs.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildReport } from '../../src/pipeline/report/build.ts';
import { buildRun } from '../../src/pipeline/report/run.ts';
import { drillResult, night, reportsWith, writeBelow } from '../support/history/ledger.ts';
import { recoveredSample } from '../support/report/samples.ts';
import { swarmDrill } from '../support/program.ts';

test('prints name, title, tags, topology, objectives, last run and file of every drill as JSON, and runs none', async () => {
  const { exitCode, stdout } = await swarmDrill('list', '--json', '--reports', 'nowhere');
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toContainEqual({
    name: 'total-loss',
    title: 'total loss: the sample application is restored from the off-site backup',
    tags: ['smoke', 'nightly'],
    topology: { managers: 3, workers: 2 },
    objectives: { rtoSeconds: expect.any(Number) as number, rpoSeconds: expect.any(Number) as number },
    runsAlone: null,
    last: null,
    file: 'drills/total-loss.drill.ts',
  });
});

test('prints how long a drill took when it last ran, and its verdict, also if only the ledger is left', async () => {
  const at = '2026-11-23T02:15:07.000Z';
  await using reports = await reportsWith(night(at, [drillResult({ total: 104.3, others: 1.5 })]));
  const list = async (...args: string[]) =>
    (await swarmDrill('list', '--reports', reports.path, ...args)).stdout;
  const stdout = await list();
  expect(stdout).toMatch(/total-loss .*│ recovered \(took 1 min 44 s\) +│/);
  expect(stdout).toMatch(/single-manager .*│ never +│/);
  expect(JSON.parse(await list('--json'))).toContainEqual(
    expect.objectContaining({
      name: 'total-loss',
      last: {
        startedAt: at,
        verdict: 'recovered',
        totalSeconds: 104.3,
        rtaSeconds: 38.5,
        othersDuringRecovery: 1.5,
      },
    }),
  );
});

test('prints the last result of a run that the ledger does not have', async () => {
  await using reports = await reportsWith([]);
  const run = buildRun([buildReport(recoveredSample())]);
  await writeBelow(reports.path, '2026-11-23T02-15-07Z/run.json', JSON.stringify(run));
  const { stdout } = await swarmDrill('list', '--reports', reports.path);
  expect(stdout).toMatch(/total-loss .*│ recovered \(took 1 min 44 s\) +│/);
});

test('prints a table with a line for each drill', async () => {
  const { exitCode, stdout } = await swarmDrill('list');
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/single-manager .* 1 +│ 0 .*drills\/single-manager\.drill\.ts/);
});

test('drills/README.md has every drill of a failure, and no other', async () => {
  const { stdout } = await swarmDrill('list', '--json', '--reports', 'nowhere');
  const names = (JSON.parse(stdout) as { name: string }[]).map(({ name }) => name);
  const page = await readFile(join(import.meta.dirname, '../../drills/README.md'), 'utf8');
  const drills = page.split('\n').flatMap((row) => namesIn(row.split('|')[3] ?? ''));
  const isListed = (name: string): boolean =>
    drills.some((drill) => drill === name || (drill.endsWith('.*') && name.startsWith(drill.slice(0, -1))));
  // The methods have their own page.
  expect(names.filter((name) => !isListed(name) && !name.startsWith('methods.'))).toEqual([]);
  const exists = (drill: string): boolean =>
    drill.endsWith('.*') ? names.some((name) => name.startsWith(drill.slice(0, -1))) : names.includes(drill);
  expect(drills.filter((drill) => !exists(drill))).toEqual([]);
});

/** Returns the names of drills in a cell: `file.variant`, and `.variant` for another one of the same file. */
function namesIn(cell: string): string[] {
  let file = '';
  return [...cell.matchAll(/`([a-z0-9.*-]+)`/g)].map(([, name = '']) => {
    if (!name.startsWith('.')) file = name.split('.')[0] ?? '';
    return name.startsWith('.') ? `${file}${name}` : name;
  });
}
