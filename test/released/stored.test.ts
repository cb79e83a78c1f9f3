// What users stored with released versions is read by today's: their runs, ledger, baseline, keys, evidence.yml and notify file. Each test
// also damages what it reads, to see that it can fail. drills.test.ts reads their drills.
import { globSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { readAccepted } from '../../src/pipeline/verify/trends/accepted.ts';
import { readPlan } from '../../src/records/evidence/format/plan.ts';
import type { Verification } from '../../src/records/evidence/verify/verify.ts';
import { HttpServer } from '../support/http-server.ts';
import { type ProgramResult, swarmDrill, swarmDrillWith } from '../support/program.ts';
import { openReleasedProject, released, type ReleasedProject } from '../support/released.ts';

/** `run` is a signed one in which `drill` recovered, and `then` is just after it: later, its drills are overdue. */
const RELEASES = [
  {
    commit: '5cb3cbe',
    drill: 'single-manager',
    run: '2026-12-20T11-23-52Z',
    then: '2026-12-20T12:00:00Z',
    runs: [{ directory: '2026-12-20T11-23-52Z', verdict: 'recovered' }],
  },
  {
    commit: '31c85e4',
    drill: 'shop',
    run: '2026-12-21T11-08-31Z',
    then: '2026-12-21T12:00:00Z',
    runs: [
      { directory: '2026-12-21T11-11-00Z', verdict: 'not-recovered' },
      { directory: '2026-12-21T11-08-31Z', verdict: 'recovered' },
    ],
  },
  {
    commit: '3849aa63',
    drill: 'shop',
    run: '2026-12-22T16-35-20Z',
    then: '2026-12-22T17:00:00Z',
    runs: [
      { directory: '2026-12-22T16-35-20Z', verdict: 'recovered' },
      { directory: '2026-12-22T16-34-25Z', verdict: 'not-recovered' },
      { directory: '2026-12-22T16-31-37Z', verdict: 'recovered' },
    ],
  },
  {
    commit: '3110a09c',
    drill: 'shop',
    run: '2026-12-23T09-47-43Z',
    then: '2026-12-23T12:00:00Z',
    runs: [
      { directory: '2026-12-23T09-47-43Z', verdict: 'recovered' },
      { directory: '2026-12-23T09-47-17Z', verdict: 'not-recovered' },
      { directory: '2026-12-23T09-43-58Z', verdict: 'not-recovered' },
      { directory: '2026-12-23T09-43-17Z', verdict: 'recovered' },
    ],
  },
  {
    commit: '1b8b5ce4',
    drill: 'photos',
    run: '2026-12-26T16-34-40Z',
    then: '2026-12-26T17:00:00Z',
    runs: [
      { directory: '2026-12-26T16-34-40Z', verdict: 'recovered' },
      { directory: '2026-12-26T16-33-43Z', verdict: 'recovered' },
    ],
  },
  {
    commit: 'ad511642',
    drill: 'shop',
    run: '2026-12-29T20-14-12Z',
    then: '2026-12-29T21:00:00Z',
    runs: [{ directory: '2026-12-29T20-14-12Z', verdict: 'recovered' }],
  },
  {
    commit: 'e35e4509',
    drill: 'shop',
    run: '2027-01-04T04-46-01Z',
    then: '2027-01-04T06:00:00Z',
    runs: [{ directory: '2027-01-04T04-46-01Z', verdict: 'recovered' }],
  },
  {
    commit: '5554c7c5',
    drill: 'shop',
    run: '2027-01-05T14-49-14Z',
    then: '2027-01-05T16:00:00Z',
    runs: [
      { directory: '2027-01-05T14-49-14Z', verdict: 'recovered' },
      // Of a dump alone.
      { directory: '2027-01-05T14-48-43Z', verdict: 'recovered' },
    ],
  },
  {
    commit: '1405a5f3',
    drill: 'shop',
    run: '2027-01-08T19-43-39Z',
    then: '2027-01-08T22:00:00Z',
    runs: [
      { directory: '2027-01-08T19-43-39Z', verdict: 'recovered' },
      { directory: '2027-01-08T19-42-57Z', verdict: 'not-recovered' },
    ],
  },
] as const;

/** The points of `verify` that pass as long as nobody changes what was stored. */
const UNCHANGED = [
  'signature of a pinned key',
  'digest of every file, and no other file',
  'journals rendered again give the same reports',
  'verdicts follow from the checks',
  'ledger: no gap, no fork, no hidden run',
];

let project: ReleasedProject;
afterEach(() => project[Symbol.asyncDispose]());

const verify = (target: string, at: string, ...options: string[]): Promise<ProgramResult> =>
  project.run(
    ...['verify', target, '--at', at],
    ...['--key', 'night.pub.pem', '--people', 'evidence.yml'],
    ...options,
  );

const json = ({ stdout }: ProgramResult): unknown => JSON.parse(stdout);

describe.for(RELEASES)('what $commit stored:', ({ commit, drill, run, then, runs }) => {
  // Each change verifies all that each release stored, and does everything else with the last one. `.ci/full` does everything with each.
  const isThorough = commit === RELEASES.at(-1)?.commit || process.env['SWARM_DRILL_RELEASES'] === 'all';
  beforeEach(async () => {
    project = await openReleasedProject(commit);
  });

  describe('verify', () => {
    /** Returns those of the points that don't pass. */
    const changed = async (target: string): Promise<string[]> => {
      const { stdout } = await verify(target, then, '--json');
      const { points } = JSON.parse(stdout) as Verification;
      return UNCHANGED.filter((title) => {
        const outcomes = points.filter((point) => point.title === title).map(({ outcome }) => outcome);
        return outcomes.length === 0 || outcomes.some((outcome) => outcome !== 'passed');
      });
    };

    test.for(['reports', `reports/${run}`])('finds %s unchanged', async (target) => {
      expect(await changed(target)).toEqual([]);
    });
    if (!isThorough) return;

    test('finds a changed journal, and a ledger without its first line', async () => {
      await project.damage(`reports/${run}/${drill}/journal.jsonl`, '"journal":', '"journal": ');
      expect(await changed(`reports/${run}`)).toContain('digest of every file, and no other file');
      const ledger = project.path('reports/ledger.jsonl');
      await writeFile(ledger, (await readFile(ledger, 'utf8')).replace(/^.*\n/, ''));
      expect(await changed('reports')).toContain('ledger: no gap, no fork, no hidden run');
    });

    test('finds all unchanged after today’s version added a run and a review', async () => {
      const evidence = ['--evidence', 'evidence.yml'];
      const review = await project.run(
        ...['attest', `reports/${run}`, '--as', 'reviewer', '--comment', 'again', ...evidence],
        ...['--signing-key', 'reviewer.pem'],
      );
      expect(review.exitCode, review.stderr).toBe(0);
      const merged = await project.run(
        ...['report', '--merge', `reports/${run}`, '--reports', 'reports', ...evidence],
        ...['--signing-key', 'night.pem'],
      );
      expect(merged.exitCode, merged.stderr).toBe(0);
      expect(await changed('reports')).toEqual([]);
      expect((await verify('reports', then)).stdout).toContain(`${runs.length + 1} runs`);
    });
  });

  if (!isThorough) return;

  test('report rebuilds a drill from its journal, with all that its report had', async () => {
    const rebuilt = project.path('rebuilt');
    await mkdir(rebuilt);
    const old = project.path(`reports/${run}/${drill}`);
    for (const file of ['journal.jsonl', 'logs'])
      await cp(join(old, file), join(rebuilt, file), { recursive: true });
    const { exitCode, stdout, stderr } = await project.run('report', rebuilt);
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toContain(`recovered: ${drill}: `);
    // 31c85e4 recorded all values of the drill file, also in the names of checks. They may be passwords.
    const hidden = commit === '31c85e4' ? ['text', 'name', 'checkedBy', 'what'] : [];
    const read = async (directory: string): Promise<object> =>
      JSON.parse(await readFile(join(directory, 'report.json'), 'utf8'), (key, value: unknown) =>
        hidden.includes(key) ? typeof value : value,
      ) as object;
    expect(await read(rebuilt)).toMatchObject(await read(old));
    expect(await readdir(rebuilt)).toContain('report.html');

    await project.damage('rebuilt/journal.jsonl', '"journal":', '"journal":9');
    expect((await project.run('report', rebuilt)).exitCode).toBe(64);
  });

  test('history lists the runs and the results of a drill, and writes their page', async () => {
    const history = (...args: string[]) => project.run('history', ...args);
    expect(json(await history('--json'))).toMatchObject(runs);
    const newest = async (): Promise<object | undefined> =>
      (json(await history(drill, '--json')) as { readonly results: readonly object[] }).results[0];
    expect(await newest()).toMatchObject({
      directory: run,
      verdict: 'recovered',
      rta: expect.any(Number) as number,
    });
    await rm(project.path('reports/index.html'));
    expect((await history('--page')).exitCode).toBe(0);
    expect(await readFile(project.path('reports/index.html'), 'utf8')).toContain(run);

    await project.damage('reports/ledger.jsonl', '"verdict":"recovered"', '"verdict":"inconclusive"');
    expect(await newest()).toMatchObject({ verdict: 'inconclusive' });
  });

  test('status reads the ledger and the rules of evidence.yml', async () => {
    const status = () => project.run('status', '--json');
    const { drills } = json(await status()) as { drills: { readonly drill: string }[] };
    expect(drills.find((one) => one.drill === drill)).toMatchObject({
      state: 'recovered',
      requiredSeconds: 26 * 3600,
    });
    await project.damage('evidence.yml', 'every: 26h', 'each: 26h');
    expect(await status()).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('evidence.yml, line '),
    });
  });

  test('status writes every metric that dashboards and alerts know', async () => {
    const series = async (file: string): Promise<string[]> =>
      (await readFile(project.path(file), 'utf8'))
        .split('\n')
        .filter((line) => line !== '' && !line.startsWith('#'))
        .map((line) => line.replace(/ \S+$/, ''));
    await project.run('status', '--metrics', 'now.prom');
    const before = await series('drills.prom');
    expect(before.length).toBeGreaterThan(15);
    expect(await series('now.prom')).toEqual(expect.arrayContaining(before));

    await project.damage('reports/ledger.jsonl', '"drill":"', '"drill":"another-');
    await project.run('status', '--metrics', 'now.prom');
    expect(await series('now.prom')).not.toEqual(expect.arrayContaining(before));
  });

  test('export writes each format of a released run, and the page of a period', async () => {
    const stored = `reports/${run}`;
    const exported = async (...args: string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await project.run('export', ...args);
      expect(exitCode, stderr).toBe(0);
      return stdout;
    };
    for (const format of ['oscal', 'cyclonedx', 'page'])
      expect(await exported(stored, '--format', format), format).toContain(drill);
    const period = ['--from', '2026-12-01', '--to', '2027-01-31'];
    expect(await exported('reports', '--format', 'page', ...period)).toContain(drill);

    await rm(project.path(`${stored}/evidence.sigstore.json`));
    expect((await project.run('export', stored, '--format', 'oscal')).exitCode).not.toBe(0);
  });
});

