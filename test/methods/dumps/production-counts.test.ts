// The lines that `init` prints for a backup job, as that job runs them: they write down what the drill then compares with.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DatabaseKind } from '../../../src/databases/all.ts';
import { MariadbServerLab } from '../../support/mariadb-server.ts';
import { PostgresServer } from '../../support/postgres-server.ts';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { parseCounts } from '../../../src/pipeline/verify/trends/counts-file.ts';
import type { ServiceFacts, StackFacts } from '../../../src/project/compose/facts.ts';
import { countLines } from '../../../src/operations/init/count-lines.ts';
import type { Swarm } from '../../../src/lab/swarm/swarm.ts';
import { textsOf } from '../../../src/project/compose/raw.ts';

const undo = new AsyncDisposableStack();
afterAll(() => undo.disposeAsync());

const linesFor = (
  name: string,
  database: DatabaseKind,
  volumes: readonly string[] = [],
  environment = {},
): string[] => {
  const stack = {
    name,
    files: [],
    services: [{ name: 'db', fullName: `${name}_db`, database, environment } as ServiceFacts],
    volumes: [],
  };
  return countLines(stack as Partial<StackFacts> as StackFacts, {
    db: {},
    ...Object.fromEntries(volumes.map((one) => [one, { files: '/' }])),
  });
};
const file = '/run/shop.dump.counts';

async function count(swarm: Swarm, name: string, database: DatabaseKind) {
  const node = await swarm.manager();
  const { Spec } = await node.engine.services.inspect(`${name}_db`);
  const environment = textsOf(Spec.TaskTemplate.ContainerSpec?.Env);
  await node.exec([
    'sh',
    '-ec',
    ['dump=/run/shop.dump', ...linesFor(name, database, [], environment)].join('\n'),
  ]);
  return parseCounts(await node.exec(['cat', file]), { file, service: 'db', volumes: [] }).counted;
}

test('of folders, on the host', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill counts-'));
  undo.defer(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, '2026/a b'), { recursive: true });
  for (const name of ['one', '2026/a b/two', '2026/three']) await writeFile(join(folder, name), '');
  const [, line = ''] = linesFor('pg', 'postgres', [folder]);
  undo.defer(() => rm(`${folder}.counts`));
  await execa('sh', ['-ec', `dump='${folder}'\n${line}`]);
  const text = await readFile(`${folder}.counts`, 'utf8');
  expect(parseCounts(text, { file, service: 'db', volumes: [folder] }).counted).toEqual({
    [folder]: { amounts: { folders: { '.': 1, 2026: 2 } }, flaws: {} },
  });
});

test('of Postgres', async () => {
  const server = undo.use(await PostgresServer.start('counts'));
  await server.sql(
    'CREATE TABLE "order items" AS SELECT generate_series(1, 70000); CREATE SCHEMA sales; CREATE TABLE sales.empty ();',
    'owner',
  );
  expect(await count(server.swarm, 'pg', 'postgres')).toEqual({
    db: { amounts: { tables: { 'order items': 70_000, 'sales.empty': 0 } }, flaws: {} },
  });
});

test.for(['mariadb', 'mysql'] as const)('of %s', async (kind) => {
  const server = undo.use(await MariadbServerLab.start(kind));
  await server.sql(
    'USE shop; CREATE TABLE `order items` (id INT); INSERT INTO `order items` VALUES (1), (2); CREATE VIEW v AS SELECT 1; CREATE PROCEDURE tidy () DO 1; CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 1;',
  );
  expect((await count(server.swarm, 'shop', kind))['db']).toEqual({
    amounts: { tables: { 'order items': 2 }, objects: { routines: 1, triggers: 0, events: 1 } },
    flaws: {},
  });
});
