// The databases and accounts of a MariaDB or MySQL server, for the exact comparison.
import { forEachLine } from '../../support/for-each-line.ts';
import { secretDigest } from '../../support/sha256.ts';
import { PAIR_TABLES } from '../common/pair.ts';
import { type Account, type DataSource, MARKER_TABLE, Reading, type ReadOptions } from '../common/reading.ts';
import { unescapePrinted } from '../common/row-source.ts';
import { advise } from './backup-advice.ts';
import { addDefinitions } from './compare/definition-items.ts';
import { addGrants, addPrivileges } from './compare/privilege-items.ts';
import { selectRows } from './compare/rows.ts';
import {
  PASSWORD,
  showAccounts,
  type ShownAccount,
  type ShownObject,
  showObjects,
  toObjects,
} from './compare/show-create.ts';
import { pairScript } from './pair.ts';
import { matchesMariadbHash } from './password-hash.ts';
import {
  findServer,
  IF_IT_EXISTS,
  type MariadbServer,
  type MariadbService,
  query,
  runClient,
  SCRIPT_OPTIONS,
  startClient,
} from './server.ts';
import { quoteName, quoteText, SYSTEM_DATABASES } from './sql.ts';

const SESSION = `SET time_zone = '+00:00', sql_mode = '', lock_wait_timeout = 30, autocommit = 1;`;

/** Some installations create `test`, and a directory such as lost+found is listed as a database. */
const DATABASES = `SELECT schema_name FROM information_schema.schemata
  WHERE schema_name NOT IN (${SYSTEM_DATABASES.map(quoteText).join(', ')}) AND schema_name NOT LIKE '#mysql50#%'
    AND (schema_name <> 'test' OR EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = 'test'))`;

/** @throws as `findServer` */
export async function openMariadbData(service: MariadbService): Promise<DataSource> {
  const server = await findServer(service);
  return {
    defaultDatabase: server.database,
    listDatabases: async () => (await query(server, DATABASES)).map(unescapePrinted).sort(),
    readAccounts: async () => (await readAccounts(server)).filter(({ host }) => host !== '').map(toAccount),
    async writeMarker(database, id, replaces = '') {
      const table = `${quoteName(database)}.${MARKER_TABLE}`;
      const create = `CREATE TABLE IF NOT EXISTS ${table} (id varchar(100) PRIMARY KEY);`;
      const insert = `INSERT IGNORE INTO ${table} VALUES (${quoteText(id)});`;
      await query(
        server,
        `${SESSION} ${create} ${insert} DELETE FROM ${table} WHERE id = ${quoteText(replaces)};`,
      );
    },
    async deleteRows(database) {
      const tables = await query(
        server,
        `SELECT table_name FROM information_schema.tables WHERE table_schema = ${quoteText(database)} AND table_type = 'BASE TABLE'`,
      );
      const statements = tables.map(
        (name) => `TRUNCATE ${quoteName(database)}.${quoteName(unescapePrinted(name))};`,
      );
      await query(server, `${SESSION} SET foreign_key_checks = 0; ${statements.join(' ')}`);
    },
    pair: pairScript(service.service),
    startClient: (database) => startClient(server, database),
    read: (database, options) => readDatabase(server, database, options),
  };
}

/** Not every account may read them. */
const readAccounts = (server: MariadbServer): Promise<ShownAccount[]> =>
  showAccounts((sql) => query(server, sql, IF_IT_EXISTS));

function toAccount({ name, user, created }: ShownAccount): Account {
  const hashes = created.match(PASSWORD) ?? [];
  return {
    name,
    user,
    digest: hashes.length > 0 ? secretDigest(hashes.join()) : '',
    accepts: (password) => hashes.some((hash) => matchesMariadbHash(hash, password)),
  };
}

async function readDatabase(
  server: MariadbServer,
  database: string,
  { users, own, excluded }: ReadOptions,
): Promise<Reading | undefined> {
  const ask = (sql: string): Promise<string[]> => query(server, sql);
  const [objects, selects, accounts] = await Promise.all([
    showObjects(ask, database),
    selectRows(ask, database, own),
    readAccounts(server),
  ]);
  if (objects.length === 0) return undefined;
  const reading = new Reading(advise, excluded);
  reading.objects = toObjects(objects, accounts);
  addDefinitions(reading, objects);
  addGrants(reading, accounts);
  for (const user of users) addPrivileges(reading, user, accounts, { name: database, objects });
  const statements = objects.flatMap((one) => selectData(one, selects.get(one.name)));
  await runClient(
    server,
    [server.client, '--batch', '--raw', '--quick', '--skip-column-names', ...SCRIPT_OPTIONS],
    {
      input: [SESSION, `USE ${quoteName(database)};`, ...statements].join('\n'),
      read: (output) => forEachLine(output, '\n', (line) => reading.take(line)),
    },
  );
  return reading;
}

/** Returns statements that print what a `Reading` takes. */
function selectData({ kind, name }: ShownObject, rows: string | undefined): string[] {
  const from = `FROM ${quoteName(name)}`;
  if (kind === 'SEQUENCE') {
    const called = quoteText(`sequence ${name}`);
    return [
      `SELECT json_array('counter', ${called}, concat(next_not_cached_value * IF(increment < 0, -1, 1)), ${called}) ${from} WHERE NOT cycle_option;`,
    ];
  }
  if (kind !== 'TABLE' || rows === undefined) return [];
  if (name === MARKER_TABLE) return [`SELECT concat('["marker", "', id, '"]') ${from};`];
  if (PAIR_TABLES.some((table) => table === name))
    return [`SELECT json_array('pair', '${name}', service, counter) ${from};`];
  return [`SELECT ${quoteText(JSON.stringify(['table', name]))};`, `${rows};`];
}
