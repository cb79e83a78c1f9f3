// The jobs that `ci init` writes can read the backups of the drills, though they begin with a fresh clone of the project.
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { CI, type CiKind } from '../../../src/records/nights/ci/kinds.ts';
import { MAIN } from '../../support/program.ts';
import { callOf, checkOut, drillStepOf, type Workflow } from '../../support/github-job.ts';
import { lintWorkflow } from '../../support/actionlint.ts';

const DRILL = `stack: { shop: ../shop.yml }
env: ../versions.env
from: { restic: 'sftp:me@store.example:/backup', env: ../ops/backup.env }
secrets: { token: { file: ../ops/the token }, other: { env: OTHER_TOKEN } }
restore: { db: { postgres: /dump/*.sql } }
expect: [{ sql: select count(*) from orders, at-least: 4000 }]
`;
const SHOP = `services: { db: { image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data'], secrets: [token, other] } }
volumes: { data: {} }
secrets: { token: { external: true }, other: { external: true } }
`;

let directory: string;
let project: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  project = join(directory, 'shop');
  await write('shop.yml', SHOP);
  await write('drills/shop.drill.yml', DRILL);
  await write('versions.env', 'VERSION=17\n');
  await write('.gitignore', 'ops/\n');
  await write('ops/backup.env', 'RESTIC_PASSWORD=example\n');
  await write('ops/the token', 'without a line break');
  const identity = ['-c', 'user.name=a', '-c', 'user.email=a@b'];
  execFileSync('git', ['init', '--quiet'], { cwd: project });
  execFileSync('git', ['add', '.'], { cwd: project });
  execFileSync('git', [...identity, 'commit', '--quiet', '-m', 'Add a drill'], { cwd: project });
});
afterEach(() => rm(directory, { recursive: true }));

async function write(name: string, text: string): Promise<void> {
  await mkdir(dirname(join(project, name)), { recursive: true });
  await writeFile(join(project, name), text);
}

/** @returns what is left to do for a person, and the file of the jobs */
async function init(kind: CiKind, file: string) {
  const { stdout } = await execa(process.execPath, [MAIN, 'ci', 'init', kind], { cwd: project });
  return { next: stdout, text: await readFile(join(project, file), 'utf8') };
}

/** Runs a script of a job in a fresh clone. @returns reads a file that is there then */
async function inClone(shell: string, script: string, env: Readonly<Record<string, string>>) {
  const clone = join(directory, 'clone');
  execFileSync('git', ['clone', '--quiet', project, clone]);
  const home = join(directory, 'home');
  const variables = { PATH: process.env['PATH'], HOME: home, ...env };
  execFileSync(shell, ['-euc', script], { cwd: clone, env: variables, stdio: 'ignore' });
  return readPrivate(clone, home);
}

/** Returns a reader of files that only their owner may read. */
function readPrivate(clone: string, home: string) {
  return async (name: string) => {
    const path = name.replace(/^~/, home);
    expect((await stat(join(clone, path)).catch(() => stat(path))).mode & 0o777).toBe(0o600);
    return readFile(path.startsWith('/') ? path : join(clone, path), 'utf8');
  };
}

test('a night on GitHub has the program and the files that open the backup, and passes actionlint', async (context) => {
  const { next, text } = await init('github', '.github/workflows/swarm-drill.yml');
  const { jobs } = parse(text) as Workflow;
  const call = callOf(jobs.night);
  expect(call.with?.['packages']).toContain('restic');
  const { OTHER_TOKEN: token, ...files } = call.env ?? {};
  expect(token).toBe('${{ secrets.OTHER_TOKEN }}');
  const secrets = Object.keys(files);
  // What is committed needs no secret.
  expect(secrets).toHaveLength(4);
  for (const name of secrets) expect(next).toContain(`secret ${name}.`);
  expect(next).toContain(
    'Store ops/backup.env as the GitHub Actions secret SWARM_DRILL_FILE_OPS_BACKUP_ENV.',
  );
  const step = drillStepOf(jobs.night, {
    // GitHub has no line break at the end of a secret.
    SWARM_DRILL_FILE_OPS_BACKUP_ENV: 'RESTIC_PASSWORD=example',
    SWARM_DRILL_FILE_OPS_THE_TOKEN: 'without a line break',
    SWARM_DRILL_SSH_KEY: 'a key',
  });
  const runner = await checkOut(project, join(directory, 'runner'));
  const home = join(directory, 'home');
  // The files are written before the run, which a wrong tag ends before it would read the backup.
  const { exitCode, output } = await runner.run(step, {}, { HOME: home, INPUT_TAGS: 'none' });
  expect(exitCode, output).toBe(64);
  const read = readPrivate(runner.workspace, home);
  expect(await read('ops/backup.env')).toBe('RESTIC_PASSWORD=example\n');
  expect(await read('ops/the token')).toBe('without a line break');
  expect(await read('~/.ssh/id_ed25519')).toBe('a key\n');
  await expect(read('~/.ssh/known_hosts')).rejects.toThrow('ENOENT');
  expect(lintWorkflow(context, text)).toEqual([]);
});

