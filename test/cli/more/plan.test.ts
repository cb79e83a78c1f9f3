// `export --format plan` on the example, from a ledger and its reports. test/restore/more/plan.test.ts types a plan on real machines.
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import markdownIt from 'markdown-it';
import { describe, expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { writeExample } from '../../../src/operations/init/example/write-example.ts';
import { buildReport } from '../../../src/pipeline/report/build.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { toDrillResults } from '../../../src/records/evidence/format/drill-results.ts';
import { daysAfter, directoryOf, ledgerText, night, writeBelow } from '../../support/history/ledger.ts';
import { needs } from '../../support/needs.ts';
import { MAIN, ROOT } from '../../support/program.ts';
import { jobSample } from '../../support/report/job.ts';
import { codeByHeading } from '../../support/report/plan.ts';
import { START, storedSample } from '../../support/report/stored.ts';

const PASSWORD = 'lily-of-the-store-7';
const EXAMPLE = join(ROOT, 'src/operations/init/example/templates/drills/example.drill.yml');
const HOUR = 3600;

const STORED = {
  stack: { shop: '../example/stack.yml' },
  from: { restic: '/mnt/restic', env: '../backup.env' },
  restore: {
    db: { postgres: '/shop.sql' },
    uploads: { files: '/uploads' },
    '/mnt/backups': { empty: 'storage' },
  },
  'leave-out': { backup: 'it writes to the storage' },
};

const command = {
  on: 'a manager',
  line: 'npx swarm-drill restore "$DRILL"',
  note: 'Restore.',
  variables: { DRILL: 'a drill' },
};

/** A recovery in 40 s. @param restored the targets that it reads from the backup */
function ofJob(name: string, restored: readonly string[], changes: Partial<Report> = {}): Report {
  const report = buildReport(jobSample());
  const [artifact] = report.artifacts as [Report['artifacts'][0]];
  const step = report.steps.find(({ phase }) => phase === 'restore') as Report['steps'][0];
  return {
    ...report,
    name,
    actual: { ...report.actual, rtaSeconds: 40, rpaSeconds: 14.9, lostWrites: restored.length > 0 ? 2 : 0 },
    artifacts: restored.map((target) => ({ ...artifact, name: `${target}: /file` })),
    steps: [{ ...step, harness: false, command, parts: [] }],
    ...changes,
  };
}

/** Restores `db` from second 12 to 17, and `uploads` from 12 to 20. @param gaps hours between the last two backups of a target */
function ofStored(startedAt: string, gaps: Record<string, number | undefined>): Report {
  const savedAt = daysAfter(startedAt, -2 / 24);
  const events = storedSample().flatMap((event): JournalEvent | JournalEvent[] => {
    if (event.event !== 'step' || event.name !== 'restore uploads') return event;
    const intervals = Object.entries(gaps).map(([target, hours]): JournalEvent => ({
      t: 12,
      event: 'backup-interval',
      target,
      savedAt,
      ...(hours !== undefined && { seconds: hours * HOUR }),
    }));
    const db: JournalEvent = { ...event, id: 900, name: 'load the dump of db', target: 'db' };
    return [
      ...intervals,
      { ...event, target: 'uploads' },
      db,
      { t: 17, event: 'step-end', id: 900, error: null },
    ];
  });
  return { ...buildReport(events), startedAt };
}

interface Setting {
  /** The reports of each run, by its start. */
  readonly runs: Readonly<Record<string, readonly Report[]>>;
  /** Lines for the job's drill file. */
  readonly lines?: string;
  readonly files?: Readonly<Record<string, string>>;
}

const WITH_STORED = {
  'drills/shop.drill.yml': stringify(STORED),
  'backup.env': `RESTIC_PASSWORD=${PASSWORD}\n`,
};

async function project({
  runs,
  lines = 'disaster: [total-loss, volume-removed, power-cut]',
  files = {},
}: Setting) {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-plan-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await writeExample(cwd);
  await rm(join(cwd, 'drills/example-typescript.drill.ts'));
  await appendFile(join(cwd, 'drills/example.drill.yml'), `${lines}\n`);
  for (const [path, text] of Object.entries(files)) await writeFile(join(cwd, path), text);
  const entries = Object.entries(runs).flatMap(([at, drills]) =>
    night(at, toDrillResults({ drills: [...drills], failures: [] })),
  );
  await writeBelow(cwd, 'reports/ledger.jsonl', ledgerText(entries));
  for (const [at, reports] of Object.entries(runs))
    for (const report of reports)
      await writeBelow(cwd, `reports/${directoryOf(at)}/${report.name}/report.json`, JSON.stringify(report));
  const run = (...words: string[]) =>
    execa(process.execPath, [MAIN, 'export', 'reports', '--format', 'plan', ...words], {
      cwd,
      reject: false,
    });
  const plan = async (at = daysAfter(START, 0.5)): Promise<string> => {
    expect(await run('--at', at, '--output', 'plan.md')).toMatchObject({ exitCode: 0, stderr: '' });
    return readFile(join(cwd, 'plan.md'), 'utf8');
  };
  return { cwd, run, plan };
}

/** Returns the recovery time, the data loss and the last proof. */
const row = (plan: string, title: string): string[] =>
  (plan.split('\n').find((line) => line.includes(`. ${title} | `)) ?? '').slice(0, -2).split(' | ').slice(2);

const section = (plan: string, title: string): string =>
  plan.split(/^## \d+\. /m).find((text) => text.startsWith(title)) ?? '';

const JOBS = [
  ofJob('example', ['db', 'uploads']),
  ofJob('example.volume-removed.db', ['db']),
  ofJob('example.power-cut', []),
];

test('without a drill of the stored backup, it says so first, and every time is one of fixtures', async () => {
  const plan = await (await project({ runs: { [START]: JOBS } })).plan();
  const [beforeTable] = plan.split('| Failure |');
  expect(beforeTable).toContain('`npx swarm-drill init example/stack.yml --from <address of the backup>`');
  expect(row(plan, 'All nodes are lost')).toEqual([
    '40.0 s (with fixtures)',
    'everything since the last backup',
    '2026-12-20',
  ]);
  expect(row(plan, 'Power cut')).toEqual(['40.0 s (with fixtures)', 'none', '2026-12-20']);
  expect(plan).not.toContain('14.9');
});

test('the estimate adds the time of the affected targets, and the loss is the longest gap of 30 days', async () => {
  const [old, recent] = [daysAfter(START, -31), daysAfter(START, -10)];
  const runs = {
    [old]: [ofStored(old, { db: 96, uploads: 96 })],
    [recent]: [ofStored(recent, { db: 6, uploads: 30 })],
    [START]: [...JOBS, ofStored(START, { db: 4, uploads: 24 })],
  };
  const plan = await (await project({ runs, files: WITH_STORED })).plan();
  expect(row(plan, 'All nodes are lost')).toEqual([
    'about 48 s (estimate: 40.0 s with fixtures + 8.0 s for the real data)',
    'up to 30 h',
    '2026-12-20',
  ]);
  expect(row(plan, 'The data of db is gone').slice(0, 2)).toEqual([
    'about 45 s (estimate: 40.0 s with fixtures + 5.0 s for the real data)',
    'up to 6 h',
  ]);
  expect(row(plan, 'Power cut').slice(0, 2)).toEqual(['40.0 s (with fixtures)', 'none']);
  expect(plan).toContain('DRILL=shop ');
  expect(plan).toContain('backup.env');
  expect(plan).not.toContain(PASSWORD);
});

describe('the estimate for 3 GB of uploads', () => {
  const stored = ofStored(START, { db: 4, uploads: 24 });
  const [artifact] = stored.artifacts as [Report['artifacts'][0]];
  const [check] = stored.checks as [Report['checks'][0]];
  const large = { ...stored, artifacts: [{ ...artifact, bytes: 3e9 }] };
  const WITH_WORKER = 'nodes: { managers: 1, workers: 1 }\ndisaster: [total-loss, volume-removed]';
  const SENT = 'about 70 s (estimate: 40.0 s with fixtures + 30.0 s to send 3.0 GB at 100 MB/s)';
  const RESTORED = 'about 48 s (estimate: 40.0 s with fixtures + 8.0 s for the real data)';

  const planOf = async (report: Report, lines: string, files = {}) =>
    (
      await project({ runs: { [START]: [...JOBS, report] }, lines, files: { ...WITH_STORED, ...files } })
    ).plan();
  const totalLoss = async (...setting: Parameters<typeof planOf>) =>
    row(await planOf(...setting), 'All nodes are lost')[0];

  test('has the time to send them to a worker, unless the failure spares them', async () => {
    const plan = await planOf(large, WITH_WORKER);
    expect(row(plan, 'All nodes are lost')[0]).toBe(SENT);
    expect(row(plan, 'The data of db is gone')[0]).toContain('5.0 s for the real data');
  });

  test('has no transfer on one node, or for data on the manager', async () => {
    expect(await totalLoss(large, '')).toBe(RESTORED);
    const stack = await readFile(join(EXAMPLE, '../../example/stack.yml'), 'utf8');
    const onManager = {
      'example/stack.yml': stack.replace('node.labels.data == true', 'node.role == manager'),
    };
    expect(await totalLoss(large, WITH_WORKER, onManager)).toBe(RESTORED);
  });

  test("has the project's bandwidth, or the time of the restore if that is longer", async () => {
    expect(await totalLoss(large, `${WITH_WORKER}\nplan: { bandwidth: 12.5 MB/s }`)).toContain(
      'to send 3.0 GB at 12.5 MB/s',
    );
    expect(await totalLoss(large, `${WITH_WORKER}\nplan: { bandwidth: 1GB/s }`)).toBe(RESTORED);
  });

  test('counts the files of a compressed archive unpacked', async () => {
    const data = { name: 'uploads', unit: 'files', restored: 9, bytes: 3e9 };
    expect(await totalLoss({ ...stored, checks: [{ ...check, data }] }, WITH_WORKER)).toBe(SENT);
  });
});

test('a single backup gives no gap, only a lower bound', async () => {
  const runs = { [START]: [...JOBS, ofStored(START, { db: undefined, uploads: undefined })] };
  const plan = await (await project({ runs, files: WITH_STORED })).plan();
  expect(row(plan, 'All nodes are lost')[1]).toBe('everything since the last backup: 2 h or more');
});

test('a failure that is red or overdue says so at its head, and those that are untested share one line', async () => {
  const red = ofJob('example.power-cut', [], { verdict: 'not-recovered', reason: 'two commits are lost' });
  const { plan } = await project({
    files: { 'evidence.yml': 'frequency: [{ drill: example, every: 26h }]\n' },
    runs: { [daysAfter(START, -1)]: JOBS, [START]: [JOBS[0] as Report, red] },
    lines:
      'disaster: [total-loss, volume-removed, power-cut, { name: noticed-late, skip: the NAS keeps snapshots }]',
  });
  const today = await plan();
  expect(section(today, 'All nodes are lost')).not.toContain('**');
  expect(section(today, 'Power cut')).toContain(
    '**Not recovered.** The last run of example.power-cut says: two commits are lost.',
  );
  expect(row(today, 'Power cut')[2]).toBe('2026-12-19 **Not recovered**');
  const untested = today.split('\n').filter((line) => line.includes('Untested'));
  expect(untested).toEqual([
    expect.stringContaining(
      'The data of uploads is gone; The stack was removed; Data is lost, and the last backups have failed; Damage is noticed late (the drill file skips it: the NAS keeps snapshots).',
    ),
  ]);
  expect(section(today, 'The stack was removed')).toBe('');
  expect(section(await plan(daysAfter(START, 60)), 'All nodes are lost')).toContain('**Overdue.**');
});

test('only the steps of a failure that restores end with resuming the backups', async () => {
  const plan = await (await project({ runs: { [START]: JOBS } })).plan();
  for (const title of ['All nodes are lost', 'The data of db is gone'])
    expect(section(plan, title).trim()).toMatch(
      /2\. .*resume the backups.*\s+docker .*--constraint-rm .* shop_backup$/,
    );
  expect(section(plan, 'Power cut')).not.toContain('resume');
});

test('resuming the backups also starts a service that only the restore of the stored backup holds', async () => {
  const leftOut = { ...STORED, 'leave-out': { ...STORED['leave-out'], web: 'it makes backups, too' } };
  const files = { ...WITH_STORED, 'drills/shop.drill.yml': stringify(leftOut) };
  const plan = await (await project({ runs: { [START]: JOBS }, files })).plan();
  expect(section(plan, 'All nodes are lost')).toMatch(/--constraint-rm .* shop_web\n/);
});

test("a released report's `eval` stays only if production has variables", async () => {
  const line =
    '(values=$([ -z "$DRILL" ] || npx swarm-drill restore "$DRILL" --print-env) && eval "$values" && cd example && docker stack deploy)';
  const [step] = JOBS[0]?.steps as [Report['steps'][0]];
  const runs = {
    [START]: [ofJob('example', ['db'], { steps: [{ ...step, command: { ...command, line } }] })],
  };
  const without = await (await project({ runs, files: WITH_STORED })).plan();
  expect(without).toContain(' (cd example && docker stack deploy)\n');
  expect(without).not.toContain('eval');
  const files = {
    ...WITH_STORED,
    'drills/shop.drill.yml': stringify({ ...STORED, env: { TOKEN: PASSWORD } }),
  };
  const plan = await (await project({ runs, files })).plan();
  expect(plan).toMatch(/\(values=\$\(npx .* --print-env\) &&\n +eval "\$values" &&\n +cd example/);
  expect(plan).not.toContain(PASSWORD);
});

test('says so if the drill had to restart Docker inside of a step', async () => {
  const [step] = JOBS[0]?.steps as [Report['steps'][0]];
  const restart = { ...step, command: { on: 'manager-1', line: 'systemctl restart docker' } };
  const runs = { [START]: [ofJob('example', [], { steps: [{ ...step, parts: [restart] }] })] };
  const plan = await (await project({ runs })).plan();
  expect(plan).toContain('1. Restore. In the drill, this step needed `systemctl restart docker`.');
});

describe('the set-up of a machine', needs('git'), () => {
  const git = async (cwd: string, ...words: string[]): Promise<string> =>
    (await execa('git', ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.org', ...words], { cwd }))
      .stdout;

  async function committed(files: Setting['files'] = {}) {
    const manifest = {
      'package.json': '{ "devDependencies": { "swarm-drill": "*" } }',
      'package-lock.json': '{}',
    };
    const made = await project({
      runs: { [START]: JOBS },
      files: { ...WITH_STORED, ...manifest, '.gitignore': 'backup.env\nreports\n', ...files },
    });
    await git(made.cwd, 'init');
    await git(made.cwd, 'add', '.');
    await git(made.cwd, 'commit', '--message', 'Add the shop');
    return { ...made, commit: await git(made.cwd, 'rev-parse', 'HEAD') };
  }

  test('clones the commit into a directory of the same name, and says where the backup belongs', async () => {
    const from = { ...STORED.from, restic: '../../restic' };
    const { cwd, plan, commit } = await committed({
      'drills/shop.drill.yml': stringify({ ...STORED, from }),
    });
    const machine = await mkdtemp(join(tmpdir(), 'swarm-drill-machine-'));
    onTestFinished(() => rm(machine, { recursive: true }));
    await git(machine, 'init', '--bare', 'remote.git');
    await git(cwd, 'remote', 'add', 'origin', join(machine, 'remote.git'));
    await git(cwd, 'push', 'origin', 'HEAD:refs/heads/production');
    const text = await plan();
    const [packages, clone, install] = codeByHeading(text).get('Set up the machine') ?? [];
    expect(packages).toContain('apt-get install -y git restic');
    const { stdout } = await execa('sh', ['-ec', `${clone}pwd; git rev-parse HEAD`], { cwd: machine });
    expect(stdout.split('\n')).toEqual([expect.stringContaining(`/${basename(cwd)}`), commit]);
    expect(install).toBe('npm ci --allow-git=root\n');
    expect(text).toContain("it is at `../restic`, relative to the project's directory");
    expect(text).not.toMatch(/not pushed|uncommitted/);
    expect(text).not.toContain(cwd);
  });

  test('has no credentials of an address, and says what a clone would lack', async () => {
    const from = { restic: `rest:https://ann:${PASSWORD}@backup.example.org/shop` };
    const { cwd, plan } = await committed();
    await writeFile(join(cwd, 'drills/shop.drill.yml'), stringify({ ...STORED, from }));
    await git(cwd, 'remote', 'add', 'origin', `https://${PASSWORD}:${PASSWORD}@git.example.org/shop.git`);
    const text = await plan();
    expect(text).toContain('git clone -- https://git.example.org/shop.git ');
    expect(text).toMatch(/not pushed.*uncommitted changes/);
    expect(text).toContain('Set `READ_FROM` to the address in drills/shop.drill.yml');
    expect(text).not.toContain(PASSWORD);
  });
});

test('a failure that two files drill has one section, which is red if either is', async () => {
  const twin = { 'drills/twin.drill.yml': await readFile(EXAMPLE, 'utf8') };
  const red = ofJob('twin', [], { verdict: 'not-recovered', reason: 'a table is missing' });
  const green = await (await project({ runs: { [START]: JOBS }, files: twin })).plan();
  expect(green.match(/^## .*All nodes are lost/gm)).toHaveLength(1);
  expect(row(green, 'All nodes are lost')[2]).toBe('2026-12-20');
  const both = await (await project({ runs: { [START]: [...JOBS, red] }, files: twin })).plan();
  expect(section(both, 'All nodes are lost')).toContain('**Not recovered.**');
});

test('the text of the drill file stays text, and the page needs no network', async () => {
  const text = '<img src=x> | *Ann* [a](b) & co';
  const { plan, run } = await project({
    runs: { [START]: JOBS },
    lines: stringify({
      plan: { contacts: text, keys: ['in the safe'] },
      disaster: [{ name: 'total-loss', symptom: text }, 'power-cut'],
    }),
  });
  const escaped = '&lt;img src=x&gt; | *Ann* [a](b) &amp; co';
  const rendered = markdownIt({ html: true }).render(await plan());
  expect(rendered).toContain(`<td>${escaped}</td>`);
  expect(rendered).toContain(`<strong>Contacts:</strong> ${escaped}`);
  expect(rendered).toContain('<strong>Keys are kept:</strong> in the safe');
  const { stdout: page } = await run();
  expect(page).toContain('&lt;img');
  expect(page).toContain('<b>Untested:</b> The data of db is gone; ');
  expect(page).toContain('Switch the machines on, and wait.');
  expect(page).not.toMatch(/<img|<link(?![^>]*data:)|<script[^>]* src=|@import/);
});

test('refuses an unknown project, and a directory without runs', async () => {
  const { run } = await project({ runs: {} });
  expect(await run()).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('found no runs') });
  expect(await run('--project', 'blog')).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('one of these: shop'),
  });
});
