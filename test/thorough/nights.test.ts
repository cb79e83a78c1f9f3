// Nights as a scheduler starts them: what the ledger, the messages and the exit code say when something goes wrong. No lab is needed:
// a night whose engine does not answer is an inconclusive night.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { daysAfter, drillResult, ledgerText, mergeOf, night, writeBelow } from '../support/history/ledger.ts';
import { HttpServer } from '../support/http-server.ts';
import { MAIN } from '../support/program.ts';
import { runTool } from '../support/tools.ts';
import { skipWithout } from '../support/needs.ts';

const HOOK = '/services/T0SECRETT0/B0SECRETB0/xoxbSECRETxoxb';
const PING = '/ping/5ECRE7-5ECRE7-5ECRE7';
const TOKEN = 'tokenSECRETtoken123';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  await mkdir(join(project, 'cache'));
});
afterEach(() => rm(project, { recursive: true }));

const NO_ENGINE = 'unix:///nowhere/docker.sock';

const environment = () => ({
  NO_COLOR: '1',
  SWARM_DRILL_CACHE: join(project, 'cache'),
  DOCKER_HOST: NO_ENGINE,
  GITHUB_ACTIONS: '',
  CI: '',
});

function start(args: readonly string[], { env = {}, cwd = project } = {}) {
  return execa(process.execPath, [MAIN, 'run', 'single-manager', '--no-check', ...args], {
    cwd,
    reject: false,
    all: true,
    env: { ...environment(), ...env },
  });
}

type Entry = Readonly<Record<string, unknown>> & { readonly event: string };
async function ledger(reports = join(project, 'reports')): Promise<Entry[]> {
  const text = await readFile(join(reports, 'ledger.jsonl'), 'utf8').catch(() => '');
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Entry);
}

async function until(holds: () => Promise<boolean>): Promise<void> {
  for (const end = Date.now() + 60_000; !(await holds()); await sleep(50))
    if (Date.now() > end) throw new Error('waited 60 s in vain');
}

/**
 * Returns options of a night that hangs after its start is in the ledger, until it is killed: it reads the address of a dead man's
 * switch from a pipe that no one writes to.
 */
async function hanging(): Promise<string[]> {
  const file = join(project, 'hanging.yml');
  if (!existsSync(file)) {
    execFileSync('mkfifo', [join(project, 'pipe')]);
    await writeFile(file, 'notify:\n  - { kind: ping, url-file: pipe }\n');
  }
  return ['--notify', file];
}

