// The templates of `ci init`, checked with the programs that will read them.
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseFacts } from '../../../src/records/evidence/load-facts.ts';
import { renderTemplates, writeTemplates } from '../../../src/records/nights/ci/init.ts';
import { CI_KINDS, type CiKind } from '../../../src/records/nights/ci/kinds.ts';
import { lintWorkflow } from '../../support/actionlint.ts';
import { MAIN, ROOT } from '../../support/program.ts';
import { runTool, toolOrUnproven } from '../../support/tools.ts';
import { PLAN } from '../../support/ci-plan.ts';

const PULL_REQUESTS = { ...PLAN, schedules: [] };

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(() => rm(project, { recursive: true }));

/** Writes a drill of a dump with this tag. */
async function addDrill(tag: string): Promise<void> {
  await mkdir(join(project, 'drills'), { recursive: true });
  await write(
    'shop.yml',
    "services: { db: { image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data'] } }\nvolumes: { data: {} }\n",
  );
  const fields =
    'stack: { shop: ../shop.yml }\nfrom: { directory: ../dumps }\nrestore: { db: { postgres: shop.sql } }';
  await write(
    `drills/${tag}.drill.yml`,
    `${fields}\nexpect: [{ sql: select count(*) from orders, at-least: 1 }]\ntags: [${tag}]\n`,
  );
}

async function init(...args: string[]) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [MAIN, 'ci', 'init', ...args], {
    cwd: project,
    reject: false,
  });
  return { exitCode, stdout, stderr };
}
/** The same, without a process. */
const prepare = (kind: CiKind) => writeTemplates(kind, project, { force: false, plan: PLAN });
const read = (path: string): Promise<string> => readFile(join(project, path), 'utf8');
const write = (path: string, text: string): Promise<void> => writeFile(join(project, path), text);

describe('the schedules of ci init', () => {
  test.each(CI_KINDS)('are refused for %s in a project without drills', async (kind) => {
    const { exitCode, stderr } = await init(kind);
    expect(exitCode).toBe(64);
    expect(stderr).toContain('found no drill to schedule, so the job would test nothing');
    expect(await readdir(project)).toEqual([]);
  });

  test.each([
    ['gitlab', '.gitlab/swarm-drill.yml'],
    ['jenkins', 'Jenkinsfile.swarm-drill'],
    ['systemd', 'ci/systemd/swarm-drill@.service'],
    ['cron', 'ci/cron/swarm-drill-night.sh'],
  ])('of %s include the smoke drills only while there is no nightly one', async (kind, file) => {
    const scheduled = async () => /run .*--(?:ledger-branch|reports)/.exec(await read(file))?.[0];
    await addDrill('smoke');
    expect((await init(kind)).stdout).toContain('the nightly job runs the drills with the tag smoke');
    expect(await scheduled()).toContain(' --tag smoke ');
    expect(await read('evidence.yml')).toContain('{ tag: smoke, every: 26h }');
    await addDrill('nightly');
    expect((await init(kind, '--force')).stdout).toContain('{ tag: smoke, every: 26h } to nightly');
    expect(await scheduled()).not.toMatch(/smoke|--pass-with-no-drills/);
  });

  test('leave out a tag that no drill has', async () => {
    await addDrill('weekly');
    expect((await init('cron')).stdout).toContain('No drill has the tag nightly, so it has no schedule.');
    expect((await read('ci/cron/swarm-drill.crontab')).match(/^\d.*/gm)).toEqual([
      `47 3 * * 0 ${project}/ci/cron/swarm-drill-night.sh weekly`,
    ]);
    expect((await init('systemd')).stdout).toContain('enable --now swarm-drill-weekly.timer\n');
    expect((await init('gitlab')).stdout.match(/SWARM_DRILL_TAG=\w+/g)).toEqual(['SWARM_DRILL_TAG=weekly']);
    await init('jenkins');
    expect(await read('Jenkinsfile.swarm-drill')).toContain("H 1 * * 0'");
  });
});

