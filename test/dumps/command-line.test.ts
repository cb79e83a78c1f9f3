// `run <dump>`, and one drill with dumps of many formats and origins. programs/dumps/blame.test.ts has the other truncated dumps.
import { cp, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { mariadbImage, postgresImage } from '../../src/lab/image/recipes.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { dumpOfTable } from '../own-backup/support/dump.ts';
import { daysAgo } from '../own-backup/support/shop.ts';
import { makeBackups } from '../stores/support/production.ts';
import { codesOf, reasonsOf } from '../support/findings.ts';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

const SQLITE = `import sqlite3, sys
db = sqlite3.connect(sys.argv[1])
db.execute('create table notes (text)')
db.executemany('insert into notes values (?)', [('note %d' % n * 20,) for n in range(900)])
db.commit()`;

const IN_TRANSACTION =
  'PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCREATE TABLE t(id);\nINSERT INTO t VALUES(1);\n';
const NOW = new Date().toISOString().replace('T', ' ').replace('Z', '+00');

const FILES = {
  // These two need more than a server's defaults.
  'large.sql': `-- Server version: 11.8.2-MariaDB\nCREATE TABLE \`t\` (v longtext, d date);\nINSERT INTO \`t\` VALUES ('${'x'.repeat(20e6)}', NULL);\n`,
  'function.sql':
    "-- Server version: 8.4.5\nCREATE TABLE `t` (d date);\nINSERT INTO `t` VALUES ('0000-00-00');\nCREATE FUNCTION f() RETURNS int RETURN 1;\n",
  'adminer.sql': `-- Adminer 4.8.1 PostgreSQL 17.2 dump\n\nCREATE TABLE "public"."tools" ("id" integer);\nINSERT INTO "tools" VALUES (1);\n\n-- ${NOW}\n`,
  'navicat.sql':
    '/*\nNavicat PGSQL Data Transfer\nTarget Server Type    : PGSQL\n*/\n\n-- Table structure\nDROP TABLE "public"."t";\nCREATE TABLE "public"."t" (id int4);\nINSERT INTO "public"."t" VALUES (1);\n',
  'trigger.sql':
    'PRAGMA foreign_keys=OFF;\nCREATE TABLE t(id);\nINSERT INTO t VALUES(1);\nCREATE TRIGGER g AFTER INSERT ON t\nBEGIN SELECT 1; END;\n',
  'a*.sql': IN_TRANSACTION,
  'ab.sql': `${IN_TRANSACTION}COMMIT;\n`,
  'empty.dump': '',
  'shelf/boxes.sql.gz': gzipSync(dumpOfTable('boxes', 'rooms')),
  'shelf/rooms.sql': dumpOfTable('rooms', 'boxes'),
};

/** The restore targets of one drill, each with the roles that it has to create. */
const TARGETS = {
  directory: [{ postgres: '/directory' }, ['shop']],
  packed: [{ postgres: '/directory.tar.gz' }, ['shop']],
  tables: [{ postgres: '/shelf.tar.gz' }, ['shop']],
  cluster: [{ postgres: '/cluster.sql' }, []],
  neon: [{ postgres: '/neon.dump' }, ['cloud_admin', 'neon_superuser', 'neondb_owner']],
  rds: [{ postgres: '/rds.sql' }, ['Report "Réader"', 'rds_superuser', 'rdsadmin', 'shop']],
  adminer: [{ postgres: '/adminer.sql' }, []],
  navicat: [{ postgres: '/navicat.sql' }, []],
  blog: [{ mariadb: '/blog.sql' }, ['admin@%']],
  large: [{ mariadb: '/large.sql' }, []],
  routine: [{ mysql: '/function.sql' }, []],
  notes: [{ sqlite: '/notes.db' }, []],
  triggers: [{ sqlite: '/trigger.sql' }, []],
} as const;

let output: string;
beforeAll(async () => {
  await cp(await makeBackups(postgresImage, 'postgres-formats'), project.path, { recursive: true });
  await cp(await makeBackups(mariadbImage, 'mariadb-views'), project.path, { recursive: true });
  for (const [name, content] of Object.entries(FILES)) await project.write(name, content);
  await execa('python3', ['-c', SQLITE, join(project.path, 'notes.db')]);
  await execa('tar', ['-czf', 'shelf.tar.gz', 'shelf'], { cwd: project.path });
  const restore = Object.fromEntries(Object.entries(TARGETS).map(([name, [target]]) => [name, target]));
  await project.write(
    'drills/mein büro.drill.yml',
    stringify({ from: { directory: '..' }, restore, unused: { '/*': 'other drills' } }),
  );
  ({ output } = await project.swarmDrill('run', 'mein büro', 'a*.sql', 'empty.dump'));
});

describe('a drill of several dumps', () => {
  let report: Report;
  beforeAll(async () => {
    report = await project.report('mein büro').catch(() => expect.fail(output));
  });
  const about = (target: string) => ({ checks: report.checks.filter(({ subject }) => subject === target) });

  test('is recovered, without an application', () => {
    expect(outcome(report)).toMatch(/^recovered: .*no application was tested/);
  });

  test.for(Object.entries(TARGETS))('loads %s, and names the roles that it creates', ([name, [, roles]]) => {
    expect(about(name).checks.find(({ kind }) => kind === 'dump-loaded')?.result).toBe('pass');
    const created = reasonsOf(about(name)).find(({ code }) => code === 'dump-roles-created');
    expect(((created?.params['roles'] ?? []) as string[]).toSorted()).toEqual(roles);
  });

  test('loads one dump for each table as one database', () => {
    expect(JSON.stringify(about('tables'))).toContain('2 tables');
  });

  test.for([
    ['large', true],
    ['triggers', true],
    ['adminer', false],
    ['tables', false],
  ] as const)('says whether %s may be cut between statements: %s', ([name, mayBeCut]) => {
    expect(codesOf(about(name)).includes('dump-has-no-end')).toBe(mayBeCut);
  });
});

test('a truncated dump is not recovered, and its name is no pattern for the whole one beside it', async () => {
  expect(outcome(await project.report('a-dump'))).toMatch(/^not-recovered: .*ends too early/);
});

test('an empty dump is not recovered', async () => {
  expect(outcome(await project.report('empty-dump'))).toMatch(/^not-recovered: .*empty/);
});

test("last week's dump without comments is recovered with the usual image, and is not expected again", async () => {
  await utimes(join(project.path, 'supabase-cli.sql'), daysAgo(7), daysAgo(7));
  const { exitCode, output: said } = await project.swarmDrill('run', 'supabase-cli.sql');
  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/^recovered: .*a cut between statements cannot be seen/m);
  expect(said).toContain('the dump states no version, so the drill used postgres:17');
  expect(said).toContain('anon, authenticated, service_role');
  const report = await project.report('supabase-cli-dump');
  expect(JSON.stringify(report.checks)).not.toContain('another dump');
  expect(report.rerunCommand).toContain(' supabase-cli.sql ');
  expect(report.tags).toEqual([]);
});

test('the image of --image gets no substitute', async () => {
  expect(await project.swarmDrill('run', 'supabase-cli.sql', '--image', 'postgres:17', '--offline')).toEqual({
    exitCode: 2,
    output: expect.stringContaining('never substituted'),
  });
});