test('a night on GitLab has the program and the files that open the backup', async () => {
  const { next, text } = await init('gitlab', '.gitlab/swarm-drill.yml');
  const jobs = parse(text) as Record<string, { before_script: string[]; script: string[] }>;
  expect(jobs['.swarm-drill']?.before_script.join('\n')).toMatch(/apt-get .*install .* restic /);
  expect(next).toContain(
    'Store ops/backup.env as the protected variable SWARM_DRILL_FILE_OPS_BACKUP_ENV of the type File.',
  );
  expect(next).not.toContain('untracked files');
  const script = jobs['swarm-drill-night']?.script.filter((line) => line.includes('install -D')) ?? [];
  const read = await inClone('sh', script.join('\n'), {
    SWARM_DRILL_FILE_OPS_BACKUP_ENV: join(project, 'ops/backup.env'),
    SWARM_DRILL_SSH_KEY: join(project, 'ops/backup.env'),
  });
  expect(await read('ops/backup.env')).toBe('RESTIC_PASSWORD=example\n');
  expect(await read('~/.ssh/id_ed25519')).toBe('RESTIC_PASSWORD=example\n');
  expect(JSON.stringify(jobs['swarm-drill-smoke'])).not.toContain('SWARM_DRILL_FILE');
});

test('Jenkins is given the files as credentials, and its agent the program', async () => {
  const { next, text } = await init('jenkins', 'Jenkinsfile.swarm-drill');
  expect(next).toContain(
    'Store ops/backup.env as a Jenkins credential of the kind "Secret file", with the ID SWARM_DRILL_FILE_OPS_BACKUP_ENV.',
  );
  expect(next).toContain('On the agent, install the programs that read the backups: apt-get install restic');
  expect(text).toContain("['SWARM_DRILL_FILE_OPS_BACKUP_ENV', 'SWARM_DRILL_FILE_OPS_BACKUP_ENV'],\n");
});

test.each(['systemd', 'cron'])(
  'a night of %s is started by an account that has to read them',
  async (kind) => {
    const { stdout } = await execa(process.execPath, [MAIN, 'ci', 'init', kind], { cwd: project });
    expect(stdout).toContain('Install the programs that read the backups: apt-get install restic');
    expect(stdout).toContain(
      'Give the user swarm-drill read access to these files: ops/backup.env, ops/the token',
    );
  },
);

test('the job of a pull request is not red since a nightly drill names a file that only the night has', async () => {
  await write('drills/shop.drill.yml', DRILL.replace('../versions.env', '../ops/backup.env'));
  await rm(join(project, 'ops'), { recursive: true });
  const run = (tag: string) =>
    execa(process.execPath, [MAIN, 'run', '--tag', tag, '--pass-with-no-drills'], {
      cwd: project,
      reject: false,
    });
  expect((await run('smoke')).exitCode).toBe(0);
  const night = await run('nightly');
  expect(night.exitCode).toBe(64);
  expect(night.stderr).toMatch(/`env` in the drill must name a file, but \S*ops\/backup\.env does not exist/);
});

