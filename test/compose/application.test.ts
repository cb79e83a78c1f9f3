// Backups that load without an error, and that the application can't live with: a drill for each kind, without a line about it.
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { adviseOn } from '../../src/pipeline/report/view/advice.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { daysAgo, Shop } from '../own-backup/support/shop.ts';
import { MAIN } from '../support/program.ts';
import { app, files, NOTE, project } from './support/application.ts';
import { outcome, type Project, writeFiles, writeProject } from './support/projects.ts';
import { expectVerdict } from '../support/expected-finding.ts';
import { findingOf } from '../support/findings.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const byRunbook = (name: string, { files: own, backup }: Project): Project => ({
  files: {
    ...own,
    'restore.sh': `#!/bin/sh -e\ncd /opt/${name}\ndocker compose create\ndocker compose cp /srv/media/. files:/media\ndocker compose up -d\n`,
  },
  backup,
  drill: {
    restore: { '/srv/media': { files: '/media' } },
    runbook: { run: `../${name}/restore.sh`, place: { [`/opt/${name}`]: `../${name}` } },
    expect: [NOTE],
  },
});

const ZEROS = Object.fromEntries(
  [1, 2, 3].map((id) => [`media/2026/anna-hunter-${id}.jpg`, Buffer.alloc(20_000)]),
);

const ROWS = `
import sqlite3, sys, time
db = sqlite3.connect(sys.argv[1])
db.execute("PRAGMA journal_mode = wal")
db.execute("CREATE TABLE scan (id integer, path text, created_at integer)")
db.executemany("INSERT INTO scan VALUES (?, ?, ?)", [(n, f"scans/anna-hunter-{n}.txt", int(time.time()) - (41 - n) * 86400) for n in range(1, 41)])
db.commit()
db.close()`;

const IN_TYPESCRIPT = `
import { disasters, drill, recoveries, stack, storedBackup } from 'swarm-drill';

const site = await stack({ site: '../typescript/compose.yml' }, { dataOn: 'worker' });
const night = storedBackup({ directory: '../srv/typescript' });

export default drill('in TypeScript', {
  topology: site.topology,
  images: site.images,
  objectives: {},
  seed: ({ swarm }) => site.deploy(swarm),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
  async restore({ survivors }) {
    await recoveries.replaceLostNodes(survivors);
    return site.restoreInto(survivors, { volumes: { media: night.files('/media') } });
  },
  verify: () => [],
});
`;

const withTcp = ({ drill, ...rest }: Project): Project => ({
  ...rest,
  drill: { ...drill, expect: [NOTE, { tcp: ':3000' }] },
});
const asStack = (name: string, { drill, backup }: Project): Project => ({
  files: { 'compose.yml': { version: '3.8', services: { app, files }, volumes: { media: null } } },
  backup,
  drill: { ...drill, stack: { site: `../${name}/compose.yml` } },
});

const ONLY_WITH_DATA = { workedBefore: false, worksOnEmptyVolumes: true };
const FAILING_PAGE = { port: 3000, status: 500, error: 'Error: the plugin is not compatible' };

const PROJECTS = {
  loop: withTcp(project('ends')),
  ends: project('ends'),
  'ends-in-swarm': asStack('ends-in-swarm', project('ends')),
  hangs: project('hangs'),
  stale: project(''),
  unused: project(''),
  'no-refs': project('', { 'media/mods/.keep': '' }),
  runbook: byRunbook('runbook', project('fails', ZEROS)),
  typescript: asStack('typescript', project('fails', ZEROS)),
};

