// `init --from` on a directory with dumps of several servers, and one drill of all with the images that the dumps ask for.
import { appendFile, cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { toDrillFile } from '../../src/drill/file-name.ts';
import { loadDrills } from '../../src/runner/select/drill-files.ts';
import { dumpOfTable } from '../own-backup/support/dump.ts';
import { makeBackups } from '../stores/support/production.ts';
import { backupsOfStores } from '../stores/support/project.ts';
import { IMAGES, SERVERS } from '../stores/support/servers.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { openProject, outcome, truncated } from './support/project.ts';

const project = await openProject();

const OF_POSTGRES = ['plain.sql', 'custom.dump', 'archive.tar'];
const OF_OTHERS = [
  'whole/mongo.archive.gz',
  'forms/mongo-folder',
  'whole/redis.rdb',
  'forms/appendonlydir',
  'whole/mysql.sql.gz',
];
/** The image that each drill has to choose. */
const WHOLE = {
  'plain-dump': /^postgres:18$/,
  'custom-dump': /^postgres:18$/,
  'archive-dump': /^postgres:18$/,
  'shelf-dump': /^postgres:18$/,
  'mongo-dump': /^mongo:8\.\d+$/,
  'mongo-folder-dump': /^mongo:8\.\d+$/,
  'atlas-dump': /^mongo:8\.0$/,
  'redis-dump': /^redis:8\.\d+$/,
  'appendonlydir-dump': /^redis:8\.\d+$/,
  'mysql-dump': /^mysql:9\.\d+$/,
};

/** stores/each-store.test.ts loads the same forms into the same servers. */
const NOT_LOADED = ['plain-dump', 'mongo-dump'];
const LOADED = Object.keys(WHOLE).filter((drill) => !NOT_LOADED.includes(drill));

const fileOf = (drill: string): string => join(project.path, `drills/${drill}.drill.yml`);

/** With the tag of every minor version: conda-forge has the newest one. */
const withMinors = (image: (typeof IMAGES)['mongo']) => ({
  ...image,
  names: Array.from({ length: 20 }, (_, minor) => `${image.names[0]}.${minor}`),
});

let written: string[];
let output: string;
beforeAll(async () => {
  const dumps = join(project.path, 'dumps');
  const [stores, postgres] = [await backupsOfStores(), await makeBackups(SERVERS, 'postgres-formats')];
  for (const name of OF_POSTGRES) await cp(join(postgres, name), join(dumps, name), { recursive: true });
  for (const path of OF_OTHERS)
    await cp(join(stores, path), join(dumps, path.replace(/.*\//, '')), { recursive: true });
  await project.write('dumps/cut-redis.rdb', await truncated(join(dumps, 'redis.rdb')));
  const archive = gunzipSync(await readFile(join(dumps, 'mongo.archive.gz'))).toString('latin1');
  const ofAtlas = archive.replace(/(?<=server_version\0.{4}8\.)\d/s, '1');
  await project.write('dumps/atlas.archive', Buffer.from(ofAtlas, 'latin1'));
  for (const [table, other] of Object.entries({ boxes: 'rooms', rooms: 'boxes' }))
    await project.write(`dumps/shelf/${table}.sql`, dumpOfTable(table, other).replaceAll('17.5', '18.0'));
  await project.write('dumps/README.txt', 'These are the dumps.');
  await writeImageArchive(
    [IMAGES.postgres, ...[IMAGES.mongo, IMAGES.redis, IMAGES.mysql].map(withMinors)],
    join(project.path, 'images.tar'),
  );
  const init = await project.swarmDrill('init', '--from', 'dumps');
  written = await readdir(join(project.path, 'drills'));
  for (const name of written) await appendFile(join(project.path, 'drills', name), 'images: ../images.tar\n');
  const read = async (drill: string) =>
    parse(await readFile(fileOf(drill), 'utf8')) as { restore: { db: object } };
  const restore: Record<string, object> = {};
  for (const drill of LOADED) restore[drill] = (await read(drill)).restore.db;
  await project.write('drills/together.drill.yml', stringify({ ...(await read('custom-dump')), restore }));
  output = `${init.output}\n${(await project.swarmDrill('run', 'together', 'cut-redis-dump')).output}`;
});

test('init writes a drill for each dump, and for nothing else', () => {
  const names = [...Object.keys(WHOLE), 'cut-redis-dump'];
  expect(written).toEqual(names.map((one) => `${one}.drill.yml`).sort());
});

test.for(Object.entries(WHOLE))('%s gets the server that wrote it', async ([name, image]) => {
  const [drill] = await loadDrills(toDrillFile(fileOf(name)));
  expect(drill?.title.replace('restore of a dump into ', '')).toMatch(image);
});

test('the restore targets that init has written are recovered', async () => {
  const report = await project.report('together').catch(() => expect.fail(output));
  expect(outcome(report)).toMatch(/^recovered: .*no application was tested/);
  const filled = report.checks.filter(({ kind }) => kind === 'dump-loaded' || kind === 'store-has-data');
  expect(filled.map(({ subject, result }) => `${subject}: ${result}`).sort()).toEqual(
    LOADED.map((name) => `${name}: pass`).sort(),
  );
});

test('the report says that a version of MongoDB has no image', async () => {
  expect(JSON.stringify(await project.report('together'))).toContain(
    'the image mongo:8.1 was never published, so the drill used mongo:8.0',
  );
});

test('a truncated file on which the server does not start is not recovered', async () => {
  expect(outcome(await project.report('cut-redis-dump'))).toMatch(
    /^not-recovered: .*cannot load the data file/,
  );
});

test('restore refuses the drill', async () => {
  expect(await project.swarmDrill('restore', 'plain-dump', '--dry-run')).toEqual({
    exitCode: 64,
    output: expect.stringContaining('tests a dump alone'),
  });
});
