// Tests of dumps for MariaDB and MySQL: what is restored, and what is reported when something is wrong.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compareMariadb, readMariadbObjects } from '../../../src/workload.ts';
import { mariadbDump } from '../../../src/pipeline/backup/methods/mariadb/dump.ts';
import { loadMariadbDump } from '../../../src/databases/mariadb/load-dump.ts';
import { findServer, mariadbQuery, runClient } from '../../../src/databases/mariadb/server.ts';
import { describeError } from '../../../src/support/errors.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { type MariadbServerLab, PASSWORDS } from '../../support/mariadb-server.ts';
import { failureOf, finding } from '../../support/method-lab.ts';

const CORPUS = join(import.meta.dirname, 'databases.sql');

/** A server in a lab, or one of this machine. It has the empty database `shop`. */
export type DumpServer = Pick<MariadbServerLab, 'service' | 'sql'>;

/** Call it in a suite. @param started returns the server, which an earlier hook starts */
export function testDumps(kind: 'mariadb' | 'mysql', started: () => DumpServer): void {
  let server: DumpServer;
  const load = (sql: string, database = 'fresh') =>
    loadMariadbDump(server.service(), Readable.from([Buffer.from(sql)]), { database });
  const dumpOf = async (...args: string[]): Promise<string> => {
    const found = await findServer(server.service());
    return runClient(found, [kind === 'mariadb' ? 'mariadb-dump' : 'mysqldump', ...args]);
  };
  const read = async (database = 'corpus') =>
    readMariadbObjects(await mariadbQuery(server.service()), database);

  beforeAll(async () => {
    server = started();
    await server.sql(await readFile(CORPUS, 'utf8'));
  });
  afterAll(async () => {
    await server.sql('DROP DATABASE IF EXISTS corpus; DROP DATABASE IF EXISTS fresh');
  });

  test('restores a database and its accounts as they were', async () => {
    await using store = await openArtifactStore();
    const before = await read();
    const metadata = await mariadbDump().backup(server.service('corpus'), store.writer);
    expect(metadata).toMatchObject({ tables: { '`isam`': 2, '`a``b \\ c`': 0 } });
    expect(JSON.stringify(metadata)).not.toMatch(PASSWORDS);
    await server.sql("DROP DATABASE corpus; DROP USER `clerk's`@`%`;");
    await mariadbDump().restore(store.reader(metadata), server.service('corpus'));
    expect(compareMariadb(before, await read())).toEqual({ schema: [], grants: [], rows: [] });
  });

  test('restores everything else when the server does not take a table', async () => {
    await using store = await openArtifactStore();
    const before = await read();
    const artifact = store.reader(await mariadbDump().backup(server.service('corpus'), store.writer));
    await server.sql('DROP DATABASE corpus');
    const open = (file: string): Readable =>
      artifact.open(file).compose(async function* (chunks: AsyncIterable<Buffer>) {
        const sql = (await buffer(chunks)).toString('latin1');
        const changed = sql.replace(/(ENGINE=MyISAM .*COLLATE)=\w+/, '$1=utf8mb4_nothing');
        yield Buffer.from(changed, 'latin1');
      });
    const failure = await failureOf(mariadbDump().restore({ ...artifact, open }, server.service('corpus')));
    expect(failure).toMatchObject({
      ...finding('mariadb-failed'),
      message: expect.stringMatching(/: Unknown collation: 'utf8mb4_nothing' \(service shop_db\)$/),
      output: expect.stringMatching(
        /^loaded: 6 tables with 8 rows\n[^]*`isam`: expected 2 rows, got no table$/,
      ),
    });
    const { schema, rows, grants } = compareMariadb(before, await read());
    expect([...schema, ...rows].filter((difference) => !difference.includes('isam'))).toEqual([]);
    expect(grants).toEqual([]);
    await mariadbDump().restore(artifact, server.service('corpus'));
    expect(compareMariadb(before, await read())).toEqual({ schema: [], grants: [], rows: [] });
  });

  test('backs up everything else when a view has lost its table, and says so', async () => {
    await using store = await openArtifactStore();
    await server.sql(
      'CREATE DATABASE views; USE views; CREATE TABLE gone (id INT); CREATE VIEW lost AS SELECT * FROM gone; CREATE TABLE later AS SELECT 1 AS id; CREATE VIEW whole AS SELECT * FROM later; DROP TABLE gone;',
    );
    const metadata = await mariadbDump().backup(server.service('views'), store.writer);
    expect(metadata).toMatchObject({
      tables: { '`later`': 1 },
      warnings: [
        'shop_db: the view lost is not in the dump, because it depends on an object that no longer exists',
      ],
    });
    await server.sql('DROP DATABASE views');
    await mariadbDump().restore(store.reader(metadata), server.service('views'));
    expect(await server.sql('SELECT id FROM views.whole; DROP DATABASE views')).toBe('1');
  });

  test('restores a row that is almost as large as the server allows', async () => {
    await using store = await openArtifactStore();
    await server.sql(`SET GLOBAL max_allowed_packet = ${16 * 2 ** 20}`);
    await server.sql(
      `CREATE DATABASE files; USE files; CREATE TABLE file (b LONGBLOB); INSERT INTO file VALUES (repeat(x'80ff', 4500000)); CREATE TABLE next (id INT)`,
    );
    const artifact = store.reader(await mariadbDump().backup(server.service('files'), store.writer));
    const twice = await dumpOf('--hex-blob', 'files');
    await server.sql('DROP DATABASE files');
    await mariadbDump().restore(artifact, server.service('files'));
    expect(await server.sql(`SELECT b = repeat(x'80ff', 4500000) FROM files.file`)).toBe('1');
    expect(await failureOf(load(twice))).toMatchObject({
      ...finding('mariadb-failed'),
      hint: expect.stringContaining('--max-allowed-packet=1G'),
    });
    await server.sql('SET GLOBAL max_allowed_packet = 1073741824');
    expect(await load(twice)).toMatchObject({ tables: 2, rows: 1 });
    await server.sql('DROP DATABASE files; DROP DATABASE fresh');
  });

  test.for([
    ['rows', "UPDATE isam SET t = 'y' WHERE a = 1", /isam/],
    ['schema', 'CREATE INDEX later ON child (p, id)', /TABLE child/],
    ['schema', 'DROP EVENT ev', /EVENT ev is missing/],
    ['schema', 'DROP TRIGGER tr', /TRIGGER tr is missing/],
    ['grants', "GRANT DELETE ON corpus.isam TO `clerk's`@`%`", /GRANTS/],
  ] as const)('sees in the %s: %s', async ([part, change, difference]) => {
    const before = await read();
    await server.sql(`USE corpus; ${change}`);
    expect(compareMariadb(before, await read())[part].join('\n')).toMatch(difference);
  });

  test('loads a dump of all databases into a server that has none, with its accounts', async () => {
    const dump = await dumpOf('--all-databases', '--routines', '--events');
    await server.sql("DROP DATABASE corpus; DROP USER `clerk's`@`%`;");
    expect(await load(dump)).toMatchObject({
      tables: 7,
      rows: 10,
      database: 'corpus',
      isKnownComplete: true,
    });
    expect(await server.sql("SHOW GRANTS FOR `clerk's`@`%`")).toContain('GRANT SELECT ON `corpus`.*');
    expect(await server.sql('SHOW DATABASES')).not.toContain('swarm_drill');
  });

  test('names the user that a view needs', async () => {
    const dump = await dumpOf('corpus');
    await server.sql("RENAME USER `clerk's`@`%` TO other@`%`");
    try {
      expect(await failureOf(load(dump))).toMatchObject({
        ...finding('no-definer'),
        message: "the DEFINER of view fresh.v is the user clerk's@%, who does not exist (service shop_db)",
      });
    } finally {
      await server.sql("RENAME USER other@`%` TO `clerk's`@`%`");
    }
  });

  test('reports what is wrong with a dump, and no row of it', async () => {
    const dump = await dumpOf('corpus');
    const cases = [
      ['dump-cut-off', dump.slice(0, dump.length / 2)],
      ['dump-cut-off', dump.slice(0, dump.lastIndexOf('-- Dump completed'))],
      ['dump-has-message', `mysqldump: [Warning] Using a password can be insecure.\n${dump}`],
      ['empty-dump', ''],
      [
        'mariadb-failed',
        "CREATE TABLE twice (a VARCHAR(20) PRIMARY KEY);\nINSERT INTO twice VALUES ('private'),('private');",
      ],
      ['mariadb-failed', "CREATE TABLE broken (a INT);\nINSERT INTO broken VALUES ('private' private);"],
    ] as const;
    for (const [code, sql] of cases) {
      const failure = await failureOf(load(sql));
      expect(failure).toMatchObject(finding(code));
      expect(describeError(failure)).not.toMatch(/private|only-here|web-only/);
    }
  });

  test('refuses an empty database, and a wrong password with the reason of the server', async () => {
    await using store = await openArtifactStore();
    const backUp = (change: object) =>
      failureOf(mariadbDump().backup({ ...server.service(), ...change }, store.writer));
    expect(await backUp({ database: 'shop' })).toMatchObject(finding('empty-database'));
    expect(await backUp({ passwordFile: '/etc/hostname' })).toMatchObject({
      ...finding('no-access'),
      message: expect.stringContaining("Access denied for user 'root'"),
    });
  });
}
