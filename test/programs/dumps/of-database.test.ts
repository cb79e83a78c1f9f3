// Archives of pg_dump of two databases in one folder, called only by their time, as Dokploy stores them.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

test('a dump of another database is named, and not taken', needs('Postgres', 'root'), async () => {
  await using server = await LocalDatabase.start('postgres');
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-two-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const [own = '', other = '', empty = ''] = [10, 20, 30].map(
    (minutes) => `/${new Date(Date.now() + minutes * 60_000).toISOString()}.sql.gz`,
  );
  const dump = (name: string): Buffer => gzipSync(server.byHand(['pg_dump', '-Fc', name]).stdout);
  await writeFile(directory + own, dump('shop'));
  await writeFile(directory + other, dump('postgres'));
  const pick = async (database: string) =>
    pickItem(await openStore({ directory }, { base: '/' }), '/*.sql.gz', {
      now: new Date(Date.now() + 3_600_000),
      database,
    });

  expect(await pick('shop')).toMatchObject({
    path: own,
    doubts: [`${other} is a dump of the database postgres, and was not taken`],
  });
  expect(await pick('postgres')).toMatchObject({ path: other, doubts: [] });
  expect(await pick('renamed')).toMatchObject({
    path: other,
    doubts: [expect.stringContaining('not of renamed')],
  });
  await writeFile(directory + empty, '');
  await expect(pick('shop')).rejects.toThrow(`${empty} is empty`);
});
