// Three nights of a project with broken services: doubts at first, acceptances, and faults for what has worked before.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { adviseOn } from '../../src/pipeline/report/view/advice.ts';
import { objectionsOf } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { expectFinding, findingsInReason } from '../support/expected-finding.ts';
import { findingOf } from '../support/findings.ts';
import { MAIN } from '../support/program.ts';
import { appWith, FAILING_PAGE, files, ONLY_WITH_DATA, withVolumes } from './support/application.ts';
import { PYTHON, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const running = (script: string) => ({ image: PYTHON, init: true, command: ['python', '-c', script] });
const idle = running('import time; time.sleep(9999)');

/** It closes its port at once, and takes a moment to exit. */
const EXITS_AFTER_A_REQUEST = `
import http.server, sys, time
with http.server.HTTPServer(("", 3000), http.server.SimpleHTTPRequestHandler) as server:
    server.handle_request()
time.sleep(2)
sys.exit("Error: the key is wrong")`;

const NEEDS_LICENSE = `grep -qs xxxx /media/license || exec sleep 1d
echo "the license is damaged" >&2; exit 1`;

const SOUND = {
  files,
  // It has the application's port, as a job that shares its definition does.
  migration: { ...running('pass'), ports: ['3002'] },
  // The engine's first result would come after an hour.
  healthy: {
    ...idle,
    healthcheck: { test: 'true', interval: '1h' },
    // So both have exited before the last service starts.
    depends_on: {
      migration: { condition: 'service_completed_successfully' },
      quitter: { condition: 'service_started' },
    },
  },
  // These two break in the last night.
  pages: appWith('pages'),
  licensed: { ...idle, command: ['sh', '-c', NEEDS_LICENSE], volumes: ['media:/media'] },
};
/** With and without their data, as they are without a key that is in no backup. */
const BROKEN = {
  keyless: running('import sys; sys.exit("Error: no such key")'),
  sick: { ...idle, healthcheck: { test: 'echo "Error: no such key"; false', interval: '1s', retries: 1 } },
  quitter: { image: PYTHON, command: ['true'], ports: ['3001:3001'] },
  fragile: { ...running(EXITS_AFTER_A_REQUEST), restart: 'always' },
};
const THINGS = ['fragile', 'keyless', 'quitter:3001', 'sick:health', 'app:3000'];

const program = (...words: string[]) =>
  execa(process.execPath, [MAIN, ...words], { cwd: shop.path, reject: false, all: true });

async function runNight() {
  const { exitCode, all } = await program('run', 'down', '--in-full', 'full.txt');
  const text = await readFile(join(shop.path, 'reports/latest/down/report.json'), 'utf8');
  return { exitCode, all, report: JSON.parse(text) as Report };
}

let nights: Record<'first' | 'accepted' | 'worse', Awaited<ReturnType<typeof runNight>>>;
let accepting: string;

beforeAll(async () => {
  const services = { ...SOUND, ...BROKEN, app: appWith('app') };
  const backup = { 'media/license': 'true', 'app/mode': 'fails', 'pages/mode': 'good' };
  await writeProject(shop, 'down', withVolumes(services, backup));
  const first = await runNight();
  ({ all: accepting } = await program('accept', 'down', ...THINGS, '--because', 'the key is in the safe'));
  const accepted = await runNight();
  await shop.write('srv/down/pages/mode', 'page');
  await shop.write('srv/down/media/license', 'xxxx');
  nights = { first, accepted, worse: await runNight() };
});

test('each broken service is inconclusive, and the sound ones need nothing', () => {
  const { exitCode, all, report } = nights.first;
  expect(exitCode, all).toBe(2);
  const objections = objectionsOf(report).map(({ code, subject, is }) => `${is} ${subject} ${code}`);
  expect(objections.sort(), all).toEqual([
    'doubt app front-page-failing',
    'doubt fragile service-not-running',
    'doubt keyless service-not-running',
    'doubt quitter port-not-listening',
    'doubt sick service-unhealthy',
  ]);
  for (const thing of THINGS) expect(all).toContain(`accept down ${thing} `);
});

test('a page that fails only with its data is quoted with the error of its service', () => {
  const { params } = findingOf(nights.first.report, 'front-page-failing');
  expect(params).toMatchObject({ ...FAILING_PAGE, ...ONLY_WITH_DATA });
  expect(params['mayLack']).toBeUndefined();
});

test('once accepted, they are only remarks', () => {
  const { exitCode, all, report } = nights.accepted;
  for (const thing of THINGS) expect(accepting).toContain(thing);
  expect(exitCode, all).toBe(0);
  const remark = findingOf(report, 'front-page-failing');
  expect(remark.params).toMatchObject({ acceptedBecause: 'the key is in the safe' });
  // The advice is about the first check that is open.
  const adviseOnly = (kind: string) =>
    adviseOn({ ...report, checks: report.checks.filter((one) => one.kind === kind) });
  expect(adviseOnly('services-run')).toMatch(/^No check has failed, but not all services run: /);
  expect(adviseOnly('application-answers')).toMatch(/^No check has failed, but a page fails: /);
  expect(adviseOnly('application-answers')).toContain(remark.text);
});

test('a service that ran before is red, although no expectation asks it and no file has shrunk', () => {
  const { exitCode, all, report } = nights.worse;
  expect(exitCode, all).toBe(1);
  expectFinding(findingsInReason(report), {
    is: 'fault',
    code: 'service-not-running',
    subject: 'licensed',
    params: { workedBefore: true, error: 'the log of service "licensed" says "the license is damaged"' },
  });
  expect(all).toContain('the license is damaged');
});

test('a page that answered before is red, and only the full text has its path', async () => {
  const { report } = nights.worse;
  expectFinding(objectionsOf(report), {
    is: 'fault',
    code: 'page-links-failing',
    subject: 'pages',
    params: { port: 3000, statuses: [500], failingLinks: 1, testedLinks: 1, newlyFailingLinks: 1 },
  });
  expect(JSON.stringify(report)).not.toContain('anna-hunter');
  expect(await readFile(join(shop.path, 'full.txt'), 'utf8')).toContain('pages:3000/anna-hunter: status 500');
});
