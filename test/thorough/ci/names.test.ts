// Names and paths stay text in the jobs that `ci init` writes, as the programs that read those jobs show. Or they are refused.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { writeTemplates } from '../../../src/records/nights/ci/init.ts';
import { planJobs } from '../../../src/records/nights/ci/job-plan.ts';
import { CI, type CiKind } from '../../../src/records/nights/ci/kinds.ts';
import { loadDrills } from '../../../src/runner/select/drill-files.ts';
import { lintWorkflow } from '../../support/actionlint.ts';
import { checkOut, commitAll, drillStepOf, type Workflow, WORKFLOW } from '../../support/github-job.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';
import { runTool } from '../../support/tools.ts';

/** Has what a shell, YAML, Groovy, systemd, cron or the templates would read as syntax. */
const ODD = `-a "b": #c $(touch ran) \`touch ran\` \${HOME} 1%i @@command@@ ''' ü;*'`;

let directory: string;
let project: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(() => rm(directory, { recursive: true }));

type Names = Partial<Record<'folder' | 'key' | 'variable', string>>;

/** Its drill reads a variable, and a file that git ignores. */
async function createProject({ folder = 'shop', key = 'key', variable = 'TOKEN' }: Names): Promise<void> {
  project = join(directory, folder);
  await mkdir(join(project, 'drills'), { recursive: true });
  const drill = {
    from: { directory: '../dumps', 'passphrase-file': `../${key}` },
    restore: { db: { postgres: '/shop.sql' } },
    stack: { shop: '../shop.yml' },
    secrets: { token: { env: variable } },
  };
  const stack = {
    services: { db: { image: 'postgres:17', volumes: ['db:/var/lib/postgresql/data'], secrets: ['token'] } },
    volumes: { db: {} },
    secrets: { token: { external: true } },
  };
  await writeFile(join(project, 'drills/shop.drill.yml'), stringify(drill));
  await writeFile(join(project, 'shop.yml'), stringify(stack));
  commitAll(project);
  await writeFile(join(project, key), 'secret\n');
}

/** Writes the jobs of a new project as `ci init` does, without a process. @returns their paths */
async function init(kind: CiKind, names: Names): Promise<string[]> {
  await createProject(names);
  const drills = await loadDrills({ name: 'shop', file: join(project, 'drills/shop.drill.yml') });
  return writeTemplates(kind, project, { force: false, plan: await planJobs(drills, project) });
}

const readJob = (kind: CiKind): Promise<string> =>
  readFile(join(project, Object.values(CI[kind].files)[0] ?? ''), 'utf8');
const secretIn = (text: string): string => /SWARM_DRILL_FILE_\w+/.exec(text)?.[0] ?? expect.fail(text);

/** Runs the lines of a job that write its files. @returns the names of the new files */
async function writeFiles(script: string): Promise<string[]> {
  const cwd = await mkdtemp(join(directory, 'workspace-'));
  const lines = script.split('\n').filter((line) => line.includes('install -D'));
  const env = { ...process.env, [secretIn(script)]: join(project, ODD) };
  execFileSync('sh', ['-euc', lines.join('\n')], { cwd, env });
  return readdir(cwd);
}

test('GitHub writes a file of any name', async (context) => {
  await init('github', { key: `${ODD}\\` });
  const text = await readJob('github');
  const runner = await checkOut(project, join(directory, 'runner'));
  const step = drillStepOf((parse(text) as Workflow).jobs.night, { [secretIn(text)]: 'secret' });
  // A wrong tag ends the run after the files are written.
  expect(await runner.run(step, {}, { INPUT_TAGS: 'none' })).toMatchObject({ exitCode: 64 });
  expect(await readFile(join(runner.workspace, `${ODD}\\`), 'utf8')).toBe('secret\n');
  expect(await readdir(runner.workspace)).not.toContain('ran');
  expect(lintWorkflow(context, text)).toEqual([]);
});

