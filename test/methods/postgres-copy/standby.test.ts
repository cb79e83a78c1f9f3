// A standby as the source of a backup: it can't write, and may be behind its primary.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { postgresBaseBackup } from '../../../src/pipeline/backup/methods/postgres/base-backup.ts';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { PostgresServer } from '../../support/postgres-server.ts';

const START = 'chown postgres /archive';
const WARNING = /^pg_db: is a standby without a connection to its primary: its last transaction is from /;

let server: PostgresServer;
let isStandby = false;

beforeAll(async () => {
  server = await PostgresServer.start('standby', {
    change: (stack) =>
      isStandby ? stack.replace(START, `${START} && touch /var/lib/postgresql/data/standby.signal`) : stack,
  });
  await server.createDatabase(
    'shop',
    'CREATE TABLE marks AS SELECT 1 AS id; CREATE UNLOGGED TABLE sessions AS SELECT 2 AS id',
  );
  isStandby = true;
  await server.deploy();
});
afterAll(() => server[Symbol.asyncDispose]());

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
