// Tests of what is counted of a dump of MariaDB and MySQL right after its load: the same for an unchanged database,
// and what makes it useless.
import { Readable } from 'node:stream';
import { beforeAll, expect, test } from 'vitest';
import { loadMariadbDump, type LoadedDump } from '../../../src/databases/mariadb/load-dump.ts';
import { findServer, runClient } from '../../../src/databases/mariadb/server.ts';
import { countDatabase } from '../../../src/databases/query.ts';
import type { DumpServer } from './dump-suite.ts';

const SHOP = `
  CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, email VARCHAR(100), UNIQUE KEY by_email (email)) CHARSET utf8mb4;
  INSERT INTO customers (email) VALUES ('a'), ('b');
  CREATE TABLE orders (id INT PRIMARY KEY, customer INT, at DATE, KEY by_date (at), CONSTRAINT buyer FOREIGN KEY (customer) REFERENCES customers (id));
  CREATE TABLE totals (number INT);
  INSERT INTO totals VALUES (0);
  CREATE VIEW recent AS SELECT * FROM orders WHERE at > '2026-01-01';
  CREATE FUNCTION next_number(n INT) RETURNS INT DETERMINISTIC RETURN n + 1;
  CREATE PROCEDURE add_one() UPDATE totals SET number = next_number(number);
  CREATE TRIGGER counted AFTER INSERT ON customers FOR EACH ROW CALL add_one();
  CREATE TRIGGER lowered BEFORE INSERT ON orders FOR EACH ROW SET new.id = next_number(abs(new.id));`;

/** Each statement, and the one definition that it changes. */
const CHANGES = {
  'ALTER TABLE orders DROP KEY by_date': 'index by_date of orders',
  'ALTER TABLE customers DROP KEY by_email': 'unique rule by_email of customers',
  'ALTER TABLE orders DROP FOREIGN KEY buyer': 'foreign key buyer of orders',
  'DROP TRIGGER counted': 'trigger counted of customers',
  'DROP VIEW recent': 'view recent',
  'DROP PROCEDURE add_one': 'procedure add_one',
  'ALTER TABLE customers MODIFY email VARCHAR(90)': 'columns of customers',
  "REVOKE SELECT ON shop.orders FROM clerk@'%'": 'grants to clerk@% of orders',
  "DROP USER clerk@'%'": 'role clerk@%',
};

/** Call it in a suite. It replaces the database `shop`. @param started returns the server, which an earlier hook starts */
export function testContents(kind: 'mariadb' | 'mysql', started: () => DumpServer): void {
  let server: DumpServer;
  const dump = async (...options: string[]): Promise<string> =>
    runClient(await findServer(server.service()), [
      kind === 'mariadb' ? 'mariadb-dump' : 'mysqldump',
      // The dump is loaded into the same server, which refuses transactions that it already has.
      ...(kind === 'mariadb' ? [] : ['--set-gtid-purged=OFF']),
      ...options,
      'shop',
    ]);
  const load = async (sql: string): Promise<LoadedDump> => {
    await server.sql('DROP DATABASE IF EXISTS shop; CREATE DATABASE shop');
    return loadMariadbDump(server.service('shop'), Readable.from([Buffer.from(sql)]));
  };
  let whole: string;

  beforeAll(async () => {
    server = started();
    await server.sql('DROP DATABASE shop; CREATE DATABASE shop');
    await server.sql(`SET GLOBAL log_bin_trust_function_creators = 1; CREATE USER clerk@'%' IDENTIFIED BY 'clerk-only'; USE shop; ${SHOP}
      GRANT SELECT ON shop.orders TO clerk@'%';`);
    whole = await dump('--routines');
  });

  test('two dumps of an unchanged database have the same definitions', async () => {
    const { counted, warnings } = await load(whole);
    expect(counted.amounts).toEqual({ tables: { customers: 2, orders: 0, totals: 1 } });
    expect(counted.flaws).toEqual({});
    expect(warnings).toEqual([]);
    await server.sql('USE shop; ALTER TABLE customers AUTO_INCREMENT = 700; ANALYZE TABLE customers');
    const again = await load(await dump('--routines'));
    expect(again.counted).toEqual(counted);
    const { service, swarm } = server.service();
    expect(await countDatabase({ kind, service, swarm, database: 'shop' })).toEqual(counted);
  });

  test('sees what an unchanged number of rows does not show', async () => {
    const { definitions: before = {} } = (await load(whole)).counted;
    await server.sql(`USE shop; ${Object.keys(CHANGES).join(';')}`);
    const { definitions: now = {} } = (await load(await dump('--routines'))).counted;
    const names = new Set([...Object.keys(before), ...Object.keys(now)]);
    expect([...names].filter((name) => before[name] !== now[name]).sort()).toEqual(
      Object.values(CHANGES).sort(),
    );
  });

  test('names triggers that call what a dump without routines lacks', async () => {
    const missing = 'which does not exist: changes will be refused';
    expect((await load(whole)).counted.flaws).toEqual({});
    expect((await load(await dump())).counted.flaws).toEqual({
      [`trigger counted of customers calls the procedure add_one, ${missing}`]: 1,
      [`trigger lowered of orders calls the function next_number, ${missing}`]: 1,
    });
  });

  test('warns of emoji that the character set of the dump has not', async () => {
    await load(whole);
    await server.sql("USE shop; INSERT INTO customers (email) VALUES ('tulip 🌷')");
    expect((await load(await dump('--default-character-set=utf8mb4'))).warnings).toEqual([]);
    const narrow = await dump('--default-character-set=utf8mb3');
    expect((await load(narrow)).codedWarnings).toMatchObject([
      {
        code: 'dump-lost-emoji',
        params: { table: 'shop.customers', moreTables: 0, characterSet: 'utf8mb3' },
      },
    ]);
    expect((await load(narrow.replace('tulip ?', 'tulip'))).warnings).toEqual([]);
  });
}
