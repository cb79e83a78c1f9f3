// What happens when the drills of a run have ended: reports, evidence, history, exit code.
import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { expect, test, vi } from 'vitest';
import { finishRun } from '../../../src/runner/finish.ts';
import { prepareObservers } from '../../../src/runner/observers.ts';
import type { RunSettings } from '../../../src/runner/jobs/settings.ts';
import type { Drill } from '../../../src/drill/plan.ts';
import { collectDrills } from '../../../src/records/history/drill-history.ts';
import { readHistory } from '../../../src/records/history/history.ts';
import { describeDrill } from '../../../src/records/nights/overview/status/drill-status.ts';
import { describeDrillProblems } from '../../../src/records/nights/overview/status/problems.ts';
import type { Baseline } from '../../../src/records/nights/overview/regression/baseline.ts';
import { labFailure, usage } from '../../../src/support/errors.ts';
import { HttpServer } from '../../support/http-server.ts';
import {
  daysAfter,
  directoryOf,
  drillResult,
  night,
  reportsWith,
  writeBelow,
} from '../../support/history/ledger.ts';
import { asText, notRecoveredSample, recoveredSample } from '../../support/report/samples.ts';

const AT = '2026-11-23T02:00:00.000Z';

const DRILL = {
  name: 'total-loss',
  title: 'everything is lost',
  file: import.meta.filename,
  plan: { topology: { managers: 1, workers: 0 }, objectives: {} },
} as unknown as Drill;

interface Finishing {
  readonly notify?: string;
  readonly baseline?: Baseline;
  readonly events?: ReturnType<typeof recoveredSample>;
  /** Why the run ended before its drill started. */
  readonly error?: Error;
}

/** Finishes a run of the sample drill in `reports`. Returns the exit code, what was printed, and what was written to standard error. */
async function finish(
  reports: string,
  { baseline, events = recoveredSample(), error, notify }: Finishing = {},
) {
  const directory = join(reports, directoryOf(AT));
  await mkdir(directory, { recursive: true });
  if (!error) await writeBelow(directory, 'total-loss/journal.jsonl', asText(events));
  if (baseline) await writeBelow(reports, 'baseline.json', JSON.stringify(baseline));
  const printed: string[] = [];
  // CI systems set CI=true, and get colours.
  const print = (text: string): void => void printed.push(stripVTControlCharacters(text));
  const warned: string[] = [];
  vi.spyOn(console, 'error').mockImplementation((text: string) => void warned.push(text));
  const options = { reports, failOnRegression: baseline !== undefined, ...(notify && { notify }) };
  await using prepared = await prepareObservers([DRILL], options, print);
  const id = '0123456789abcdef';
  const run: RunSettings = {
    runId: id,
    id,
    directory,
    seed: 's',
    keep: false,
    objectives: {},
    size: 'small',
  };
  const observers = prepared.observe(run);
  for (const observer of observers) await observer.begins?.();
  const code = await finishRun({ run, drills: [DRILL], observers, print }, error);
  return { code, printed: printed.join('\n'), warned: warned.join('\n') };
}

const baselineWith = (rta: number): Baseline => ({
  schema: 'swarm-drill/baseline@1',
  savedAt: AT,
  drills: {
    'total-loss': {
      from: AT,
      to: AT,
      engine: '',
      size: 'small',
      packSeconds: null,
      others: null,
      metrics: { rta: { count: 20, median: rta, p95: rta } },
    },
  },
});

test('writes the page of all runs, with this one and earlier ones', async () => {
  await using reports = await reportsWith(night(daysAfter(AT, -1), [drillResult()]));
  const { code } = await finish(reports.path);
  expect(code).toBe(0);
  const html = await readFile(join(reports.path, 'index.html'), 'utf8');
  expect(html).toContain(`href="${directoryOf(AT)}&#x2F;index.html"`);
  expect(html).toContain(`href="${directoryOf(daysAfter(AT, -1))}&#x2F;index.html"`);
});

test('links each page to the run, the drill and all runs', async () => {
  await using reports = await reportsWith([]);
  await finish(reports.path);
  const run = join(reports.path, directoryOf(AT));
  const linksOf = async (file: string) =>
    [...(await readFile(file, 'utf8')).matchAll(/href="([^"]+\.html)"/g)].map(([, link = '']) =>
      join(file, '..', decodeURIComponent(link.replaceAll('&#x2F;', '/'))),
    );
  const [all, drill] = [join(reports.path, 'index.html'), join(run, 'total-loss/report.html')];
  expect(await linksOf(all)).toEqual(expect.arrayContaining([join(run, 'index.html'), drill]));
  expect(await linksOf(join(run, 'index.html'))).toEqual(expect.arrayContaining([all, drill]));
  expect(await linksOf(drill)).toEqual([all, join(run, 'index.html')]);
  expect(await readFile(drill, 'utf8')).toContain(`>Run ${directoryOf(AT)}</a>`);
});