describe('messages', () => {
  const configure = (server: HttpServer) =>
    Promise.all([
      writeFile(
        join(project, 'evidence.yml'),
        [
          'system: Shop',
          'notify:',
          '  - { kind: slack, url-env: SLACK_WEBHOOK }',
          '  - { kind: webhook, url-file: hook.url, token-file: hook.token }',
          '  - { kind: ping, url-file: ping.url }',
          '  - { kind: github-summary }',
        ].join('\n'),
      ),
      writeFile(join(project, 'hook.url'), `${server.url}${HOOK}`),
      writeFile(join(project, 'hook.token'), TOKEN),
      writeFile(join(project, 'ping.url'), `${server.url}${PING}`),
    ]);

  /** Everything that a run leaves: files, output, and what was sent but to the secret addresses themselves. */
  async function traces(output: string, server: HttpServer): Promise<string> {
    const reports = join(project, 'reports');
    const names = await readdir(reports, { recursive: true, withFileTypes: true });
    const files = names.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
    const texts = await Promise.all(files.map((file) => readFile(file, 'utf8')));
    return [output, ...files, ...texts, ...server.received.map(({ body }) => body)].join('\n');
  }

  test('a night without a lab is announced, reported as inconclusive, and leaves no secret anywhere', async () => {
    await using server = await HttpServer.start(({ path }) =>
      path === HOOK ? { status: 404, body: `no service at ${path}, token ${TOKEN}` } : { status: 200 },
    );
    await configure(server);
    const { exitCode, all } = await start([], { env: { SLACK_WEBHOOK: `${server.url}/slack${HOOK}` } });
    expect(exitCode).toBe(2);
    expect(server.received.map(({ path }) => path).sort()).toEqual(
      [`${PING}/fail`, `${PING}/start`, HOOK, `/slack${HOOK}`].sort(),
    );
    const end = JSON.parse(server.received.find(({ path }) => path === HOOK)?.body ?? '{}') as object;
    expect(end).toMatchObject({
      event: 'end',
      verdict: 'inconclusive',
      exitCode: 2,
      drills: [{ name: 'single-manager' }],
    });
    expect(all).toContain('notify: slack: delivered');
    expect(all).toContain(
      'notify: webhook: not delivered: the server answered 404: no service at [secret], token [secret]',
    );
    expect(all).toContain('notify: github-summary: skipped: this run is not a GitHub Actions job');
    const record = await readFile(join(project, 'reports/notifications.jsonl'), 'utf8');
    expect(
      record
        .trim()
        .split('\n')
        .map((line) => (JSON.parse(line) as Entry).event),
    ).toEqual(['start', 'end', 'end', 'end']);
    const everything = await traces(all, server);
    expect(everything).toContain('inconclusive');
    for (const secret of ['SECRET', '5ECRE7', TOKEN, server.url]) expect(everything).not.toContain(secret);
  });

  test('no message changes the exit code: the server is gone, and every attempt fails', async () => {
    const server = await HttpServer.start();
    await configure(server);
    await server[Symbol.asyncDispose]();
    const { exitCode, all } = await start([]);
    expect(exitCode).toBe(2);
    expect(all).toContain(
      'notify: webhook: not delivered: gave up after 3 attempts: no connection (ECONNREFUSED)',
    );
    expect(all).toContain('what to do: Check the URL of this notification target');
    expect(all).toContain('notify (message "run started"): ping: not delivered: ');
    expect(all).toContain('notify: slack: not delivered: the environment variable SLACK_WEBHOOK is not set');
    expect((await ledger()).map(({ event }) => event)).toEqual(['start', 'end']);
  });

  test('a message about the second failed night is not a change', async () => {
    await using server = await HttpServer.start();
    const lines = ['notify:', '  - { kind: webhook, url-env: HOOK, when: change }'];
    await writeFile(join(project, 'people.yml'), lines.join('\n'));
    const night = () => start(['--notify', 'people.yml'], { env: { HOOK: server.url } });
    await night();
    expect(server.received).toHaveLength(1);
    await night();
    expect(server.received).toHaveLength(1);
  });

  test('a message about a second failed night is not a change after an older run was merged', async () => {
    await using server = await HttpServer.start();
    const monday = '2026-11-23T02:00:00.000Z';
    const recovered = night(monday, [drillResult({ drill: 'single-manager' })]);
    const failed = drillResult({ drill: 'single-manager', verdict: 'inconclusive' });
    await writeBelow(
      project,
      'reports/ledger.jsonl',
      ledgerText([
        ...recovered,
        ...night(daysAfter(monday, 1), [failed]),
        mergeOf(daysAfter(monday, 2), [monday], recovered),
      ]),
    );
    await writeBelow(project, 'people.yml', 'notify: [{ kind: webhook, url-env: HOOK, when: change }]');
    await start(['--notify', 'people.yml'], { env: { HOOK: server.url } });
    expect(server.received).toHaveLength(0);
  });

  test.each([
    ['a tag that does not exist', ['--tag', 'nihgtly'], '', 64, 'Expected smoke, nightly, weekly'],
    ['a quote in evidence.yml that is not closed', [], 'owner: "Shop', 64, 'evidence.yml, line '],
    [
      'a signing key that is not there',
      ['--signing-key', 'none.pem'],
      '',
      64,
      "the signing key can't be read from none.pem",
    ],
    ['a directory that can’t be written', ['--reports', 'file/reports'], '', 2, 'ENOTDIR'],
  ])('a night that starts nothing is sent: %s', async (_, args, mistake, code, reason) => {
    await using server = await HttpServer.start();
    const earlier = night('2026-11-23T02:00:00.000Z', [drillResult({ drill: 'single-manager' })]);
    const lines = [
      'notify:',
      '  - { kind: webhook, url-env: HOOK, when: change }',
      '  - { kind: ping, url-env: PING }',
      mistake,
    ];
    await writeFile(join(project, 'evidence.yml'), lines.join('\n'));
    await writeBelow(project, 'reports/ledger.jsonl', ledgerText(earlier));
    await writeFile(join(project, 'file'), '');
    const env = { CI: 'true', HOOK: `${server.url}/hook`, PING: `${server.url}/ping` };
    const { exitCode, all } = await start(args, { env });
    expect(exitCode).toBe(code);
    const sent = server.received.find(({ path }) => path === '/hook')?.body ?? '{}';
    expect(JSON.parse(sent)).toMatchObject({
      event: 'failed',
      exitCode: code,
      reason: expect.stringContaining(reason) as string,
    });
    expect(server.received.map(({ path }) => path).sort()).toEqual(['/hook', '/ping/fail']);
    expect(all).toContain('notify: ping: delivered');
    if (args[0] === '--reports') return;
    expect((await ledger()).at(-1)).toMatchObject({
      event: 'removed',
      reason: expect.stringContaining(reason) as string,
    });
    const history = await execa(process.execPath, [MAIN, 'history'], { cwd: project });
    expect(history.stdout).toMatch(/-not-started +.* withdrawn /);
    if (mistake === '')
      expect(await readFile(join(project, 'reports/index.html'), 'utf8')).toContain(
        reason.replaceAll("'", '&#39;'),
      );
  });

  test('a night that is stopped while it waits for another run is sent', async () => {
    await using server = await HttpServer.start();
    await writeFile(join(project, 'people.yml'), 'notify: [{ kind: webhook, url-env: HOOK }]');
    const first = start(await hanging());
    await until(async () => (await ledger()).length === 1);
    const second = start(['--wait', '5', '--notify', 'people.yml'], { env: { CI: '1', HOOK: server.url } });
    let printed = '';
    second.all.on('data', (text: Buffer) => (printed += text.toString()));
    await until(async () => printed.includes('waiting for up to'));
    second.kill('SIGINT');
    expect((await second).exitCode).toBe(2);
    first.kill('SIGKILL');
    expect(JSON.parse(server.only.body)).toMatchObject({ reason: 'stopped before a drill started' });
  });

  test('a mistake of a person at a terminal is sent to no one', async (context) => {
    await using server = await HttpServer.start();
    await writeFile(join(project, 'evidence.yml'), 'notify: [{ kind: webhook, url-env: HOOK }]');
    skipWithout(context, 'script');
    const command = `${process.execPath} ${MAIN} run --tag nihgtly`;
    const result = await execa('script', ['--quiet', '--return', '--command', command, '/dev/null'], {
      cwd: project,
      reject: false,
      env: { ...environment(), HOOK: server.url },
    });
    expect(result.exitCode).toBe(64);
    expect(server.received).toHaveLength(0);
  });

  test('a mistake in the file is an error before anything starts', async () => {
    await writeFile(
      join(project, 'evidence.yml'),
      'notify:\n  - kind: slack\n    url: https://hooks/SECRET\n',
    );
    const { exitCode, all } = await start([]);
    expect(exitCode).toBe(64);
    expect(all).toContain('evidence.yml, line 3, column 5: notify[0]: unknown field `url`');
    expect(all).not.toContain('SECRET');
    expect(await ledger()).toEqual([]);
  });

  test('notify test sends to each target, and says which failed', async () => {
    await using server = await HttpServer.start();
    await configure(server);
    const { exitCode, stdout } = await execa(process.execPath, [MAIN, 'notify', 'test'], {
      cwd: project,
      reject: false,
      env: environment(),
    });
    expect(exitCode).toBe(2);
    expect(stdout).toContain('webhook: delivered');
    expect(stdout).toContain('slack: not delivered: the environment variable SLACK_WEBHOOK is not set');
    expect(server.received.map(({ path }) => path).sort()).toEqual([`${PING}/log`, HOOK].sort());
    const one = await execa(process.execPath, [MAIN, 'notify', 'test', 'webhook'], {
      cwd: project,
      reject: false,
    });
    expect(one).toMatchObject({ exitCode: 0, stdout: 'webhook: delivered' });
  });
});

