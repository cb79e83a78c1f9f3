// The corpus of databases in test/fixtures/databases, recovered from the WAL that its creation has written.
import { expect, test } from 'vitest';
import { postgresPointInTime } from '../../../src/pipeline/backup/methods/postgres/point-in-time.ts';
import { postgresWalArchive } from '../../../src/pipeline/backup/methods/postgres/wal-archive.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { PostgresServer } from '../../support/postgres-server.ts';
import { differencesFrom, loadCorpus } from './corpus.ts';

/** WAL is archived into a directory of its volume. */
const archivesBelow = (stack: string): string =>
  stack
    .replace('chown postgres /archive', 'mkdir -p /backup/wal && chown -R postgres /backup')
    .replace("'archive:/archive'", "'archive:/backup'")
    .replaceAll('/archive/', '/backup/wal/');

/** A sequence may skip up to 32 values that were logged ahead. */
const isSequence = (difference: string): boolean =>
  /^rows: .*: was "-?\d+[tf]", is "-?\d+[tf]"$/.test(difference);

test('recovers the server from the WAL of everything that was created since an empty base backup', async () => {
  await using server = await PostgresServer.start('corpus', {
    change: archivesBelow,
    archive: '/backup/wal',
  });
  await using store = await openArtifactStore();
  await using log = await openArtifactStore();
  const emptyBase = store.reader(await postgresPointInTime().backup(server.source(), store.writer));
  const before = await loadCorpus(server);
  const wal = log.reader(await postgresWalArchive().backup(server.archive, log.writer));

  await server.lose('pg_data', 'pg_archive');
  const restored = await postgresWalArchive().restore(wal, server.volume('pg_archive'));
  expect(restored.path).toBe('wal');
  const target = { ...server.volume('pg_data'), archive: 'pg_archive', wal: [restored], to: 'latest' };
  await postgresPointInTime().restore(emptyBase, target);
  await server.deploy();

  const { objects = [], ...others } = await differencesFrom(before, server);
  // A recovery empties unlogged tables.
  expect(objects.filter((difference) => !isSequence(difference))).toEqual([
    expect.stringMatching(/^rows: store\.cache: was "3 rows .*", is "0 rows/),
  ]);
  expect(
    Object.values(others)
      .flat()
      .filter((difference) => !isSequence(difference)),
  ).toEqual([]);
});
