// `verify` and `export` as programs: exit codes, and the twelve points.
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { named, SampleReports } from '../../support/evidence/signed-run.ts';
import { writeKey } from '../../support/evidence/verified.ts';
import { swarmDrill } from '../../support/program.ts';
import { recoveredSample } from '../../support/report/samples.ts';

let reports: SampleReports;
let run: string;
let key: string;
beforeAll(async () => {
  reports = await SampleReports.create();
  const drills = Array.from({ length: 20 }, (_, index) => named(recoveredSample(), `drill-${index}`));
  run = (await reports.addRun({ drills })).directory;
  key = await writeKey(reports, reports.key);
});
afterAll(() => reports[Symbol.asyncDispose]());

test('prints twelve points and what no check can show, and exits with 0 if nothing failed', async () => {
  const { exitCode, stdout } = await swarmDrill('verify', run, '--key', key);
  expect(exitCode).toBe(0);
  expect(stdout.match(/^ ?\d+ {2}(passed|unproven|not applicable) /gm)).toHaveLength(12);
  expect(stdout).toContain(
    ' 1  passed          all runs, reviews and other statements are signed with a key that you trust (except runs that are older than the first signed run)',
  );
  expect(stdout).toMatch(
    /What these checks can never prove:\n[^]* - that nobody changed reports\/index.html, /,
  );
  expect(stdout).toMatch(/passed: nothing failed$/);
});

test('exits with 1 for a changed file, 2 without a key, and 64 for a wrong argument', async () => {
  const log = path.join(run, 'drill-7/logs/m1.log');
  await writeFile(log, 'another log');
  const changed = await swarmDrill('verify', run, '--key', key, '--json');
  await writeFile(log, 'the engine of drill-7\n');
  expect(changed.exitCode).toBe(1);
  const { points } = JSON.parse(changed.stdout) as { points: { point: number; problems: object[] }[] };
  expect(points.filter(({ problems }) => problems.length > 0)).toMatchObject([
    { point: 4, problems: [{ where: 'drill-7/logs/m1.log', what: 'was changed' }] },
  ]);
  expect((await swarmDrill('verify', run)).exitCode).toBe(2);
  expect((await swarmDrill('verify')).exitCode).toBe(64);
});

test.each([
  [['--key', '/nowhere/night.pem'], '/nowhere/night.pem'],
  [['--artifact', '/nowhere/backup.tar'], "It can't be read: no such file or directory."],
  [['--earlier-head', '/nowhere/head.json'], "It can't be read: no such file or directory."],
  [['--kye', 'night.pub.pem'], "unknown option '--kye'"],
  [['--at', 'yesterday'], 'Expected a time like 2026-11-26T00:00:00Z, got "yesterday".'],
])('refuses %j: it says nothing about the evidence', async (options, reason) => {
  const { exitCode, stderr } = await swarmDrill('verify', run, ...options);
  expect(exitCode).toBe(64);
  expect(stderr).toContain(reason);
});

test('refuses an archive of the reports, and says to unpack it', async () => {
  const { exitCode, stderr } = await swarmDrill('verify', key);
  expect(exitCode).toBe(64);
  expect(stderr).toContain('unpack that file and pass the unpacked directory');
});

test('exports a run in each format, and refuses a period in a format of one run', async () => {
  const oscal = await swarmDrill('export', run, '--format', 'oscal');
  expect(oscal.exitCode).toBe(0);
  expect(JSON.parse(oscal.stdout)).toHaveProperty('assessment-results');
  const period = ['--from', '2026-11-01', '--to', '2026-11-30'];
  const page = await swarmDrill('export', reports.path, '--format', 'page', ...period);
  expect(page.stdout).toContain('Evidence of a period');
  expect((await swarmDrill('export', reports.path, '--format', 'oscal', ...period)).exitCode).toBe(64);
  const withoutPeriod = await swarmDrill('export', reports.path, '--format', 'page');
  expect(withoutPeriod.exitCode).toBe(64);
  expect(withoutPeriod.stderr).toContain('--from <first day> --to <last day>');
});