describe('a first night', () => {
  let reports: Readonly<Record<keyof typeof PROJECTS, Report>>;
  let naming = 'not looked for';

  beforeAll(async () => {
    const drills = {} as Record<keyof typeof PROJECTS, string>;
    for (const [name, one] of Object.entries(PROJECTS))
      drills[name as keyof typeof PROJECTS] = await writeProject(shop, name, one);
    await rm(drills.typescript);
    await writeFiles(shop, 'drills', { 'typescript.drill.ts': IN_TYPESCRIPT });
    drills.typescript = join(shop.path, 'drills/typescript.drill.ts');

    await execa('python3', ['-c', ROWS, join(shop.data, 'stale/media/app.db')]);
    for (let id = 1; id <= 19; id++)
      await shop.write(`srv/stale/media/scans/anna-hunter-${id}.txt`, 'a scan', daysAgo(41 - id));
    for (let day = 60; day < 90; day++)
      await shop.write(`srv/unused/media/scans/${day}.txt`, 'a scan', daysAgo(day));
    const repository = join(shop.data, 'no-refs/media/team/app.git');
    await mkdir(repository, { recursive: true });
    await execa('git', ['init', '--quiet', '--bare', repository]);
    await rm(join(repository, 'refs'), { recursive: true });

    reports = await runDrills(drills, async (directory) => {
      naming = (await execa('grep', ['-rli', 'anna-hunter-', directory], { reject: false })).stdout;
    });
  });

  test('finds no open port in a service that ends every four seconds, and gives its last line', () => {
    expect(outcome(reports.loop)).toMatch(
      /^not-recovered: .*the log of service "app" says "the database is of a newer version"/,
    );
  });

  test.each(['ends', 'ends-in-swarm'] as const)(
    'is inconclusive if nobody asks a service that ends only with its data: %s',
    (name) => {
      const { text, params } = expectVerdict(reports[name], 'inconclusive', {
        code: 'service-not-running',
        subject: 'app',
        params: {
          ...ONLY_WITH_DATA,
          error: 'the log of service "app" says "the database is of a newer version"',
        },
      });
      expect(params['mayLack']).toBeUndefined();
      expect(reports[name].reason).toBe(`required check "services run" is unproven: ${text}`);
    },
  );

  test('is inconclusive if a port opens only on empty volumes', () => {
    expectVerdict(reports.hangs, 'inconclusive', {
      code: 'port-not-listening',
      subject: 'app',
      params: { port: 3000, ...ONLY_WITH_DATA },
    });
  });

  test('is red if the newest rows of an SQLite file find no file', () => {
    expectVerdict(reports.stale, 'not-recovered', {
      code: 'newest-referenced-files-missing',
      params: { column: 'scan.path', missingFiles: 21, referencedFiles: 40 },
    });
  });

  test('is inconclusive if a folder has got no file for two months', () => {
    expectVerdict(reports.unused, 'inconclusive', {
      code: 'directory-gets-no-new-files',
      params: { directory: 'media/scans', activeDays: 28, periodDays: 28 },
    });
    expect(reports.unused.stored?.newestFiles).toMatchObject([{ of: 'media' }]);
  });

  test('is red for a repository without refs, and names an empty folder', () => {
    expectVerdict(reports['no-refs'], 'not-recovered', {
      code: 'git-repositories-damaged',
      subject: 'media',
      params: { damaged: 1, read: 1, filledWithNulls: 0, isSample: false },
    });
    expect(findingOf(reports['no-refs'], 'top-directories-empty')).toMatchObject({
      is: 'remark',
      subject: 'media',
      params: { directories: ['mods'], more: 0 },
    });
  });

  test.each(['runbook', 'typescript'] as const)('finds zeros and a failing page also with %s', (name) => {
    expectVerdict(reports[name], 'not-recovered', {
      code: 'files-damaged',
      subject: 'media',
      params: { kind: 'picture', damaged: 3, read: 3, filledWithNulls: 3, isSample: false },
    });
    const doubt = findingOf(reports[name], 'front-page-failing');
    expect(doubt).toMatchObject({
      is: 'doubt',
      subject: 'app',
      params: { ...FAILING_PAGE, ...ONLY_WITH_DATA },
    });
    expect(doubt.params['mayLack']).toBeUndefined();
  });

  test('writes the name of no file', () => {
    expect(naming).toBe('');
  });
});

test('a page that fails is inconclusive at first, can be accepted, and is red once it has worked', async () => {
  const drill = await writeProject(shop, 'nights', project('fails'));
  const program = (...words: string[]) =>
    execa(process.execPath, [MAIN, ...words], { cwd: shop.path, reject: false, all: true });
  const night = async (mode: string): Promise<Report> => {
    await shop.write('srv/nights/media/mode', mode);
    await program('run', drill, '--in-full', 'full.txt');
    return JSON.parse(await readFile(join(shop.path, 'reports/latest/nights/report.json'), 'utf8')) as Report;
  };
  const first = await night('fails');
  const doubt = expectVerdict(first, 'inconclusive', {
    code: 'front-page-failing',
    params: { ...FAILING_PAGE, ...ONLY_WITH_DATA },
  });
  expect(doubt.params['mayLack']).toBeUndefined();
  expect(first.reason.slice(-doubt.text.length)).toBe(doubt.text);
  expect((await program('accept', drill, 'app:3000', '--because', 'needs single sign-on')).all).toContain(
    'accepted: app:3000',
  );
  const accepted = await night('fails');
  expect(accepted.verdict).toBe('recovered');
  const remark = findingOf(accepted, 'front-page-failing');
  expect(remark.params).toMatchObject({ acceptedBecause: 'needs single sign-on' });
  expect(adviseOn(accepted)).toMatch(/^No check has failed, but a page fails: /);
  expect(adviseOn(accepted)).toContain(remark.text);
  expect((await night('works')).verdict).toBe('recovered');
  const worse = await night('page');
  expectVerdict(worse, 'not-recovered', {
    code: 'page-links-failing',
    subject: 'app',
    params: { port: 3000, statuses: [500], failingLinks: 1, testedLinks: 1, newlyFailingLinks: 1 },
  });
  expect(JSON.stringify(worse)).not.toContain('anna-hunter');
  expect(await readFile(join(shop.path, 'full.txt'), 'utf8')).toContain('app:3000/anna-hunter: status 500');
});