describe('what 5cb3cbe stored:', () => {
  beforeEach(async () => {
    project = await openReleasedProject('5cb3cbe');
  });

  test.for([
    ['reports', 'reports/2026-12-20T11-23-52Z'],
    ['reports/2026-12-20T11-23-52Z', 'reports/2026-12-20T11-23-52Z'],
    ['merged', 'merged/2026-12-20T11-23-37Z'],
  ] as const)('every point of verify passes on %s', async ([target, run]) => {
    const now = () => verify(target, '2026-12-20T12:00:00Z');
    expect(await now()).toMatchObject({ exitCode: 0 });
    await project.damage(`${run}/single-manager/journal.jsonl`, '"journal":3', '"journal":3 ');
    expect(await now()).toMatchObject({ exitCode: 1 });
  });

  test('--baseline compares with a released baseline', async () => {
    const compare = async () => {
      const args = ['--fail-on', 'regression', '--baseline', project.path('nights/baseline.json')];
      // Outside of the project, whose evidence.yml has rules for how often drills run.
      const { stdout } = await swarmDrill('status', '--reports', project.path('nights'), ...args);
      return stdout.includes('slower');
    };
    expect(await compare()).toBe(false);
    await project.damage('nights/baseline.json', '"p95": 49', '"p95": 39');
    expect(await compare()).toBe(true);
  });

  test('notify sends to a target of a released notify file, and of a released evidence.yml', async () => {
    await using server = await HttpServer.start();
    const send = (name: string, option: string, file: string) =>
      swarmDrillWith(
        { SHOP_HOOK: `${server.url}/shop`, SLACK_WEBHOOK: `${server.url}/slack` },
        ...['notify', 'test', name, option, project.path(file)],
      );
    expect((await send('channel', '--notify', 'notify.yml')).stdout).toContain('channel (slack): delivered');
    expect((await send('slack', '--evidence', 'evidence.yml')).stdout).toContain('slack: delivered');
    expect(server.received.map(({ path }) => path)).toEqual(['/shop', '/slack']);

    await project.damage('notify.yml', 'kind: slack', 'kind: slick');
    expect((await send('channel', '--notify', 'notify.yml')).exitCode).toBe(64);
  });
});