test('a pull request that runs no drill gets a warning, from ci init and in the job', async () => {
  expect((await init('github', '.github/workflows/swarm-drill.yml')).next).toContain(
    'No drill has the tag smoke',
  );
  const summary = join(directory, 'summary.md');
  const { stderr } = await execa(process.execPath, [MAIN, 'run', '--tag', 'smoke', '--pass-with-no-drills'], {
    cwd: project,
    env: { GITHUB_STEP_SUMMARY: summary },
  });
  expect(stderr).toMatch(/^::warning .*::no drill has the tag smoke/m);
  expect(await readFile(summary, 'utf8')).toContain('nothing was tested');

  const { text } = await init('gitlab', '.gitlab/swarm-drill.yml');
  const jobs = parse(text) as Record<string, { script: string[] }>;
  const last = jobs['swarm-drill-smoke']?.script.at(-1) ?? '';
  const { exitCode } = await execa('sh', ['-c', last], { cwd: project, reject: false });
  expect(jobs['swarm-drill-smoke']).toMatchObject({ allow_failure: { exit_codes: [exitCode] } });
});

test('a pull request on GitHub runs a backup job drill, with its tool and a summary', async () => {
  await write('drills/shop.drill.yml', `${DRILL}backup: { in: db, command: /backup.sh }\n`);
  const { next, text } = await init('github', '.github/workflows/swarm-drill.yml');
  expect(next).toContain('CI runs the drills that have the tag `smoke` (currently shop).');
  expect(next).toMatch(/Pull requests get no secrets, but the drills with the tag smoke read .*OTHER_TOKEN/);
  const { jobs } = parse(text) as Workflow;
  expect(callOf(jobs.smoke).with).toMatchObject({
    tags: 'smoke',
    packages: expect.stringContaining('restic') as string,
  });
  expect(parse(await readFile(join(project, 'evidence.yml'), 'utf8'))).toMatchObject({
    notify: [{ kind: 'github-summary' }],
  });
});

test('says which files and stores no hosted job can reach', async () => {
  const from = `{ restic: ${directory}/store, env: ${directory}/backup.env }`;
  await write('drills/shop.drill.yml', DRILL.replace(/^from:.*$/m, `from: ${from}`));
  const { next } = await init('gitlab', '.gitlab/swarm-drill.yml');
  expect(next).toContain(`the drills read ${directory}/backup.env: copy these files into the project`);
  expect(next).toContain(`The backups in ${directory}/store are on this machine`);
});

test('a secret, an env file and a config of a stack that git ignores are named, and a committed one is not', async () => {
  const files = '{ a: { file: ./ops/a.txt }, known: { file: ./versions.env } }';
  const db = `{ image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data'], env_file: ops/db.env, secrets: [a, known], configs: [b] }`;
  await write(
    'shop.yml',
    `services: { db: ${db} }\nvolumes: { data: {} }\nsecrets: ${files}\nconfigs: { b: { file: ./ops/b.conf } }\n`,
  );
  await write('drills/shop.drill.yml', DRILL.replace(/^secrets.*\n/m, ''));
  for (const name of ['a.txt', 'b.conf', 'db.env']) await write(`ops/${name}`, 'A=b\n');
  const { next } = await init('github', '.github/workflows/swarm-drill.yml');
  expect(next.match(/SWARM_DRILL_FILE_\w+/g)).toEqual(
    ['A_TXT', 'B_CONF', 'BACKUP_ENV', 'DB_ENV'].map((name) => `SWARM_DRILL_FILE_OPS_${name}`),
  );
});

test('a file that only waits for its first commit is named as that', async () => {
  await write('new.env', 'VERSION=17\n');
  await write('drills/shop.drill.yml', DRILL.replace('../ops/backup.env', '../new.env'));
  const { next } = await init('github', '.github/workflows/swarm-drill.yml');
  expect(next).toContain('Add these untracked files to .gitignore: new.env.');
});

test('a job writes files whose names look like YAML or like an option', async () => {
  await write(
    'drills/shop.drill.yml',
    DRILL.replace('../ops/backup.env', '../-n.env').replace('../ops/the token', "'../x: y'"),
  );
  for (const name of ['-n.env', 'x: y']) await write(name, 'A=b');
  const { text } = await init('gitlab', Object.values(CI.gitlab.files)[0] ?? '');
  const lines = Object.values<{ script?: string[] }>(parse(text)).flatMap(({ script = [] }) => script);
  const file = join(project, 'x: y');
  const read = await inClone('sh', lines.filter((line) => line.includes('install -D')).join('\n'), {
    SWARM_DRILL_FILE_N_ENV: file,
    SWARM_DRILL_FILE_X_Y: file,
  });
  expect([await read('-n.env'), await read('x: y')]).toEqual(['A=b', 'A=b']);
});
