// A MySQL server in a container: its dumps, its volume, and its counts. MariaDB runs the same dumps in test/thorough/dumps/.
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadMariadbDump } from '../../../src/databases/mariadb/load-dump.ts';
import { refuseRunningDatabase } from '../../../src/pipeline/backup/methods/volume/running-database.ts';
import { dockerCp } from '../../../src/pipeline/backup/methods/methods.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { MariadbServerLab } from '../../support/mariadb-server.ts';
import { failureOf, finding } from '../../support/method-lab.ts';
import { runCountLines } from '../count-lines.ts';
import { testContents } from './contents-suite.ts';
import { testDumps } from './dump-suite.ts';

let server: MariadbServerLab;
beforeAll(async () => {
  server = await MariadbServerLab.start('mysql');
});
afterAll(() => server[Symbol.asyncDispose]());

describe('a dump', () => {
  testDumps('mysql', () => server);
});

test("counts production's rows and objects with the line that `init` prints", async () => {
  await server.sql(
    'USE shop; CREATE TABLE `order items` (id INT); INSERT INTO `order items` VALUES (1), (2); CREATE VIEW v AS SELECT 1; CREATE PROCEDURE tidy () DO 1; CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 1;',
  );
  expect((await runCountLines(server.swarm, 'shop', 'mysql'))['db']).toEqual({
    amounts: { tables: { 'order items': 2 }, objects: { routines: 1, triggers: 0, events: 1 } },
    flaws: {},
  });
});

describe('a loaded dump', () => {
  testContents('mysql', () => server);
});

test('refuses to copy the volume while the server runs, and copies it while it is stopped', async () => {
  await using store = await openArtifactStore();
  expect(await failureOf(dockerCp().backup(server.volume, store.writer))).toMatchObject({
    ...finding('database-running'),
    message: expect.stringContaining('MariaDB or MySQL'),
  });
  await dockerCp({ whileStopped: true }).backup(server.volume, store.writer);
  await server.swarm.converged();
  await expect(refuseRunningDatabase(server.volume)).rejects.toMatchObject({ code: 'database-running' });
});

test('reports a server that ends while a dump is loaded', async () => {
  const dump = (async function* () {
    yield Buffer.from('CREATE TABLE later (a INT);\n');
    await server.kill();
    for (let at = 0; at < 1000; at++) yield Buffer.from(`INSERT INTO later VALUES (${at});\n`.repeat(1000));
  })();
  const loading = loadMariadbDump(server.service(), Readable.from(dump, { objectMode: false }), {
    database: 'fresh',
  });
  expect(await failureOf(loading)).toMatchObject(finding('interrupted'));
  await server.swarm.converged();
});
