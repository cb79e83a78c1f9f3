// `tests` runs the team's suite once, after the comparisons and outside the RTA. Its output is redacted unless the data is a fixture.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { MAIN } from '../support/program.ts';
import { expectVerdict } from '../support/expected-finding.ts';
import { codesOf } from '../support/findings.ts';
import { describeFailure, withLastLine } from '../../src/pipeline/verify/checks/wording/own-tests.ts';

const CUSTOMER = 'Zofia.Wrzesniewska@mail.example';
const TOKEN = 'literal-tulip-token';
const web = { image: 'python:3.13-slim', command: 'sleep infinity', init: true, secrets: ['token'] };
const stackWith = (...volumes: string[]): string =>
  stringify({
    services: { web: { ...web, volumes } },
    volumes: { data: {} },
    secrets: { token: { external: true } },
  });
const common = { secrets: { token: { value: TOKEN } }, restore: { data: { files: '/data' } } };
const stored = {
  ...common,
  stack: { shop: '../stored.yml' },
  from: { directory: '../backup' },
  expect: [{ in: 'web', command: 'test -s /data/customer' }],
};
const job = {
  ...common,
  stack: { shop: '../job.yml' },
  seed: [{ files: '../backup/data', into: 'data' }],
  backup: { in: 'web', command: 'cp -a /data /backups/' },
  from: { directory: '/mnt/backups' },
  nights: 1,
};
const PRINT = 'echo "token $(cat /run/secrets/token)"; echo "error: no invoice for $(cat /data/customer)"';

let project: string;
let reports: Readonly<Record<'flaky' | 'hangs' | 'mistyped', Report>>;

async function write(name: string, text: string): Promise<void> {
  const file = join(project, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

const writeDrill = (name: string, fields: object, tests: object): Promise<void> =>
  write(`drills/${name}.drill.yml`, stringify({ ...fields, tests: { in: 'web', ...tests } }));
const suiteOf = ({ checks }: Report) => checks.find(({ kind }) => kind === 'own-tests');

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  await write('backup/data/customer', CUSTOMER);
  await write('stored.yml', stackWith('data:/data'));
  await write('job.yml', stackWith('data:/data', '/mnt/backups:/backups'));
  await writeDrill('flaky', stored, { command: `${PRINT}; ! mkdir /tmp/first-attempt` });
  await writeDrill('hangs', job, { command: `${PRINT}; rm /data/customer && sleep 1d`, timeout: '3s' });
  await writeDrill('mistyped', stored, { command: ['no-such-runner'] });
  const { exitCode, all } = await execa(process.execPath, [MAIN, 'run', '--jobs', '2'], {
    cwd: project,
    all: true,
    reject: false,
  });
  expect(exitCode, all).toBe(1);
  const read = async (name: string): Promise<Report> =>
    JSON.parse(await readFile(join(project, 'reports/latest', name, 'report.json'), 'utf8')) as Report;
  reports = {
    flaky: await read('flaky'),
    hangs: await read('hangs'),
    mistyped: await read('mistyped'),
  };
});
afterAll(() => rm(project, { recursive: true }));

test('a suite may delete the restored data, because it was compared before', () => {
  const { checks, reason } = reports.hangs;
  const objecting = checks.filter(({ required, result }) => required && result !== 'pass');
  expect(
    objecting.map(({ kind }) => kind),
    reason,
  ).toEqual(['own-tests']);
  expect(checks).toContainEqual(expect.objectContaining({ kind: 'baseline-files', result: 'pass' }));
});

test('a suite that would pass at the second attempt fails the drill', () => {
  expectVerdict(reports.flaky, 'not-recovered', { code: 'own-tests-failed', params: { exitCode: 1 } });
  expect(reports.flaky.reason).not.toContain('\n');
  // Its last line of output is masked almost entirely, so none of it is shown.
  expect(suiteOf(reports.flaky)?.detail).toBe(withLastLine(describeFailure(1), '…'));
});

test('a suite that hangs times out, after the RTA was measured', () => {
  expectVerdict(reports.hangs, 'not-recovered', { code: 'own-tests-timed-out' });
  expect(reports.hangs.actual.rtaSeconds).toBeGreaterThan(0);
});

test('a command that does not exist is not blamed on the backup', () => {
  expect(reports.mistyped.verdict).toBe('inconclusive');
  expect(codesOf(suiteOf(reports.mistyped))).toEqual(['own-tests-not-started']);
});

test('reports show fixtures, but neither production data nor a literal secret', () => {
  expect(JSON.stringify(suiteOf(reports.hangs))).toContain(CUSTOMER);
  expect(JSON.stringify(reports.flaky)).not.toContain('Wrzesniewska');
  expect(JSON.stringify(reports)).not.toContain(TOKEN);
});
