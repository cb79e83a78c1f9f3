// Reads one Postgres database for the exact comparison: rows, sequences, definitions, grants and effective privileges.
import { forEachLine } from '../../../support/for-each-line.ts';
import { Reading, type ReadOptions } from '../../common/reading.ts';
import { advise } from '../backup-advice.ts';
import { selectDefinitions } from '../definitions.ts';
import { type PostgresServer, psql, runClient } from '../server.ts';
import { CATALOG_FACTS, type CatalogFacts, isOfUsers, toCatalogs, toObjects } from './catalog.ts';
import { addCatalog } from './catalog-items.ts';
import { type CatalogRow, selectRows as selectCatalog } from './catalog-rows.ts';
import { CAN_REPRINT, REPRINT } from './reprint.ts';
import { STABLE_SESSION } from './session.ts';
import { COLUMN_DEFINITIONS, MARKERS, selectCounters, selectPrivileges, selectRows } from './statements.ts';

export const SETTINGS = { lock_timeout: '30s', statement_timeout: 0, default_transaction_read_only: 'off' };

/** Older catalogs do not say what their columns refer to. */
const FIRST_WITH_FOREIGN_KEYS = 14;

/** @throws DrillError `postgres-failed`, also if the database does not exist */
export async function readDatabase(
  server: PostgresServer,
  database: string,
  { users, own, excluded }: ReadOptions,
): Promise<Reading> {
  const reading = new Reading(advise, excluded);
  const major = Number.parseInt(server.version);
  const run = (script: string, take: (line: string) => void): Promise<unknown> =>
    runClient(server, psql(database), {
      input: `${STABLE_SESSION} \\g /dev/null\n${script}\n`,
      settings: SETTINGS,
      ownFailure: /does not exist/,
      read: (output) => forEachLine(output, '\n', take),
    });
  const select = async <Row>(script: string): Promise<Row[]> => {
    const rows: Row[] = [];
    await run(script, (line) => rows.push(JSON.parse(line) as Row));
    return rows;
  };
  const isOld = major < FIRST_WITH_FOREIGN_KEYS;
  const data = [
    selectRows(own),
    selectCounters(major),
    MARKERS,
    selectPrivileges(users),
    isOld ? COLUMN_DEFINITIONS : '',
  ].join('\n');
  await Promise.all([
    run(data, (line) => reading.take(line)),
    isOld ? readHashes(reading, select) : readCatalog(reading, select, users),
  ]);
  return reading;
}

type Select = <Row>(script: string) => Promise<Row[]>;

const asJson = (sql: string): string => `SELECT to_jsonb(q) FROM (${sql}) AS q;`;

async function readCatalog(reading: Reading, select: Select, users: readonly string[]): Promise<void> {
  const [reprints, ...facts] = (await select(`SELECT to_json(${CAN_REPRINT}); ${asJson(CATALOG_FACTS)}`)) as [
    boolean,
    ...CatalogFacts[],
  ];
  const catalogs = toCatalogs(facts).map((one) => asJson(selectCatalog(one, { reprints })));
  const script = `BEGIN; ${reprints ? REPRINT : ''}\n${catalogs.join('\n')} ROLLBACK;`;
  const rows = (await select<CatalogRow>(script)).filter(isOfUsers);
  addCatalog(reading, rows, users);
  reading.objects = toObjects(rows, { reprints });
}

/** The hashes that a manifest records. Those with an expression may differ after a good restore. */
async function readHashes(reading: Reading, select: Select): Promise<void> {
  for (const [name, hash] of await select<[string, string]>(
    selectDefinitions(undefined, { withRoles: false }),
  ))
    if (!/^(?:grants|owner|columns) /.test(name))
      reading.addDefinition(name, hash, /^(?:function|foreign key) /.test(name) ? hash : '');
}