test('GitLab writes a file of any name', async () => {
  await init('gitlab', { key: ODD });
  const jobs = parse(await readJob('gitlab')) as Record<string, { script: string[] }>;
  expect(await writeFiles(jobs['swarm-drill-night']?.script.join('\n') ?? '')).toEqual([ODD]);
});

test('Jenkins writes a file of any name', needs('groovyc'), async () => {
  await init('jenkins', { key: ODD });
  const [, literal] = /script: ('''[^]*?\n +''')\)/.exec(await readJob('jenkins')) ?? [];
  await writeFile(join(directory, 'night.groovy'), `System.out << (${literal}).getBytes('UTF-8')`);
  const { stdout } = await execa('groovy', ['--encoding', 'UTF-8', 'night.groovy'], { cwd: directory });
  expect(await writeFiles(stdout)).toEqual([ODD]);
});

test('systemd reads the directory of the project as it is', needs('systemd-analyze'), async () => {
  await init('systemd', { folder: ODD });
  // systemd-analyze finds no unit in a directory with a colon.
  await writeFile(join(directory, 'swarm-drill@.service'), await readJob('systemd'));
  const verify = (env = {}) =>
    runTool('systemd-analyze', ['verify', './swarm-drill@.service'], { cwd: directory, env });
  expect(verify()).toEqual({ exitCode: 0, output: '' });
  // At this level, it prints the settings that it has parsed.
  const parsed = verify({ SYSTEMD_LOG_LEVEL: 'debug' })?.output;
  expect(parsed).toContain(`WorkingDirectory: ${project}\n`);
  expect(parsed).toContain(`BindReadOnlyPaths: ${project}:${project}:rbind\n`);
});

test('cron starts the run in the directory of the project', async () => {
  await init('cron', { folder: ODD });
  const [, line = ''] = /^17 1 \* \* \* (.*)$/m.exec(await readJob('cron')) ?? [];
  // See crontab(5) for the percent sign.
  const command = line.replace(/(?<!\\)%.*/, '').replaceAll('\\%', '%');
  const env = { SWARM_DRILL_STATE: join(directory, 'state') };
  const { stdout } = await execa('sh', ['-c', command.replace(/nightly$/, 'weekly')], {
    cwd: directory,
    env,
    reject: false,
  });
  expect(stdout).toContain('no drill has the tag weekly');
  expect([directory, project].filter((one) => existsSync(join(one, 'ran')))).toEqual([]);
});

test('the command refuses an expression of GitHub as a usage error, and writes nothing', async () => {
  await createProject({ key: 'key${{ github.sha }}' });
  const { exitCode, stderr } = await execa(process.execPath, [MAIN, 'ci', 'init', 'github'], {
    cwd: project,
    reject: false,
  });
  expect(exitCode, stderr).toBe(64);
  expect(stderr).toContain('"${{"');
  await expect(readJob('github')).rejects.toThrow('ENOENT');
});

test.for([
  ['github', { variable: 'A }} ${{ github.sha' }, 'no GitHub secret can have its name'],
  ['github', { key: 'key\nrun: id' }, String.raw`"\n"`],
  ['gitlab', { key: 'key\r- id' }, String.raw`"\r"`],
  ['jenkins', { key: String.raw`key\u0027` }, String.raw`"\\"`],
  ['systemd', { folder: 'shop\nUser=root' }, String.raw`"\n"`],
  ['systemd', { folder: 'shop ' }, '" "'],
  ['cron', { folder: 'shop\n* * * * * id' }, String.raw`"\n"`],
] as const)('%s refuses %j, and writes nothing', async ([kind, names, reason]) => {
  await expect(init(kind, names)).rejects.toMatchObject({
    blame: 'usage',
    message: expect.stringContaining(reason) as string,
  });
  await expect(readJob(kind)).rejects.toThrow('ENOENT');
});

test('a name that the job does not contain is not refused', async () => {
  expect(await init('github', { folder: 'shop${{ 1 }}' })).toEqual([WORKFLOW]);
  expect(await init('systemd', { key: 'key\\', variable: 'my-token' })).toContain(
    'ci/systemd/swarm-drill@.service',
  );
});
