// `run <dump>` with dumps of real servers: whole ones are green, and truncated ones red.
import { cp, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import { mariadbImage, postgresImage } from '../../src/lab/image/recipes.ts';
import { makeBackups } from '../stores/support/production.ts';
import { reasonsOf } from '../support/findings.ts';
import { openProject, outcome, truncated } from './support/project.ts';

const project = await openProject();

/** The drill of each dump, and the roles that it has to create. */
const WHOLE = {
  'plain.sql': ['plain-dump', ['shop']],
  directory: ['directory-dump', ['shop']],
  'directory.tar.gz': ['directory-dump-2', ['shop']],
  'cluster.sql': ['cluster-dump', []],
  'neon.dump': ['neon-dump', ['cloud_admin', 'neon_superuser', 'neondb_owner']],
  'rds.sql': ['rds-dump', ['Report "Réader"', 'rds_superuser', 'rdsadmin', 'shop']],
  'blog.sql': ['blog-dump', ['admin@%']],
  'notes.db': ['notes-dump', []],
} as const;
const TRUNCATED = ['plain.sql', 'packed.sql.gz', 'custom.dump', 'archive.tar', 'blog.sql', 'notes.db'];

const SQLITE = `import sqlite3, sys
db = sqlite3.connect(sys.argv[1])
db.execute('create table notes (text)')
db.executemany('insert into notes values (?)', [('note %d' % n * 20,) for n in range(900)])
db.commit()`;

let output: string;
beforeAll(async () => {
  for (const made of [
    makeBackups(postgresImage, 'postgres-formats'),
    makeBackups(mariadbImage, 'mariadb-views'),
  ])
    await cp(await made, project.path, { recursive: true });
  await execa('python3', ['-c', SQLITE, join(project.path, 'notes.db')]);
  for (const name of TRUNCATED) await project.write(`cut-${name}`, await truncated(join(project.path, name)));
  await project.write('empty.dump', '');
  // The other dumps are then newer, as when somebody tests last week's.
  const lastWeek = new Date(Date.now() - 7 * 86_400_000);
  await utimes(join(project.path, 'plain.sql'), lastWeek, lastWeek);
  const cut = TRUNCATED.map((name) => `cut-${name}`);
  ({ output } = await project.swarmDrill(
    'run',
    ...Object.keys(WHOLE),
    ...cut,
    'empty.dump',
    'supabase.dump',
  ));
});

test.for(Object.entries(WHOLE))('%s is recovered, without an application', async ([path, [drill, roles]]) => {
  const report = await project.report(drill).catch(() => expect.fail(output));
  expect(outcome(report)).toMatch(/^recovered: .*no application was tested/);
  const created = reasonsOf(report).find(({ code }) => code === 'dump-roles-created');
  expect(((created?.params['roles'] ?? []) as string[]).toSorted()).toEqual(roles);
  expect(JSON.stringify(report.checks)).not.toContain('another dump');
  expect(report.rerunCommand).toContain(` ${path} `);
});

test.for(TRUNCATED)('a truncated %s is not recovered', async (name) => {
  expect(outcome(await project.report(`cut-${name.split('.')[0]}-dump`))).toMatch(
    /^not-recovered: .*(?:ends too early|end of file|truncated|malformed|cannot be read)/,
  );
});

test('an empty dump is not recovered', async () => {
  expect(outcome(await project.report('empty-dump'))).toMatch(/^not-recovered: .*empty/);
});

test('extensions that a plain server lacks are named, with the image that has them', async () => {
  const { verdict, reason, failure } = await project.report('supabase-dump');
  expect([verdict, reason]).toEqual(['inconclusive', expect.stringContaining('pg_graphql, supabase_vault')]);
  expect(failure?.hint).toContain('supabase/postgres');
});

test('a dump without comments gets the usual image, and no substitute for that of --image', async () => {
  const { exitCode, output: said } = await project.swarmDrill('run', 'supabase-cli.sql');
  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/^recovered: .*a cut between statements cannot be seen/m);
  expect(said).toContain('the dump states no version, so the drill used postgres:17');
  expect(said).toContain('anon, authenticated, service_role');
  expect(await project.swarmDrill('run', 'supabase-cli.sql', '--image', 'postgres:17', '--offline')).toEqual({
    exitCode: 2,
    output: expect.stringContaining('never substituted'),
  });
});