describe('ci init --pull-requests', () => {
  test.for([
    ['github', '.github/workflows/swarm-drill.yml'],
    ['gitlab', '.gitlab/swarm-drill.yml'],
    ['jenkins', 'Jenkinsfile.swarm-drill'],
  ] as const)('writes one file for %s, without schedules, keys or a ledger', async ([kind, file]) => {
    await addDrill('smoke');
    await addDrill('nightly');
    const { exitCode, stdout } = await init(kind, '--pull-requests');
    expect(exitCode).toBe(0);
    expect(stdout.match(/^wrote .*/gm)).toEqual([`wrote ${file}`]);
    expect(await read(file)).toMatch(/tags?:? smoke/);
    expect(stdout + (await read(file))).not.toMatch(
      /ledger|signing|evidence\.yml|cron|schedule:|: write|@@/i,
    );
  });

  test.for([
    ['github', 'found no drill with the tag smoke'],
    ['cron', 'cron only runs jobs on a schedule'],
  ] as const)('writes nothing for %s if it would test nothing', async ([kind, reason]) => {
    await addDrill('nightly');
    const { exitCode, stderr } = await init(kind, '--pull-requests');
    expect(exitCode).toBe(64);
    expect(stderr).toContain(reason);
    expect((await readdir(project)).sort()).toEqual(['drills', 'shop.yml']);
  });

  test('writes a workflow that actionlint accepts', async (context) => {
    const [text = ''] = (await renderTemplates('github', project, PULL_REQUESTS)).values();
    expect(Object.keys((parse(text) as { on: object }).on)).toEqual(['pull_request', 'push']);
    // The action is not installed here.
    expect(lintWorkflow(context, text).filter(({ kind }) => kind !== 'action')).toEqual([]);
  });
});

describe('swarm-drill ci init', () => {
  beforeEach(() => addDrill('nightly'));

  test('writes the files of one kind, and says what to do next', async () => {
    const { exitCode, stdout } = await init('cron');
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(
      /^wrote ci\/cron\/swarm-drill\.crontab\nwrote ci\/cron\/swarm-drill-night\.sh\nwrote evidence\.yml\n\nNext:\n1\. /,
    );
    expect((await stat(join(project, 'ci/cron/swarm-drill-night.sh'))).mode & 0o777).toBe(0o755);
  });

  test('says how often drills have to recover, unless the project does', async () => {
    expect((await init('cron')).stdout).toMatch(/^wrote evidence\.yml\n[^]*In evidence\.yml, review/m);
    expect(parseFacts(await read('evidence.yml'), 'evidence.yml')).toEqual({
      frequency: [{ tag: 'nightly', every: '26h' }],
    });
    await write('evidence.yml', 'system: Shop\n');
    expect((await init('cron')).stdout).toContain('set how often drills must pass (`frequency:`)');
    expect(await read('evidence.yml')).toBe('system: Shop\n');
  });

  test.each(['systemd', 'cron'])(
    'says where a night of %s has the secrets of notifications from',
    async (kind) => {
      const { stdout } = await init(kind);
      const [, file = ''] = /to (\S+notify\.env)/.exec(stdout) ?? [];
      expect(file).not.toBe('');
      const script = kind === 'cron' ? 'ci/cron/swarm-drill-night.sh' : 'ci/systemd/swarm-drill@.service';
      expect(await read(script)).toContain(file);
    },
  );

  test('leaves a changed file, unless it is forced', async () => {
    await init('jenkins');
    expect((await init('jenkins')).exitCode).toBe(0);
    await write('Jenkinsfile.swarm-drill', '// mine\n');
    const refused = await init('jenkins');
    expect(refused.exitCode).toBe(64);
    expect(refused.stderr).toContain('Jenkinsfile.swarm-drill: already exists with different contents');
    expect(await read('Jenkinsfile.swarm-drill')).toBe('// mine\n');
    expect((await init('jenkins', '--force')).exitCode).toBe(0);
    expect(await read('Jenkinsfile.swarm-drill')).toContain('pipeline {');
  });

  test('finds the kind that the project uses', async () => {
    expect((await init()).stderr).toContain('found no CI system in this project');
    await write('.gitlab-ci.yml', '');
    expect((await init()).stdout).toContain('wrote .gitlab/swarm-drill.yml');
    await write('Jenkinsfile', '');
    expect(await init()).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('uses more than one CI system: gitlab and jenkins') as string,
    });
  });

  test('warns that the jobs of a project without swarm-drill will not find it', async () => {
    expect((await init('github')).stderr).toContain('warning: the CI jobs will not find swarm-drill');
    // These run on this machine.
    expect((await init('cron')).stderr).toBe('');
  });

  test.each(CI_KINDS)('fills in every place of %s', async (kind) => {
    const texts = [...(await renderTemplates(kind, project, PLAN)).values()];
    expect(texts).not.toHaveLength(0);
    for (const text of texts) expect(text).not.toMatch(/@[A-Z_]{3,}@/);
    expect(texts.join('\n')).toContain(
      kind === 'github' ? '/entry/github-action\n' : 'src/cli/start.mjs run',
    );
  });
});

