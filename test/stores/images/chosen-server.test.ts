// Good dumps that need another image than the official one as it comes, and a server that does not start. None of them is the dump's fault.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { openProject, outcome } from '../../dumps/support/project.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { OF_MAKERS, OLD_SERVERS, TIMESCALE, WITH_EXTENSIONS } from '../support/makers.ts';
import { makeBackups } from '../support/production.ts';
import { image, scriptOf } from '../support/servers.ts';

const project = await openProject();

/** A parallel build allocates all of `maintenance_work_mem` as shared memory. */
const LARGE_INDEX = `-- Dumped by pg_dump version 17.6
CREATE EXTENSION IF NOT EXISTS vector WITH SCHEMA public;
CREATE TABLE public.faces WITH (parallel_workers = 2) AS SELECT ARRAY[n, 1, 2]::vector(3) AS embedding FROM generate_series(1, 2000) AS n;
SET maintenance_work_mem = '256MB';
CREATE INDEX ON public.faces USING hnsw (embedding vector_l2_ops);
`;
/** The start of an archive of mongodump. */
const MONGO = Buffer.from('\x6d\xe2\x99\x81server_version\0\x06\0\0\x008.1.2\0', 'latin1');

const GOOD = [
  'cluster: { postgres: /cluster.sql }',
  'collations: { postgres: /collations.dump }',
  'bytes: { postgres: /bytes.sql }',
  'gis: { postgres: /gis.sql }',
  'series: { postgres: /series.dump }',
  'faces: { postgres: /index.sql }',
  'sessions: { redis: /dump.rdb }',
  'chat: { load: /chat.archive }',
];

const DRILLS = {
  good: [GOOD.join(', '), /^recovered: .*no application was tested/],
  older: [`db: { postgres: /older.sql, image: '${TIMESCALE}' }`, /^inconclusive: .*mismatch.* seen "2.14.2"/],
  crashing: ['db: { load: /mongo.archive }', /^inconclusive: .*unsupported kernel/],
} as const;

let output: string;
beforeAll(async () => {
  const dumps = join(project.path, 'dumps');
  await cp(await makeBackups(WITH_EXTENSIONS, 'unusual-postgres'), dumps, { recursive: true });
  await cp(await makeBackups(OLD_SERVERS, 'old'), dumps, { recursive: true });
  await project.write('dumps/index.sql', LARGE_INDEX);
  await project.write('dumps/mongo.archive', MONGO);
  const named = (name: string) => OF_MAKERS.find(({ names }) => names.includes(name)) ?? expect.fail(name);
  await writeImageArchive(
    [
      { ...named('postgres:17'), names: ['postgres:17', 'pgvector/pgvector:pg17'] },
      named('postgis/postgis:17-3.5'),
      named(TIMESCALE),
      { ...named('redis:6'), names: ['redis:6.2'] },
      image('mongo:4.2', 'mongo', scriptOf('entrypoints/mongo'), { base: OLD_SERVERS, cmd: ['mongod'] }),
      {
        names: ['mongo:8.0'],
        base: WITH_EXTENSIONS,
        entrypoint: ['sh', '-c', 'echo "error: unsupported kernel"; exit 1'],
      },
    ],
    join(project.path, 'images.tar'),
  );
  const common = "from: { directory: ../dumps }\nimages: ../images.tar\nunused: { '/*': other drills }\n";
  for (const [name, [targets]] of Object.entries(DRILLS))
    await project.write(`drills/${name}.drill.yml`, `${common}restore: { ${targets} }\n`);
  ({ output } = await project.swarmDrill('run'));
});

test.for(Object.entries(DRILLS))('%s', async ([drill, [, verdict]]) => {
  expect(outcome(await project.report(drill).catch(() => expect.fail(output)))).toMatch(verdict);
});

test('each dump gets an image with its extension, or of its old version', async () => {
  const { title } = await project.report('good');
  expect(title.replace('restore of a dump into ', '').split(', ').sort()).toEqual([
    'mongo:4.2',
    'pgvector/pgvector:pg17',
    'postgis/postgis:17-3.5',
    'postgres:17',
    'redis:6.2',
    TIMESCALE,
  ]);
});

test.for([
  ['good', 'so the drill generated them: de_DE.UTF-8, fr_CA.UTF-8, sv_SE'],
  ['older', 'timescale/timescaledb:2.14.2-pg17: pass it with --image'],
  ['crashing', 'Pass another image of the server with --image'],
] as const)('the report of %s says what a restore needs', async ([drill, advice]) => {
  expect(JSON.stringify(await project.report(drill))).toContain(advice);
});
