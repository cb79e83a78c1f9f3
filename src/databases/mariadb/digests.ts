// Markers and row digests for the databases of a MariaDB or MySQL server.
import { groupBy } from '../../support/backports/backports.ts';
import { forEachLine } from '../../support/for-each-line.ts';
import { sha256 } from '../../support/sha256.ts';
import { type Digest, type DigestSource, MARKER_TABLE } from '../common/digests.ts';
import { unescapePrinted } from '../common/row-source.ts';
import { type Part, readCatalog } from './catalog.ts';
import {
  findServer,
  type MariadbServer,
  type MariadbService,
  query,
  runClient,
  SCRIPT_OPTIONS,
} from './server.ts';
import { quoteName, quoteText, SYSTEM_DATABASES } from './sql.ts';

const SESSION = `SET time_zone = '+00:00', sql_mode = '', lock_wait_timeout = 30, autocommit = 1;`;

/** Some installations create `test`, and a directory such as lost+found is listed as a database. */
const DATABASES = `SELECT schema_name FROM information_schema.schemata
  WHERE schema_name NOT IN (${SYSTEM_DATABASES.map(quoteText).join(', ')}) AND schema_name NOT LIKE '#mysql50#%'
    AND (schema_name <> 'test' OR EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = 'test'))`;

/** @throws as `findServer` */
export async function openMariadbDigests(service: MariadbService): Promise<DigestSource> {
  const server = await findServer(service);
  return {
    defaultDatabase: server.database,
    listDatabases: async () => (await query(server, DATABASES)).map(unescapePrinted).sort(),
    async writeMarker(database, id) {
      const table = `${quoteName(database)}.${MARKER_TABLE}`;
      const create = `CREATE TABLE IF NOT EXISTS ${table} (id varchar(100) PRIMARY KEY);`;
      await query(server, `${SESSION} ${create} INSERT IGNORE INTO ${table} VALUES (${quoteText(id)});`);
    },
    read: (database, take) => readDatabase(server, database, take),
  };
}

type Column = readonly [table: string, name: string, key: string];

async function readDatabase(
  server: MariadbServer,
  database: string,
  take: (digest: Digest) => void,
): Promise<boolean> {
  const listColumns = `SELECT 1 FROM information_schema.schemata WHERE schema_name = ${quoteText(database)};
    SELECT table_name, column_name, column_key FROM information_schema.columns
      WHERE table_schema = ${quoteText(database)} AND extra NOT LIKE '%VIRTUAL%' AND coalesce(generation_expression, '') NOT LIKE 'ROW %' ORDER BY ordinal_position;`;
  const [[exists, ...lines], catalog] = await Promise.all([
    query(server, listColumns),
    readCatalog(server, [database]),
  ]);
  if (exists === undefined) return false;
  const columns = groupBy(
    lines.map((line) => line.split('\t').map(unescapePrinted) as [...Column]),
    ([table]) => table,
  );
  describeSchema(catalog).forEach(take);
  const selects = catalog.flatMap((part) => selectDigests(part, columns.get(part.name) ?? []) ?? []);
  await runClient(server, [server.client, '--batch', '--quick', '--skip-column-names', ...SCRIPT_OPTIONS], {
    input: [SESSION, `USE ${quoteName(database)};`, ...selects].join('\n'),
    read: (output) =>
      forEachLine(output, '\n', (line) => {
        const [kind, name = '', key = '', value = ''] = line.split('\t');
        take({ kind: kind as Digest['kind'], name: unescapePrinted(name), key, value });
      }),
  });
  return true;
}

function selectDigests({ kind, name }: Part, columns: readonly Column[]): string | undefined {
  const from = `FROM ${quoteName(name)}`;
  if (kind === 'sequence')
    return `SELECT 'counter', ${quoteText(`sequence ${name}`)}, '', next_not_cached_value * IF(increment < 0, -1, 1) ${from} WHERE NOT cycle_option;`;
  if (kind !== 'table' || columns.length === 0) return undefined;
  if (name === MARKER_TABLE) return `SELECT 'marker', id ${from};`;
  const primary = columns.filter(([, , key]) => key === 'PRI');
  return `SELECT 'row', ${quoteText(name)}, ${digestOf(primary.length > 0 ? primary : columns)}, ${digestOf(columns)} ${from};`;
}

function digestOf(columns: readonly Column[]): string {
  const values = columns.map(([, name]) => `ifnull(sha2(${quoteName(name)}, 256), '-')`);
  return `left(sha2(concat(${values.join(', ')}), 256), 32)`;
}

/** Only column definitions are hashed: a restore may change the definer or the spelling of other objects. */
function describeSchema(catalog: readonly Part[]): Digest[] {
  const parts = catalog.filter(
    ({ kind, name, table }) => !['role', 'grants to'].includes(kind) && ![name, table].includes(MARKER_TABLE),
  );
  const tables = new Set(parts.filter(({ kind }) => kind === 'table').map(({ name }) => name));
  const objects = groupBy(
    parts.filter(({ kind, table }) => kind !== 'table' && (table === '' || tables.has(table))),
    ({ kind, name, table }) => [kind, name, table && `of ${table}`].filter(Boolean).join(' '),
  );
  return [
    ...[...tables].map((name): Digest => ({ kind: 'table', name })),
    ...[...objects].map(([name, all]): Digest => {
      const definitions = all.filter(({ kind }) => kind === 'columns').map(({ text }) => text);
      return { kind: 'object', name, value: sha256(definitions.sort().join('\n')) };
    }),
  ];
}