describe('the pipeline of GitLab', () => {
  const PATH = '.gitlab/swarm-drill.yml';

  /** gitlab-ci-local has the schema that GitLab publishes, and resolves `include` and `extends`. It needs a work tree. */
  async function preview(text: string): Promise<{ exitCode: number; output: string }> {
    await write(PATH, text);
    await write('.gitlab-ci.yml', 'include:\n  - local: .gitlab/swarm-drill.yml\n');
    execFileSync('git', ['init', '--quiet'], { cwd: project });
    execFileSync('git', ['remote', 'add', 'origin', 'git@gitlab.example:shop/infra.git'], { cwd: project });
    execFileSync('git', ['add', '.'], { cwd: project });
    const main = join(ROOT, 'node_modules/gitlab-ci-local/dist/index.js');
    const result = runTool(process.execPath, [main, '--preview'], { cwd: project });
    await rm(join(project, '.git'), { recursive: true });
    if (!result) throw new Error('expected Node.js to start');
    return result;
  }

  test('is valid for the schema of GitLab, which finds a mistake in it', async () => {
    await prepare('gitlab');
    const text = await read(PATH);
    const good = await preview(text);
    expect(good.output).toContain('json schema validated');
    expect(good.exitCode).toBe(0);
    const wrong = await preview(text.replace('expire_in: 400 days', 'expires: 400 days'));
    expect(wrong.exitCode).not.toBe(0);
    expect(wrong.output).toContain('expires');
    const [alone = ''] = (await renderTemplates('gitlab', project, PULL_REQUESTS)).values();
    expect((await preview(alone)).exitCode).toBe(0);
  });

  test('pushes the ledger with its own token, though the runner rewrites addresses to that of the job', async () => {
    await prepare('gitlab');
    const jobs = parse(await read(PATH)) as Record<string, { script: string[] }>;
    const script = jobs['swarm-drill-night']?.script.filter((line) => line.startsWith('git ')) ?? [];
    execFileSync('git', ['init', '--quiet'], { cwd: project });
    const git = (...args: string[]) => execFileSync('git', args, { cwd: project, encoding: 'utf8' });
    git('remote', 'add', 'origin', 'https://gitlab-ci-token:JOB@gitlab.example/shop/infra.git');
    git('config', 'url.https://gitlab-ci-token:JOB@gitlab.example.insteadOf', 'https://gitlab.example');
    const env = {
      ...process.env,
      CI_SERVER_PROTOCOL: 'https',
      CI_PROJECT_URL: 'https://gitlab.example/shop/infra',
      SWARM_DRILL_LEDGER_TOKEN: 'LEDGER',
    };
    execFileSync('sh', ['-ec', script.join('\n')], { cwd: project, env });
    const address = git('remote', 'get-url', '--push', 'origin').trim();
    expect(address).toBe('https://swarm-drill@gitlab.example/shop/infra.git');
    const login = execFileSync('git', ['credential', 'fill'], {
      cwd: project,
      env,
      input: `url=${address}\n\n`,
      encoding: 'utf8',
    });
    expect(login).toContain('username=swarm-drill\npassword=LEDGER\n');
  });

  test('keeps caches out of the work tree, which the runner makes from a template that has only a config', async () => {
    await prepare('gitlab');
    const jobs = parse(await read(PATH)) as Record<string, { before_script: string[] }>;
    const script = jobs['.swarm-drill']?.before_script.find((line) => line.includes('exclude')) ?? '';
    const template = join(project, 'template');
    execFileSync('mkdir', [template, join(project, '.cache')]);
    await write('template/config', '[fetch]\n\trecurseSubmodules = false\n');
    execFileSync('git', ['init', '--quiet', '--template', template], { cwd: project });
    execFileSync('sh', ['-ec', script], { cwd: project });
    await write('.cache/images', '');
    const status = execFileSync('git', ['status', '--short', '.cache'], { cwd: project, encoding: 'utf8' });
    expect(status).toBe('');
  });

  test('gives the key and the ledger only to jobs that no merge request starts', async () => {
    await prepare('gitlab');
    const jobs = parse(await read(PATH)) as Record<string, object>;
    expect(JSON.stringify(jobs['swarm-drill-smoke'])).not.toMatch(/KEY_FILE|TOKEN|ledger-branch/);
    expect(jobs['swarm-drill-night']).toMatchObject({
      rules: [{ if: '$CI_PIPELINE_SOURCE == "schedule" && $SWARM_DRILL_TAG' }],
      resource_group: 'swarm-drill-night',
      interruptible: false,
    });
  });
});

