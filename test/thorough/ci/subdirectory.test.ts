// `ci init` in a subdirectory of a repository: the files are where the CI system reads them, and their jobs reach the project.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { findCheckout } from '../../../src/records/nights/ci/checkout.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import {
  callOf,
  checkOut,
  commitAll,
  drillStepOf,
  type Workflow,
  WORKFLOW,
} from '../../support/github-job.ts';
import { MAIN, ROOT } from '../../support/program.ts';
import { toolOrUnproven } from '../../support/tools.ts';

const OPS = 'my ops/backup';
const DRILL = 'from: { directory: ../dumps }\nrestore: { db: { postgres: /shop-*.sql } }\n';

let home: string;
let root: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  root = join(home, 'repository');
});
afterEach(() => rm(home, { recursive: true }));

async function write(name: string, text: string): Promise<void> {
  await mkdir(dirname(join(root, name)), { recursive: true });
  await writeFile(join(root, name), text);
}

async function init(args: readonly string[], project = OPS) {
  await write(`${project}/drills/shop.drill.yml`, `${DRILL}tags: [nightly, smoke]\n`);
  await write(`${project}/dumps/shop-1.sql`, dumpOfShop());
  await write(join(project, 'package.json'), '{ "devDependencies": { "swarm-drill": "*" } }');
  await write(join(project, 'node_modules/.package-lock.json'), '{}');
  await symlink(ROOT, join(root, project, 'node_modules/swarm-drill'));
  commitAll(root);
  return execa(process.execPath, [MAIN, 'ci', 'init', ...args], { cwd: join(root, project), reject: false });
}
const read = (name: string): Promise<string> => readFile(join(root, name), 'utf8');

test('writes the workflow of GitHub at the root, and its action runs the drills of the project', async (context) => {
  await write('.github/CODEOWNERS', '');
  const { stdout, stderr } = await init([]);
  expect([stdout.split('\n')[0], stderr]).toEqual([`wrote ../../${WORKFLOW}`, '']);
  expect(existsSync(join(root, OPS, '.github'))).toBe(false);
  const { jobs } = parse(await read(WORKFLOW)) as Workflow;
  for (const job of [jobs.smoke, jobs.night]) {
    expect(job?.steps.find(({ run }) => run?.startsWith('npm ci'))?.['working-directory']).toBe(OPS);
    expect(callOf(job).uses).toBe(`./${OPS}/node_modules/swarm-drill/entry/github-action`);
  }
  const runner = await checkOut(root, join(home, 'runner'));
  // Without an engine, the run ends once it has selected its drills.
  const { output } = await runner.run(
    drillStepOf(jobs.smoke),
    {},
    { DOCKER_HOST: `unix://${home}/none.sock` },
  );
  expect(existsSync(join(runner.workspace, OPS, 'reports/latest/shop')), output).toBe(true);
  expect(toolOrUnproven(context, 'actionlint', [], { cwd: root })).toEqual({ exitCode: 0, output: '' });
});

/** Returns the directory in which the script would start the drills. */
async function directoryOf(script: readonly string[]): Promise<string> {
  const lines = script.filter((line) => /^\s*\(?cd /.test(line));
  return (await execa('sh', ['-ec', [...lines, 'pwd'].join('\n')], { cwd: root })).stdout;
}

test('has GitLab change to the project, and keep its reports', async () => {
  await init(['gitlab']);
  const { '.swarm-drill': job } = parse(await read('.gitlab/swarm-drill.yml')) as {
    '.swarm-drill': { before_script: string[] };
  };
  expect(await directoryOf(job.before_script)).toBe(join(root, OPS));
  expect(job).toMatchObject({
    cache: [{ paths: [`${OPS}/node_modules/`] }, {}],
    artifacts: { paths: [`${OPS}/reports/`], reports: { junit: `${OPS}/reports/*/junit.xml` } },
  });
});

test('has Jenkins change to the project, and keep its reports', async () => {
  await init(['jenkins']);
  const text = await read('Jenkinsfile.swarm-drill');
  const scripts = [...text.matchAll(/'''([^]*?)'''/g)].map(([, script = '']) => script.split('\n'));
  expect(await Promise.all(scripts.map(directoryOf))).toEqual([join(root, OPS), join(root, OPS)]);
  expect(text).toContain(`artifacts: '${OPS}/reports/**'`);
});

test('refuses a directory whose name a job would read as a pattern or a command', async () => {
  const { exitCode, stderr } = await init(['gitlab'], 'ops$HOME');
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('because of the "$" in it')]);
  expect(existsSync(join(root, '.gitlab'))).toBe(false);
});

test('installs the dependencies of a workspace where npm has put them', async () => {
  await write('.git', '');
  await write('node_modules/swarm-drill/package.json', '{}');
  expect(findCheckout(join(root, OPS))).toEqual({ root, project: OPS, installed: '' });
});

test('keeps the files of cron in the project', async () => {
  expect((await init(['cron'])).stdout).toContain('wrote ci/cron/swarm-drill.crontab');
});