test('warns if that page can not be written, and exits as the drills ended', async () => {
  await using reports = await reportsWith([]);
  await mkdir(join(reports.path, 'index.html'));
  const { code, warned } = await finish(reports.path);
  expect(code).toBe(0);
  expect(warned).toContain('warning: the overview page of all runs was not written: ');
  expect(warned).toContain('node src/cli/start.mjs history --page');
});

test('says what came of the drills if there is no room for their report, and that it is no good night', async () => {
  await using reports = await reportsWith([]);
  await mkdir(join(reports.path, directoryOf(AT), 'run.json'), { recursive: true });
  await using server = await HttpServer.start();
  vi.stubEnv('HOOK', server.url);
  await writeBelow(reports.path, 'people.yml', 'notify: [{ kind: webhook, url-env: HOOK }]');
  const notify = join(reports.path, 'people.yml');
  const { code, printed, warned } = await finish(reports.path, { notify });
  expect(code).toBe(2);
  expect(JSON.parse(server.only.body)).toMatchObject({
    title: 'swarm-drill: total-loss recovered, but no report was written',
    verdict: 'inconclusive',
    exitCode: 2,
    reason: expect.stringContaining('could not be written: ') as string,
  });
  const now = { now: AT, rules: {} };
  const [drill] = collectDrills(await readHistory(reports.path));
  expect(drill && describeDrillProblems(describeDrill(drill, false, now))).toMatchObject([
    { text: expect.stringMatching(/^has no report in the run \S+: E/) as string },
  ]);
  expect(printed).toContain('recovered: total-loss: ');
  expect(warned).toMatch(
    /warning: the report of this run is missing: .*\nwhat to do: Free disk space, then .* report /,
  );
  expect(printed).toContain('\nreport: missing');
});

test.for(['plan.json', 'evidence.json'])('a run that can not write %s is no good night', async (file) => {
  await using reports = await reportsWith([]);
  await using server = await HttpServer.start();
  vi.stubEnv('HOOK', server.url);
  await writeBelow(reports.path, 'people.yml', 'notify: [{ kind: webhook, url-env: HOOK }]');
  await mkdir(join(reports.path, directoryOf(AT), file, 'in the way'), { recursive: true });
  expect((await finish(reports.path, { notify: join(reports.path, 'people.yml') })).code).toBe(2);
  expect(JSON.parse(server.only.body)).toMatchObject({
    title: 'swarm-drill: total-loss recovered, but no evidence was written',
    verdict: 'inconclusive',
  });
});

const eventsIn = async (reports: string): Promise<unknown[]> =>
  (await readFile(join(reports, 'ledger.jsonl'), 'utf8'))
    .trim()
    .split('\n')
    .map((line) => (JSON.parse(line) as { event: string }).event);

test('a run without a lab has a report, a page and an end in the ledger', async () => {
  await using reports = await reportsWith([]);
  const { code, printed } = await finish(reports.path, {
    error: labFailure('no engine answers', { code: 'no-engine' }),
  });
  expect(code).toBe(2);
  expect(printed).toContain(`report: ${join(reports.path, directoryOf(AT), 'index.html')}`);
  expect(await eventsIn(reports.path)).toEqual(['start', 'end']);
  expect(await readFile(join(reports.path, 'index.html'), 'utf8')).toContain(
    'not started: no engine answers',
  );
});

test('a run that a mistake kept from starting is taken back', async () => {
  await using reports = await reportsWith([]);
  const { code } = await finish(reports.path, { error: usage('a file is wrong', 'Correct it.') });
  expect(code).toBe(64);
  expect(existsSync(join(reports.path, directoryOf(AT)))).toBe(false);
  expect(await eventsIn(reports.path)).toEqual(['start', 'removed']);
});

test('exits with 1 if a drill recovered slower than the baseline, and says so', async () => {
  await using reports = await reportsWith([]);
  const { code, printed } = await finish(reports.path, { baseline: baselineWith(20) });
  expect(code).toBe(1);
  expect(printed).toContain('slower than before: total-loss: recovery time 38.5 s, limit 22.0 s');
});

test('exits with 0 if it took as long as before', async () => {
  await using reports = await reportsWith([]);
  expect((await finish(reports.path, { baseline: baselineWith(38) })).code).toBe(0);
});

test('exits as the drills ended if one did not recover', async () => {
  await using reports = await reportsWith([]);
  const { code, printed } = await finish(reports.path, {
    baseline: baselineWith(20),
    events: notRecoveredSample(),
  });
  expect(code).toBe(1);
  expect(printed).not.toContain('slower than before');
});

test('refuses to start without the baseline that it is asked to compare with', async () => {
  await using reports = await reportsWith([]);
  const options = { reports: reports.path, failOnRegression: true };
  await expect(prepareObservers([], options, () => undefined)).rejects.toThrow(
    "can't read the saved timings of earlier runs: no such file or directory",
  );
});
