// A first night of backups that load without an error, and that the application can't live with. No line of the drills is about that.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { objectionsOf, runDrills } from '../own-backup/support/drills.ts';
import { daysAgo, Shop } from '../own-backup/support/shop.ts';
import { type ExpectedFinding, expectFinding, expectVerdict } from '../support/expected-finding.ts';
import { findingOf, reasonsOf } from '../support/findings.ts';
import {
  appWith,
  FAILING_PAGE,
  files,
  NOTE,
  ONLY_WITH_DATA,
  project,
  withVolumes,
} from './support/application.ts';
import { outcome, type Project, writeProject } from './support/projects.ts';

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

const withTcp = ({ drill, ...rest }: Project): Project => ({
  ...rest,
  drill: { ...drill, expect: [NOTE, { tcp: ':3000' }] },
});

/** Each fault has a service or a volume of its own. */
const DAMAGED = withVolumes(
  {
    ends: appWith('ends'),
    hangs: appWith('hangs'),
    files: { ...files, volumes: ['media:/media', 'stale:/stale', 'unused:/unused', 'git:/git'] },
  },
  {
    'ends/mode': 'ends',
    'hangs/mode': 'hangs',
    'stale/note.txt': 'a note',
    'unused/note.txt': 'a note',
    'git/mods/.keep': '',
  },
);

let reports: Readonly<Record<'damaged' | 'runbook' | 'loop', Report>>;
let naming = 'not looked for';

beforeAll(async () => {
  const drills = {
    damaged: await writeProject(shop, 'damaged', { ...DAMAGED, drill: { ...DAMAGED.drill, rto: '3m' } }),
    runbook: await writeProject(shop, 'runbook', byRunbook('runbook', project('fails', ZEROS))),
    loop: await writeProject(shop, 'loop', withTcp(project('ends'))),
  };
  await execa('python3', ['-c', ROWS, join(shop.data, 'damaged/stale/app.db')]);
  for (let id = 1; id <= 19; id++)
    await shop.write(`srv/damaged/stale/scans/anna-hunter-${id}.txt`, 'a scan', daysAgo(41 - id));
  for (let day = 60; day < 90; day++)
    await shop.write(`srv/damaged/unused/letters/${day}.txt`, 'a letter', daysAgo(day));
  const repository = join(shop.data, 'damaged/git/team/app.git');
  await mkdir(repository, { recursive: true });
  await execa('git', ['init', '--quiet', '--bare', repository]);
  await rm(join(repository, 'refs'), { recursive: true });

  reports = await runDrills(drills, async (directory) => {
    naming = (await execa('grep', ['-rli', 'anna-hunter-', directory], { reject: false })).stdout;
  });
});

test.for<[string, ExpectedFinding]>([
  [
    'doubts a service that nobody asks, and that ends only with its data',
    {
      is: 'doubt',
      code: 'service-not-running',
      subject: 'ends',
      params: {
        ...ONLY_WITH_DATA,
        error: 'the log of service "ends" says "the database is of a newer version"',
      },
    },
  ],
  [
    'doubts a port that opens only on empty volumes',
    { is: 'doubt', code: 'port-not-listening', subject: 'hangs', params: { port: 3000, ...ONLY_WITH_DATA } },
  ],
  [
    'doubts a folder that has got no file for two months',
    {
      is: 'doubt',
      code: 'directory-gets-no-new-files',
      params: { directory: 'unused/letters', activeDays: 28, periodDays: 28 },
    },
  ],
  [
    'is red if the newest rows of an SQLite file find no file',
    {
      is: 'fault',
      code: 'newest-referenced-files-missing',
      params: { column: 'scan.path', missingFiles: 21, referencedFiles: 40 },
    },
  ],
  [
    'is red for a repository without refs',
    {
      is: 'fault',
      code: 'git-repositories-damaged',
      subject: 'git',
      params: { damaged: 1, read: 1, filledWithNulls: 0, isSample: false },
    },
  ],
])('%s', ([, finding]) => {
  expect(reports.damaged.verdict).toBe('not-recovered');
  expectFinding(objectionsOf(reports.damaged), finding, reports.damaged.reason);
});

test('finds no open port in a service that ends every four seconds, and gives its last line', () => {
  expect(outcome(reports.loop)).toMatch(
    /^not-recovered: .*the log of service "app" says "the database is of a newer version"/,
  );
});

test('names an empty folder, and records the newest file of a volume', () => {
  expect(findingOf(reports.damaged, 'top-directories-empty')).toMatchObject({
    is: 'remark',
    subject: 'git',
    params: { directories: ['mods'], more: 0 },
  });
  expect(reports.damaged.stored?.newestFiles).toContainEqual(expect.objectContaining({ of: 'unused' }));
});

test('finds zeros and a failing page also after a runbook', () => {
  expectVerdict(reports.runbook, 'not-recovered', {
    code: 'files-damaged',
    subject: 'media',
    params: { kind: 'picture', damaged: 3, read: 3, filledWithNulls: 3, isSample: false },
  });
  expect(findingOf(reports.runbook, 'front-page-failing')).toMatchObject({
    is: 'doubt',
    subject: 'app',
    params: { ...FAILING_PAGE, ...ONLY_WITH_DATA },
  });
});

test('excuses nothing with data that the drill may lack', () => {
  const findings = Object.values(reports).flatMap((report) => reasonsOf(report));
  expect(findings.flatMap(({ params }) => params['mayLack'] ?? [])).toEqual([]);
});

test('writes the name of no file', () => {
  expect(naming).toBe('');
});