describe('the pipeline of Jenkins', () => {
  test('is Groovy, whose compiler finds a mistake in it', async (context) => {
    await prepare('jenkins');
    const text = await read('Jenkinsfile.swarm-drill');
    await write('Right.groovy', text);
    await write('Wrong.groovy', text.replace('stages {', 'stages {{'));
    // Only Jenkins has the class that it names.
    await write(
      'Jenkins.groovy',
      'package org.jenkinsci.plugins.credentialsbinding.impl\nclass CredentialNotFoundException extends Exception {}',
    );
    const compile = (file: string) =>
      toolOrUnproven(context, 'groovyc', [file, 'Jenkins.groovy'], { cwd: project });
    const right = compile('Right.groovy');
    expect(right.exitCode, right.output).toBe(0);
    const [alone = ''] = (await renderTemplates('jenkins', project, PULL_REQUESTS)).values();
    await write('Alone.groovy', alone);
    expect(compile('Alone.groovy').exitCode).toBe(0);
    expect(compile('Wrong.groovy').output).toMatch(/^Wrong\.groovy: \d+: /m);
  });

  test('runs without a signing key: a credential that Jenkins lacks is left out', async () => {
    await prepare('jenkins');
    const text = await read('Jenkinsfile.swarm-drill');
    const bound = [...text.matchAll(/withCredentials\((.*?)[([)]/g)].map(([, what]) => what);
    expect(bound).toEqual(['binding', 'storedFiles']);
    expect(text).toMatch(/withCredentials\(binding\).*\n +\} catch \(\S+\.CredentialNotFoundException /);
  });

  test('has a script that shellcheck accepts', async (context) => {
    await prepare('jenkins');
    const [, script = ''] = /'''([^]*?)'''/.exec(await read('Jenkinsfile.swarm-drill')) ?? [];
    expect(script).toContain('src/cli/start.mjs run $tags');
    // Variables of Jenkins; and $tags is one word or two.
    await write('night.sh', `#!/bin/sh\nset -e\nTAG=nightly\nREPORTS=reports\n${script}`);
    const result = toolOrUnproven(context, 'shellcheck', ['--exclude=SC2086', 'night.sh'], { cwd: project });
    expect(result).toEqual({ exitCode: 0, output: '' });
  });
});

describe('the units of systemd', () => {
  const units = ['swarm-drill@.service', 'swarm-drill-nightly.timer', 'swarm-drill-weekly.timer'];
  const paths = units.map((unit) => `ci/systemd/${unit}`);
  /** Higher is more exposed; systemd calls up to 2 "OK". The embedded lab needs nearly everything. */
  const MOST_EXPOSED = '18';
  const security = (context: Parameters<typeof toolOrUnproven>[0]) =>
    toolOrUnproven(
      context,
      'systemd-analyze',
      ['security', '--offline=yes', `--threshold=${MOST_EXPOSED}`, 'ci/systemd/swarm-drill@.service'],
      { cwd: project },
    );

  test('pass systemd-analyze verify, which finds a mistake in them', async (context) => {
    await prepare('systemd');
    const verify = () => toolOrUnproven(context, 'systemd-analyze', ['verify', ...paths], { cwd: project });
    expect(verify()).toEqual({ exitCode: 0, output: '' });
    await write(paths[0] as string, (await read(paths[0] as string)).replace('KillSignal', 'KilSignal'));
    expect(verify().output).toMatch(/Unknown key( name)? 'KilSignal'/);
  });

  test('are hardened, as systemd-analyze security measures', async (context) => {
    await prepare('systemd');
    expect(security(context)).toMatchObject({ exitCode: 0 });
    const service = paths[0] as string;
    await write(service, (await read(service)).replaceAll(/^(Protect|Restrict|SystemCall).*\n/gm, ''));
    expect(security(context).exitCode).not.toBe(0);
  });

  test('show a project below /home, and no other home directory, to an account that may not enter it', async (context) => {
    project = await mkdtemp(join(project, 'my shop 100% '));
    await prepare('systemd');
    const text = await read(paths[0] as string);
    expect(text).toContain('\nProtectHome=tmpfs\n');
    const escaped = project.replace('%', '%%');
    expect(text).toContain(`\nWorkingDirectory=${escaped}\n`);
    expect(text).toContain(`\nBindReadOnlyPaths="${escaped}" "${ROOT}" `);
    const result = toolOrUnproven(context, 'systemd-analyze', ['verify', ...paths], { cwd: project });
    expect(result).toEqual({ exitCode: 0, output: '' });
  });

  test('are installed by the steps that `ci init` names, also without a signing key and without Docker', async () => {
    await addDrill('nightly');
    const { stdout } = await init('systemd');
    await rm(join(project, 'ci/systemd/swarm-drill@.service.d'), { recursive: true });
    const steps = [...stdout.matchAll(/(?:Copy the units|Without Docker): (.*)/g)].map(([, step]) => step);
    expect(steps).toHaveLength(2);
    const root = join(project, 'etc/systemd/system');
    const script = steps.join('\n').replaceAll('/etc/systemd/system', root);
    execFileSync('sh', ['-euc', `mkdir -p ${root}\n${script}`], { cwd: project });
    expect(await read('etc/systemd/system/swarm-drill@.service.d/embedded-lab.conf')).toContain('User=root');
  });

  test('start at times that systemd understands', async (context) => {
    await prepare('systemd');
    for (const path of paths.slice(1)) {
      const [, when = ''] = /^OnCalendar=(.+)$/m.exec(await read(path)) ?? [];
      expect(toolOrUnproven(context, 'systemd-analyze', ['calendar', when]).exitCode).toBe(0);
    }
  });
});

describe('the table of cron', () => {
  /** Debian 13 checks with -T, earlier versions and cronie with -n or -T. */
  function check(context: Parameters<typeof toolOrUnproven>[0], file: string) {
    const [first, second] = ['-T', '-n'].map((flag) =>
      toolOrUnproven(context, 'crontab', [flag, file], { cwd: project }),
    );
    return first?.output.includes('invalid option') ? second : first;
  }

  test('passes crontab, which finds a mistake in it', async (context) => {
    await prepare('cron');
    const path = 'ci/cron/swarm-drill.crontab';
    expect(check(context, path)).toMatchObject({ exitCode: 0 });
    await write(path, (await read(path)).replace('17 1 *', '17 25 *'));
    expect(check(context, path)).toMatchObject({ exitCode: 1 });
  });

  test('has a script that shellcheck accepts', async (context) => {
    await prepare('cron');
    const file = 'ci/cron/swarm-drill-night.sh';
    expect(toolOrUnproven(context, 'shellcheck', [file], { cwd: project })).toEqual({
      exitCode: 0,
      output: '',
    });
  });

  /** Does what cron does with the line of a table: see crontab(5) for the percent sign and for what the environment has. */
  async function runLine(env: Readonly<Record<string, string>> = {}) {
    const [, line = ''] = /^17 1 \* \* \* (.*)$/m.exec(await read('ci/cron/swarm-drill.crontab')) ?? [];
    const command = line.replace(/(?<!\\)%.*/, '').replaceAll('\\%', '%');
    const own = { SWARM_DRILL_STATE: join(project, 'state'), SWARM_DRILL_CACHE: join(project, 'cache') };
    return execa('/bin/sh', ['-c', command], {
      cwd: '/',
      reject: false,
      all: true,
      detached: true,
      extendEnv: false,
      env: { HOME: '/', LOGNAME: 'drills', SHELL: '/bin/sh', PATH: '/usr/bin:/bin', ...own, ...env },
    });
  }

  test('starts the drills as cron does, from a directory with any name', async () => {
    project = await mkdtemp(join(project, "my shop's 100% $HOME "));
    await prepare('cron');
    const script = 'ci/cron/swarm-drill-night.sh';
    await write(script, (await read(script)).replace(/ run --tag .*"\$log"/, ' list >"$log"'));
    expect(await runLine()).toMatchObject({ exitCode: 0, all: '' });
    expect(await read('state/nightly.log')).toContain('total-loss');
  });

  test('finds the programs of administrators, which are not in the PATH of cron', async () => {
    await prepare('cron');
    const script = 'ci/cron/swarm-drill-night.sh';
    await write(script, (await read(script)).replace(/ run --tag .*"\$log"/, ' --version >"$log"'));
    const lookUp = `process.on('exit', () => child_process.spawnSync('which', ['pivot_root'], { stdio: 'inherit' }))`;
    const module = encodeURIComponent(`import child_process from 'node:child_process'; ${lookUp}`);
    expect(await runLine({ NODE_OPTIONS: `--import=data:text/javascript,${module}` })).toMatchObject({
      exitCode: 0,
    });
    expect(await read('state/nightly.log')).toMatch(/sbin\/pivot_root$/m);
  });

  test('takes secrets from a file as they are, however it was saved', async () => {
    await prepare('cron');
    const script = 'ci/cron/swarm-drill-night.sh';
    const printed = 'printf "%s|" "$TEAMS" "$NTFY" "$SLACK" "$LAST" >"$log"';
    await write(script, (await read(script)).replace(/timeout [^]*?"\$log"/, printed));
    const lines = [
      '\uFEFFTEAMS=https://prod.example/invoke?api-version=1&sp=%2Frun&sig=a$b`c=',
      'export NTFY="https://ntfy.example/my drills"',
      '# more',
      'not a name=1',
      "SLACK='https://hooks.example/T0'",
      'LAST=1',
    ];
    await write('notify.env', lines.join('\r\n'));
    const result = await runLine({ SWARM_DRILL_NOTIFY_ENV: join(project, 'notify.env') });
    expect(result).toMatchObject({ exitCode: 0, all: '' });
    expect(await read('state/nightly.log')).toBe(
      'https://prod.example/invoke?api-version=1&sp=%2Frun&sig=a$b`c=|https://ntfy.example/my drills|https://hooks.example/T0|1|',
    );
  });

  test('prints the output of a run and its exit code only if it did not recover', async () => {
    await prepare('cron');
    const script = join(project, 'ci/cron/swarm-drill-night.sh');
    const night = (command: string) =>
      runTool('sh', ['-c', command], { cwd: project, env: { SWARM_DRILL_STATE: join(project, 'state') } });
    const failing = night(`${script} not-a-tag`);
    expect(failing?.exitCode).toBe(64);
    expect(failing?.output).toMatch(/^swarm-drill ended with exit code 64 /);
    expect(failing?.output).toContain('Expected smoke, nightly, weekly, got "not-a-tag"');
    await writeFile(
      script,
      (await read('ci/cron/swarm-drill-night.sh')).replace(/ run --tag .*"\$log"/, ' list >"$log"'),
    );
    expect(night(`${script} nightly`)).toEqual({ exitCode: 0, output: '' });
    expect(await read('state/nightly.log')).toContain('total-loss');
  });
});
