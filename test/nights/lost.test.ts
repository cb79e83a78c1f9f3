// Each way to lose a night in docs/reference/nightly-runs.md: who is told by the next morning, and with what reason.
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { drillResult, ledgerText, night, writeBelow } from '../support/history/ledger.ts';
import { HttpServer } from '../support/http-server.ts';
import { MAIN, ROOT } from '../support/program.ts';

let project: string;
let server: HttpServer;
/** Whether the service that waits for pings does not answer, so that a night does not go on for some seconds. */
let isSlow = false;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  isSlow = false;
  server = await HttpServer.start(() => (isSlow ? 'never' : { status: 200 }));
  await mkdir(join(project, 'cache'));
  await writeFile(
    join(project, 'evidence.yml'),
    'notify:\n  - { kind: webhook, url-env: HOOK }\n  - { kind: ping, url-env: PING }\n',
  );
});
afterEach(async () => {
  await server[Symbol.asyncDispose]();
  await rm(project, { recursive: true });
});

const run = (args: readonly string[] = [], env: Readonly<Record<string, string>> = {}) =>
  execa(process.execPath, [MAIN, 'run', 'single-manager', '--no-check', ...args], {
    cwd: project,
    reject: false,
    all: true,
    env: {
      NO_COLOR: '1',
      CI: 'true',
      GITHUB_ACTIONS: '',
      SWARM_DRILL_CACHE: join(project, 'cache'),
      DOCKER_HOST: 'unix:///nowhere/docker.sock',
      HOOK: `${server.url}/hook`,
      PING: `${server.url}/ping`,
      ...env,
    },
  });

const hasBegun = async (): Promise<boolean> =>
  (await readFile(join(project, 'reports/ledger.jsonl'), 'utf8').catch(() => '')) !== '';

async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const end = Date.now() + 60_000; !(await holds()); await sleep(50))
    if (Date.now() > end) throw new Error('waited 60 s in vain');
}

/** Enters nights that recovered, the last one some days ago. */
async function enterNights(daysAgo: number, drills: (index: number) => readonly string[]): Promise<void> {
  const nights = Array.from({ length: 10 }, (_, index) => {
    const at = new Date(Date.now() - (daysAgo + 9 - index) * 86_400_000 - 3_600_000).toISOString();
    return night(
      at,
      drills(index).map((drill) => drillResult({ drill, tags: [] })),
    );
  });
  await writeBelow(project, 'reports/ledger.jsonl', ledgerText(nights.flat()));
  for (const drill of drills(0)) await writeBelow(project, `drills/${drill}.drill.yml`, 'stack: {}\n');
}

/** What a monitor reads in the morning. */
async function status(): Promise<string> {
  const { exitCode, stdout } = await execa(process.execPath, [MAIN, 'status', '--reports', 'reports'], {
    cwd: project,
    reject: false,
  });
  return exitCode === 0 ? 'nothing is wrong' : stdout;
}
const message = (): string => server.received.findLast(({ path }) => path === '/hook')?.body ?? 'no message';
/** A service that waits for pings alarms unless the last one says that all is well. */
const ping = (): string =>
  server.received.findLast(({ path }) => path.startsWith('/ping'))?.path ?? 'no ping';

interface Lost {
  /** Loses the night. */
  readonly lose: () => Promise<unknown>;
  readonly told: () => string | Promise<string>;
  readonly reason: RegExp;
}

const WAYS: Readonly<Record<string, Lost>> = {
  'no Docker engine is available': {
    lose: () => run(),
    told: message,
    reason: /"verdict":"inconclusive".*does not answer/,
  },
  'the command line is wrong': {
    lose: () => run(['--tag', 'nihgtly']),
    told: message,
    reason: /"event":"failed".*Expected smoke, nightly, weekly/,
  },
  '`evidence.yml` is wrong': {
    lose: async () => {
      await writeFile(
        join(project, 'evidence.yml'),
        'notify:\n  - { kind: webhook, url-env: HOOK }\nowner: "Shop\n',
      );
      await run();
    },
    told: message,
    reason: /"event":"failed".*evidence\.yml, line /,
  },
  'the signing key is gone': {
    lose: () => run(['--signing-key', 'none.pem']),
    told: message,
    reason: /"event":"failed".*the signing key can't be read from none\.pem/,
  },
  'no drill matches the selection': {
    lose: () => run(['no-such-drill']),
    told: message,
    reason: /"event":"failed".*no-such-drill/,
  },
  'another run is still active': {
    lose: async () => {
      // It reads an address from a pipe that no one writes to.
      execFileSync('mkfifo', [join(project, 'pipe')]);
      await writeFile(join(project, 'hanging.yml'), 'notify: [{ kind: ping, url-file: pipe }]\n');
      const first = run(['--notify', 'hanging.yml']);
      await until(hasBegun);
      await run(['--wait', '0']);
      first.kill('SIGKILL');
      await first;
    },
    told: message,
    reason: /"exitCode":75.*another run is active on this machine/,
  },
  'the ledger branch can’t be read': {
    lose: async () => {
      execFileSync('git', ['init', '--quiet'], { cwd: project });
      execFileSync('git', ['remote', 'add', 'origin', join(project, 'none.git')], { cwd: project });
      await run(['--ledger-branch', 'nights']);
    },
    told: message,
    reason: /"event":"failed".*none\.git/,
  },
  'the reports directory can’t be written': {
    lose: async () => {
      await writeFile(join(project, 'file'), '');
      await run(['--reports', 'file/reports']);
    },
    told: message,
    reason: /"event":"failed".*ENOTDIR/,
  },
  'the run is killed, or its machine dies': {
    lose: async () => {
      isSlow = true;
      const killed = run();
      await until(async () => ping() !== 'no ping' && (await hasBegun()));
      killed.kill('SIGKILL');
      await killed;
    },
    told: async () => `${ping()} ${await status()}`,
    reason: /^\/ping\/start .*started but recorded no result/s,
  },
  'the schedule is gone, or the machine is off': {
    lose: () => enterNights(2, () => ['shop']),
    told: async () => `${ping()} ${await status()}`,
    reason: /^no ping .*shop: overdue: no run since /s,
  },
  'one drill is no longer run, but the others are': {
    lose: () => enterNights(0, (index) => (index < 8 ? ['shop', 'wiki'] : ['shop'])),
    told: status,
    reason: /wiki: overdue: no run since /,
  },
  'messages are not delivered': {
    lose: () => run([], { HOOK: 'http://127.0.0.1:1/hook', PING: 'http://127.0.0.1:1/ping' }),
    told: async () => `${ping()} ${await status()}`,
    reason: /^no ping .*inconclusive in /s,
  },
};

test.each(Object.entries(WAYS))('%s', async (_, { lose, told, reason }) => {
  await lose();
  expect(await told()).toMatch(reason);
});

test('a night that recovers is told nobody', async () => {
  await enterNights(0, () => ['shop']);
  expect(await status()).toBe('nothing is wrong');
  expect(message()).toBe('no message');
});

test('the manual has each of them', async () => {
  const text = await readFile(join(ROOT, 'docs/reference/nightly-runs.md'), 'utf8');
  const [, section = ''] = /## Detect a run that did not start or finish\n([^]*?)\n## /.exec(text) ?? [];
  const rows = [...section.matchAll(/^\| ([^|]*?) +\|/gm)].map(([, cell]) => cell).slice(2);
  const items = [...section.matchAll(/^- (.*)$/gm)].map(([, item]) => item);
  expect([...items, ...rows].sort()).toEqual(Object.keys(WAYS).sort());
});