describe('what 3110a09c stored:', () => {
  const night = '2026-12-23T09-43-58Z';
  beforeEach(async () => {
    project = await openReleasedProject('3110a09c');
  });

  test.for([
    ['shop', /^table order_items \(db\): gone on 2026-12-22/],
    ['wiki', /^the dump ends too early/],
    ['crm', /^cannot send .* \(mailer\)$/],
    ['newsletter', /row 3 has 3 fields, not 4/],
    ['by-old-hand', /^line 4: `unzip .* ended with 2$/],
  ] as const)('history says why %s did not recover', async ([drill, reason]) => {
    const { results } = json(await project.run('history', drill, '--json')) as {
      readonly results: readonly { readonly directory: string; readonly reason: string }[];
    };
    expect(results.find(({ directory }) => directory === night)?.reason).toMatch(reason);
  });

  test('history knows the nights of a drill under its old name', async () => {
    const nights = async (): Promise<number> =>
      (json(await project.run('history', 'shop', '--json')) as { results: object[] }).results.length;
    expect(await nights()).toBe(4);
    await project.damage('reports/ledger.jsonl', '"shop":"store"', '"shop":"stores"');
    expect(await nights()).toBe(3);
  });

  test('verify does not miss a night that evidence.yml explained in `pauses`', async () => {
    const missed = async (at: string): Promise<string | undefined> =>
      /drill shop: .* missing/.exec((await verify('reports', at)).stdout)?.[0];
    expect(await missed('2026-12-26T23:00:00Z')).toBeUndefined();
    expect(await missed('2026-12-28T23:00:00Z')).toMatch(/due recover/);
  });

  test('verify knows who closed a finding, and why the drill was red', async () => {
    const { stdout } = await verify('reports', '2026-12-23T12:00:00Z');
    expect(stdout.match(/marked as fixed by Cleo Chen/g)).toHaveLength(2);
    expect(stdout).toContain('the job left out a table, owner Ben Bauer, OPS-17');
  });

  test('report rebuilds a rehearsed runbook from its journal, line by line', async () => {
    await cp(project.path('unsigned/latest/by-hand/journal.jsonl'), project.path('rebuilt/journal.jsonl'));
    const { exitCode, stderr } = await project.run('report', project.path('rebuilt'));
    expect(exitCode, stderr).toBe(0);
    const { runbooks } = JSON.parse(await readFile(project.path('rebuilt/report.json'), 'utf8')) as {
      runbooks: { readonly file: string; readonly lines: readonly { readonly times: number }[] }[];
    };
    expect(runbooks).toMatchObject([{ file: 'restore.sh', exitCode: 0 }]);
    // The first line is a comment.
    expect(runbooks[0]?.lines.map(({ times }) => times)).toEqual([0, ...Array<number>(10).fill(1)]);
  });
});

test('status says how much of a backup in parts the drills of 1b8b5ce4 have restored', async () => {
  project = await openReleasedProject('1b8b5ce4');
  expect((await project.run('status')).stdout).toContain(
    '"library" has 21.0 kB, and each run restores only a part of it. In the 30 days up to the last run, the runs together restored 52.3 % of the data',
  );
});

test.for(['ad511642', 'e35e4509', '5554c7c5', '1405a5f3'] as const)(
  'the restores of %s count as no runs, and their files survive the removal of old runs',
  async (commit) => {
    project = await openReleasedProject(commit);
    const list = () => readdir(project.path('reports/restores'), { recursive: true });
    const before = await list();
    expect(before.filter((file) => /report\.json$|^rollback-.*\.sh$/.test(file))).toHaveLength(2);
    const { runs = [] } = RELEASES.find((one) => one.commit === commit) ?? {};
    expect(json(await project.run('history', '--json'))).toHaveLength(runs.length);
    const { exitCode, stderr } = await project.run(
      'clean',
      '--old-runs',
      '--keep',
      '1d',
      '--signing-key',
      'night.pem',
    );
    expect(exitCode, stderr).toBe(0);
    expect(await list()).toEqual(before);
  },
);

test.for([
  ['an upgrade rehearsal', 'rehearsals/latest/shop'],
  ['a dump alone', '2027-01-05T14-48-43Z/shop-dump'],
  ['a power cut', 'latest/example.power-cut'],
] as const)('report rebuilds %s of 5554c7c5 from its journal', async ([, drill]) => {
  project = await openReleasedProject('5554c7c5');
  for (const file of ['journal.jsonl', 'logs'])
    await cp(project.path(`reports/${drill}/${file}`), project.path(`rebuilt/${file}`), { recursive: true });
  const { exitCode, stdout, stderr } = await project.run('report', project.path('rebuilt'));
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toMatch(/^recovered: /);
  const read = async (directory: string): Promise<object> =>
    JSON.parse(await readFile(project.path(`${directory}/report.json`), 'utf8')) as object;
  expect(await read('rebuilt')).toMatchObject(await read(`reports/${drill}`));
});

describe('what 1405a5f3 stored:', () => {
  beforeEach(async () => {
    project = await openReleasedProject('1405a5f3');
  });

  /** Returns the plan of a run that records it, and then finds no engine. */
  async function planTonight(key: string) {
    const run = ['run', 'shop', 'cloud', '--reports', `by-${key}`, '--engine', 'unix:///nowhere/docker.sock'];
    const { exitCode, stderr } = await project.run(...run, '--signing-key', `${key}.pem`);
    expect(exitCode, stderr).toBe(2);
    return (await readPlan(project.path(`by-${key}/latest`)))?.drills ?? [];
  }

  test.for([
    ['a backup job', 'latest/example', 'recovered'],
    ['accepted losses', 'latest/cloud', 'recovered'],
    ['lost directories', '2027-01-08T19-42-57Z/cloud', 'not-recovered'],
    ['a backup that lacks what production had', '2027-01-08T19-42-57Z/shop', 'not-recovered'],
  ] as const)('report rebuilds the drill of %s from its journal of version 4', async ([, drill, verdict]) => {
    await cp(project.path(`reports/${drill}/journal.jsonl`), project.path('rebuilt/journal.jsonl'));
    const read = (file: string): Promise<string> => readFile(project.path(file), 'utf8');
    expect(await read('rebuilt/journal.jsonl')).toContain('"journal":4');
    expect((await project.run('report', 'rebuilt')).stdout).toMatch(new RegExp(`^${verdict}: `));
    const { checks, actual } = JSON.parse(await read(`reports/${drill}/report.json`)) as Report;
    expect(JSON.parse(await read('rebuilt/report.json'))).toMatchObject({ verdict, checks, actual });
  });

  test('the signing key gives the drill files the same keyed digests, and the plan has all acceptances', async () => {
    const stored = (await readPlan(project.path('reports/latest')))?.drills.slice(0, 2) ?? [];
    const tonight = await planTonight('night');
    expect(tonight.map(({ sha256 }) => sha256)).toEqual(stored.map(({ sha256 }) => sha256));
    expect(
      tonight.map(({ accepted = [] }) => accepted.map(({ once, recurring }) => once ?? recurring)),
    ).toEqual([
      ['uploads/thumbnails', 'db/events_*'],
      [true, 'export-*'],
    ]);
    expect((await planTonight('reviewer'))[0]?.sha256).not.toBe(stored[0]?.sha256);
  });

  test('accept finds a lost directory by its name in the history, and keeps the earlier acceptances', async () => {
    const accept = (directory: string) =>
      project.run('accept', 'cloud', `data/${directory}`, '--because', 'again', '--reports', 'before-accept');
    expect(await accept('third.user@shop.example')).toMatchObject({ exitCode: 0 });
    expect(await accept('first.user@shop.example')).toMatchObject({ exitCode: 64 });
    expect(await readAccepted(project.path('drills/cloud.drill.yml'))).toMatchObject([
      { because: 'the account was closed', once: true, before: 10 },
      { because: 'exports expire', recurring: 'export-*' },
      { because: 'again', once: true, before: 10 },
    ]);
  });

  test('the report of the restore names the tar file with a container’s own files', async () => {
    const [report = ''] = globSync(project.path('reports/restores/*/report.json'));
    expect(await readFile(report, 'utf8')).toContain('/aside-20270108T190450Z/shop-web-1.tar');
    const { stdout } = await execa('tar', [
      '-xOf',
      released('1405a5f3/aside/shop-web-1.tar'),
      'opt/notes/todo.txt',
    ]);
    expect(stdout).toBe('order more paper');
  });
});
