// Databases that can't be restored as they are: with rows that break a rule, with a view of a server that is not there, and with more tables
// than a transaction can lock.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import type { ArtifactReader } from '../../../src/model/method.ts';
import { openArtifactStore, type ArtifactStore } from '../../support/artifact-store.ts';
import { failureOf, finding } from '../../support/method-lab.ts';
import { needs } from '../../support/needs.ts';
import { useLocalPostgres } from './local-postgres.ts';

const CORPUS = join(import.meta.dirname, '../../fixtures/databases');

describe('the dump method for Postgres', needs('Postgres', 'root'), () => {
  const server = useLocalPostgres();
  let store: ArtifactStore;

  beforeAll(async () => {
    store = await openArtifactStore();
  });
  afterAll(() => store[Symbol.asyncDispose]());

  /** Creates the databases of a file, and backs up the one that it is named after. */
  async function backUp(file: string): Promise<ArtifactReader> {
    await server.sql(await readFile(join(CORPUS, `${file}.sql`), 'utf8'));
    const database = file.replace(/.*\//, '');
    return store.reader(await postgresDump().backup(server.source(database), store.writer));
  }

  test.for([
    [
      'orphans',
      'insert or update on table "gauges" violates foreign key constraint "gauges_type_fkey"',
      `SELECT (SELECT count(*) FROM gauges), (SELECT count(*) FROM pg_constraint WHERE conname = 'visits_who_fkey')`,
      '2|1',
    ],
    [
      'duplicates',
      'could not create unique index "users_mail" (CREATE UNIQUE INDEX users_mail ON public.users USING btree (mail))',
      `SELECT (SELECT count(*) FROM users), (SELECT count(*) FROM pg_constraint WHERE conname = 'users_pkey')`,
      '3|1',
    ],
  ] as const)(
    'says that %s break a rule, and restores everything else',
    async ([name, reason, sql, kept]) => {
      const artifact = await backUp(`damaged/${name}`);
      const failure = await failureOf(postgresDump().restore(artifact, server.source('restored')));
      expect(failure).toMatchObject({ ...finding('postgres-failed'), message: `service shop_db: ${reason}` });
      expect(JSON.stringify(failure)).not.toMatch(/ab@x|\(4\)/);
      expect(await server.sql(sql, 'restored')).toBe(kept);
      await server.sql('DROP DATABASE restored');
    },
  );

  test('restores the rest when a materialized view is of a server that is not there yet', async () => {
    const artifact = await backUp('remote');
    await server.sql('DROP DATABASE headquarters');
    await postgresDump().restore(artifact, server.source('restored'));
    const view = `SELECT relispopulated FROM pg_class WHERE relname = 'near_tools'`;
    expect(await server.sql(view, 'restored')).toBe('f');
    expect(await server.sql('SELECT count(*) FROM pg_foreign_table', 'restored')).toBe('1');
  });

  test('backs up more tables than it could count in one transaction', async () => {
    const { tables } = (await backUp('large/tenants')).metadata as { tables: Record<string, number> };
    expect(Object.keys(tables)).toHaveLength(2000);
  });
});
