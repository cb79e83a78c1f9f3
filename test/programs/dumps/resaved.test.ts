// A dump that an editor or another system has saved again loads with the same rows, or fails with the cause.
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadMariadbDump } from '../../../src/databases/mariadb/load-dump.ts';
import { loadPostgresDump } from '../../../src/databases/postgres/load-dump.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const TEXTS = ['Müller', 'Mu\u0308ller', 'Тодо 写真 눈', 'a\u00a0b 👨‍🔬 45 ℃', '\u001b[32mgreen\u001b[0m'];
const SERVERS = [
  {
    kind: 'postgres',
    need: 'Postgres',
    client: ['psql', '-XAtq'],
    dumper: 'pg_dump',
    load: loadPostgresDump,
  },
  {
    kind: 'mariadb',
    need: 'MariaDB',
    client: ['mariadb', '-N', '--default-character-set=utf8mb4'],
    dumper: 'mariadb-dump',
    load: loadMariadbDump,
  },
] as const;

for (const { kind, need, client, dumper, load } of SERVERS)
  describe(kind, { ...needs(need, 'root'), timeout: 120_000 }, () => {
    let server: LocalDatabase;
    let dump: string;
    const ask = (sql: string): string => String(server.byHand([...client, 'shop'], sql).stdout);
    beforeAll(async () => {
      server = await LocalDatabase.start(kind);
      const rows = TEXTS.map((text, id) => `(${id}, '${text}')`).join();
      const options = kind === 'mariadb' ? 'CHARSET utf8mb4' : '';
      ask(`CREATE TABLE notes (id int, text text) ${options}; INSERT INTO notes VALUES ${rows}`);
      dump = String(server.byHand([dumper, 'shop']).stdout);
    }, 300_000);
    afterAll(() => server[Symbol.asyncDispose]());

    function loadText(text: string) {
      ask('DROP TABLE IF EXISTS notes');
      return load(server.service, Readable.from([Buffer.from(text)]));
    }

    test.for([
      ['CRLF', (text: string) => text.replaceAll('\n', '\r\n')],
      ['no last line end', (text: string) => text.trimEnd()],
      ['a byte order mark and blank lines', (text: string) => `\ufeff${text}\n  \n\n`],
    ] as const)('has the same rows with %s', async ([, save]) => {
      expect(await loadText(save(dump))).toMatchObject({ isKnownComplete: true });
      expect(ask('SELECT text FROM notes ORDER BY id')).toBe(`${TEXTS.join('\n')}\n`);
    });

    test('names CR line ends', async () => {
      await expect(loadText(dump.replaceAll('\n', '\r'))).rejects.toThrow(/only CR as line ends/);
    });

    test('accepts or names spaces at the ends of lines', async () => {
      const loading = loadText(dump.replaceAll('\n', ' \n'));
      if (kind === 'postgres') await expect(loading).rejects.toThrow(/spaces were added/);
      else expect(await loading).toMatchObject({ rows: TEXTS.length });
    });
  });
