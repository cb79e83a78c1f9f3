// Copies of a real Postgres server and of a standby: what is restored, and what is reported when it fails.
import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { postgresBaseBackup } from '../../../src/pipeline/backup/methods/postgres/base-backup.ts';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import { Scope } from '../../../src/support/scope.ts';
import { failureOf, filesIn, finding, fullDuring, fullVault } from '../../support/method-lab.ts';
import { PASSWORDS, PostgresServer } from '../../support/postgres-server.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';

const START = 'chown postgres /archive';
const WARNING = /^pg_db: is a standby without a connection to its primary: its last transaction is from /;

const scope = new Scope();
let server: PostgresServer;
let isStandby = false;

beforeAll(async () => {
  server = await PostgresServer.start('base-backup', {
    change: (stack) =>
      isStandby ? stack.replace(START, `${START} && touch /var/lib/postgresql/data/standby.signal`) : stack,
  });
  await server.sql('CREATE TABLE marks (id int PRIMARY KEY, at timestamptz DEFAULT clock_timestamp())');
  await server.sql('GRANT SELECT ON marks TO reader');
  await server.sql('ALTER SYSTEM SET work_mem = 12345');
  await server.sql('CREATE TABLE bulk AS SELECT i, md5(i::text) FROM generate_series(1, 100000) AS i');
});
afterAll(async () => {
  await scope[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

/** Backs up, onto a separate shelf. */
async function backUp() {
  const place = await openArtifactStore();
  scope.defer('remove the shelf', async () => place[Symbol.asyncDispose]());
  return { place, artifact: place.reader(await postgresBaseBackup().backup(server.source(), place.writer)) };
}

test('restores a server that was copied while it ran, with roles and settings', async () => {
  await server.sql('TRUNCATE marks; INSERT INTO marks VALUES (1)');
  const { artifact } = await backUp();
  expect(JSON.stringify(artifact.metadata)).not.toMatch(PASSWORDS);
  await server.sql('INSERT INTO marks VALUES (2)');
  await server.lose('pg_data', 'pg_archive');
  const data = server.volume('pg_data');
  await postgresBaseBackup().restore(artifact, data);
  const { Labels } = await data.node.engine.volumes.inspect('pg_data');
  expect(Labels).toMatchObject({ purpose: 'rows', 'com.docker.stack.namespace': 'pg' });
  await server.deploy();
  expect(await server.sql('SELECT id FROM marks ORDER BY id')).toBe('1');
  expect(await server.sql('SELECT count(*), max(md5) FROM bulk')).toMatch(/^100000\|/);
  expect(await server.sql('SET ROLE reader; SELECT count(*) FROM marks; RESET ROLE; SHOW work_mem')).toBe(
    '1\n12345kB',
  );
  await server.sql('INSERT INTO marks VALUES (3)');
});

test('refuses a base backup with a changed byte, and leaves the volume empty', async () => {
  const { place, artifact } = await backUp();
  const tar = await readFile(place.path('base.tar'));
  const at = tar.indexOf(createHash('md5').update('50000').digest('hex'));
  tar.writeUInt8(tar.readUInt8(at) ^ 1, at);
  await writeFile(place.path('base.tar'), tar);
  expect(await failureOf(postgresBaseBackup().restore(artifact, server.volume('damaged')))).toMatchObject({
    ...finding('base-damaged'),
    output: expect.stringMatching(/checksum mismatch for file "base\/\d+\/\d+"/),
  });
  expect(await filesIn(server.volume('damaged'))).toBe('');
});

test('reports a server that is killed during a base backup, and the server runs again', async () => {
  const put = async (_file: string, content: Readable): Promise<void> => {
    await server.kill();
    for await (const _chunk of content);
  };
  const killed = postgresBaseBackup().backup(server.source(), { ...fullVault, put });
  expect(await failureOf(killed)).toMatchObject(finding('interrupted'));
  await server.swarm.converged();
  expect(await server.sql('SELECT 1')).toBe('1');
});

test('leaves no base backup running when the vault refuses everything', async () => {
  const refused = postgresBaseBackup().backup(server.source(), fullVault);
  expect(await failureOf(refused)).toMatchObject(finding('vault-refused'));
  await server.clientsEnded();
  expect(await server.sql('SELECT count(*) FROM pg_stat_progress_basebackup')).toBe('0');
});

test('leaves no base backup running when the vault refuses half-way', async () => {
  await using place = await openArtifactStore();
  const refused = postgresBaseBackup().backup(server.source(), fullDuring('base.tar', place));
  expect(await failureOf(refused)).toMatchObject(finding('vault-refused'));
  await server.clientsEnded();
});

// It can't write, and may be behind its primary.
describe('a standby', () => {
  beforeAll(async () => {
    await server.createDatabase(
      'shop',
      'CREATE TABLE marks AS SELECT 1 AS id; CREATE UNLOGGED TABLE sessions AS SELECT 2 AS id',
    );
    isStandby = true;
    await server.deploy();
  });

  test('dumps a standby, and says that it has lost its primary', async () => {
    await using store = await openArtifactStore();
    expect(await postgresDump().backup(server.source('shop'), store.writer)).toMatchObject({
      tables: { 'public.marks': 1 },
      warnings: [expect.stringMatching(WARNING)],
    });
  });

  test('copies a standby, whose copy starts as a primary', async () => {
    await using store = await openArtifactStore();
    const metadata = await postgresBaseBackup().backup(server.source(), store.writer);
    expect(metadata).toMatchObject({ standby: true, warnings: [expect.stringMatching(WARNING)] });
    await server.lose('pg_data', 'pg_archive');
    await postgresBaseBackup().restore(store.reader(metadata), server.volume('pg_data'));
    isStandby = false;
    await server.deploy();
    expect(await server.sql('INSERT INTO marks VALUES (3); SELECT count(*) FROM marks', 'shop')).toBe('2');
  });
});