describe('a night that is killed', () => {
  test('shows in the ledger as a start without an end, and the next night works', async () => {
    const night = start(await hanging());
    await until(async () => (await ledger()).length === 1);
    night.kill('SIGKILL');
    await night;
    expect((await ledger()).map(({ event }) => event)).toEqual(['start']);
    const next = await start(['--wait', '0']);
    expect(next.exitCode).toBe(2);
    const entries = await ledger();
    expect(entries.map(({ event }) => event)).toEqual(['start', 'start', 'end']);
    expect(entries[2]?.['run']).toBe(entries[1]?.['run']);
  });
});

describe('two nights that overlap', () => {
  test('on one machine: the second one waits, or exits with 75 and starts nothing', async () => {
    const first = start(await hanging());
    await until(async () => (await ledger()).length === 1);
    await using server = await HttpServer.start();
    await writeFile(join(project, 'people.yml'), 'notify: [{ kind: webhook, url-env: HOOK }]');
    const refused = await start(['--wait', '0', '--notify', 'people.yml'], { env: { HOOK: server.url } });
    expect(refused.exitCode).toBe(75);
    expect(JSON.parse(server.only.body)).toMatchObject({
      event: 'failed',
      exitCode: 75,
      reason: 'another run is active on this machine',
    });
    expect(refused.all).toContain('another run is active on this machine\nwhat to do: ');
    expect((await ledger()).map(({ event }) => event)).toEqual(['start', 'removed']);
    const waiting = start(['--wait', '1']);
    let printed = '';
    waiting.all.on('data', (text: Buffer) => (printed += text.toString()));
    await until(async () => printed.includes('waiting for up to 1 min'));
    first.kill('SIGKILL');
    expect((await waiting).exitCode).toBe(2);
    expect((await ledger()).map(({ event }) => event)).toEqual(['start', 'removed', 'start', 'end']);
  });

  test('on two machines: both are in one ledger on a branch, and one that can’t be read starts nothing', async () => {
    const origin = join(project, 'origin.git');
    const git = (...args: string[]) =>
      execFileSync('git', args, { cwd: project, stdio: 'pipe', encoding: 'utf8' });
    git('init', '--quiet', '--bare', origin);
    for (const machine of ['one', 'two']) {
      git('init', '--quiet', machine);
      git('-C', machine, 'remote', 'add', 'origin', origin);
    }
    const night = (machine: string, ...args: string[]) =>
      start(['--ledger-branch', 'nights', ...args], {
        cwd: join(project, machine),
        env: { SWARM_DRILL_CACHE: join(project, 'cache', machine) },
      });
    const stored = (): Entry[] =>
      git('-C', origin, 'show', 'nights:ledger.jsonl')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as Entry);

    const killed = night('one', ...(await hanging()));
    await until(async () => git('-C', origin, 'branch').includes('nights'));
    killed.kill('SIGKILL');
    await killed;
    expect(stored().map(({ event }) => event)).toEqual(['start']);
    expect((await night('two')).exitCode).toBe(2);
    expect(stored().map(({ event }) => event)).toEqual(['start', 'start', 'end']);

    const ahead = join(project, 'one/reports/ledger.jsonl');
    await writeFile(ahead, `${await readFile(ahead, 'utf8')}{"entry":2}\n`);
    const damaged = await night('one');
    expect(damaged.exitCode).toBe(2);
    expect(damaged.all).toContain("can't be merged: entry 2 of the local ledger can't be read");
    expect(stored()).toHaveLength(3);
  });
});

describe('a full disk', () => {
  test('in reports/: the night says so, and the next one with room works', async (context) => {
    const reports = join(project, 'reports');
    await mkdir(reports);
    const mounted = runTool('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', reports]);
    skipWithout(context, { 'the right to mount': mounted?.exitCode === 0 });
    try {
      const { privatePem } = createKeyPair();
      await writeFile(join(project, 'key.pem'), privatePem);
      await chmod(join(project, 'key.pem'), 0o600);
      const signed = ['--signing-key', 'key.pem'];
      expect((await start(signed)).exitCode).toBe(2);
      const ballast = join(reports, 'ballast');
      const fill = () => writeFile(ballast, Buffer.alloc(2 << 20)).catch(() => undefined);
      await fill();
      // Room for the journal, and none for the reports.
      await truncate(ballast, (await stat(ballast)).size - 32_768);
      await using server = await HttpServer.start();
      await writeFile(join(project, 'people.yml'), 'notify: [{ kind: webhook, url-env: HOOK }]');
      const tight = await start([...signed, '--notify', 'people.yml'], { env: { HOOK: server.url } });
      expect(tight.exitCode).toBe(2);
      expect(tight.all).toContain('warning: the report of this run is missing: ENOSPC');
      expect(JSON.parse(server.only.body)).toMatchObject({
        event: 'end',
        verdict: 'inconclusive',
        drills: [{ name: 'single-manager' }],
        reason: expect.stringContaining('the report of this run could not be written') as string,
      });
      await fill();
      const full = await start(signed);
      expect(full.exitCode).toBe(2);
      expect(full.all).toContain('ENOSPC');
      expect(full.all).toMatch(
        /this run is not in the ledger|the plan of this run was not recorded|this run has no/,
      );
      await rm(join(reports, 'ballast'));
      expect((await start(signed)).exitCode).toBe(2);
      const events = (await ledger()).map(({ event }) => event);
      expect(events.slice(0, 2)).toEqual(['start', 'end']);
      expect(events.slice(-2)).toEqual(['start', 'end']);
    } finally {
      runTool('umount', ['--lazy', reports]);
    }
  });
});
