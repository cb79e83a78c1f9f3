// Checks all databases of a Postgres server with amcheck. It calls the same functions as pg_amcheck, which not every image has, and
// which would leave the extension installed.
import { isAboutData, reportsDamage } from '../../../support/own-question.ts';
import { quoteIdentifier } from '../../../support/sql.ts';
import {
  type CheckedTable,
  type CheckerSession,
  damaged,
  type Integrity,
  type Probe,
  type Problem,
  runProbes,
  unchecked,
  withErrorsInOutput,
} from '../../common/integrity.ts';
import { type GapCode, OTHER_INDEXES } from '../../common/wording/integrity.ts';
import { listDatabases } from '../counted.ts';
import { labelOf } from '../row-source.ts';
import {
  failureOf,
  findServer,
  type PostgresServer,
  type PostgresService,
  psql,
  runClient,
  selectRow,
} from '../server.ts';
import { type Index, listTables, type Table } from './relations.ts';

const CHECKER = 'amcheck';

/** Does not notice a table page that is all zeros: Postgres treats it as unused. @throws as `findServer`, `listTables` */
export async function checkPostgres(service: PostgresService, deadline: number): Promise<Integrity> {
  const server = await findServer(service);
  const tables: CheckedTable[][] = [];
  let otherIndexes = 0;
  for (const database of await listDatabases(server)) {
    const listed = await listTables(server, database).catch(failureOf);
    if (!Array.isArray(listed)) {
      if (isAboutData(listed)) throw listed;
      const problem = unchecked('integrity-database-inaccessible');
      tables.push([{ name: `${database}.*`, isSystem: false, problem }]);
      continue;
    }
    otherIndexes += listed.flatMap(({ indexes }) => indexes).filter(({ isBtree }) => !isBtree).length;
    const planned = listed.map((table) => ({
      name: labelOf(server, database, table.schema, table.name),
      isSystem: table.isSystem,
      probes: probesOf(table),
    }));
    tables.push(await runProbes(sessionIn(server, database), planned, deadline));
  }
  const excluded = [{ what: OTHER_INDEXES, count: otherIndexes }];
  return { checker: CHECKER, tables: tables.flat(), excluded };
}

/**
 * The transaction is never committed, so the extension disappears however the session ends. Any statement may fail, as on a standby
 * or without a superuser: the rows are still read then. As a replica, the session fires no event triggers.
 */
const SET_UP = `SELECT 'session ' || pg_backend_pid();
  SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('jit', 'transaction_timeout', 'idle_in_transaction_session_timeout', 'row_security');
  SET zero_damaged_pages = off; SET ignore_checksum_failure = off; SET session_replication_role = replica;
  BEGIN ISOLATION LEVEL READ COMMITTED;
  \\set ON_ERROR_ROLLBACK on
  CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA pg_catalog;
  ALTER EXTENSION amcheck UPDATE;
  \\set ON_ERROR_ROLLBACK off
  SELECT coalesce((SELECT nspname FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE extname = 'amcheck'), 'pg_catalog') AS amcheck \\gset
  SAVEPOINT probe;`;

const SETTINGS = {
  default_transaction_read_only: 'off',
  search_path: 'pg_catalog',
  statement_timeout: 0,
  lock_timeout: '10s',
  log_min_messages: 'panic',
  lc_messages: 'C',
};

function sessionIn(server: PostgresServer, database: string): CheckerSession {
  const argv = withErrorsInOutput([...psql(database), '-v', 'ON_ERROR_STOP=0', '-v', 'VERBOSITY=verbose']);
  return {
    setUp: SET_UP,
    run: (input, read) => runClient(server, argv, { settings: SETTINGS, input, read }),
    terminate: (id) => selectRow(server, { ended: `pg_catalog.pg_terminate_backend(${id})` }),
  };
}

const probesOf = ({ schema, name, heaps, indexes }: Table): Probe[] => [
  // This decompresses each value, which amcheck does not.
  probe(
    `SELECT 'intact', sum(octet_length(ROW(t.*)::text)) FROM ONLY ${quoteIdentifier(schema)}.${quoteIdentifier(name)} t`,
    () => damaged('table-rows-unreadable'),
  ),
  ...heaps.map((oid) =>
    probe(
      `SELECT coalesce('corrupt: ' || min(msg), 'intact') FROM :"amcheck".verify_heapam(${oid}::oid, on_error_stop := true, check_toast := true)`,
      () => damaged('table-corrupt', { checker: CHECKER }),
    ),
  ),
  ...indexes.filter(({ isBtree }) => isBtree).map(probeIndex),
];

const probeIndex = ({ oid, name, isPlain, maySortDifferently }: Index): Probe =>
  probe(`SELECT 'intact', :"amcheck".bt_index_check(${oid}::oid, ${isPlain})`, (message) =>
    maySortDifferently && message.includes('invariant violated')
      ? unchecked('integrity-index-out-of-order')
      : damaged('table-index-corrupt', { index: name }),
  );

/** SQLSTATE data_corrupted and index_corrupted. */
const CORRUPTED = /^XX00[12]$/;
/** Internal and I/O errors. They are also raised for a dropped table or a missing library, so the message decides. */
const AMBIGUOUS = /^(?:XX|58)/;
const BAD_VALUE = /invalid memory alloc|invalid compression method|MultiXactId/;
const REASONS: Readonly<Record<string, GapCode>> = {
  '42883': 'integrity-amcheck-unavailable',
  '42501': 'integrity-privilege-missing',
  '42P01': 'integrity-table-dropped',
  '55P03': 'integrity-table-locked',
};

/** The rollback clears an error, and releases the locks. */
const probe = (select: string, onDamage: (message: string) => Problem): Probe => ({
  sql: `${select}; ROLLBACK TO probe;`,
  judge(printed) {
    const [, state, message = ''] = /\bERROR: +([0-9A-Z]{5}): (.*)/.exec(printed) ?? [];
    if (state === undefined) {
      if (/^corrupt: /m.test(printed)) return onDamage('');
      return /^intact\b/m.test(printed) ? undefined : unchecked('integrity-checker-failed');
    }
    const words = message.replaceAll(/"[^"]*"/g, '');
    if (CORRUPTED.test(state) || (AMBIGUOUS.test(state) && (reportsDamage(words) || BAD_VALUE.test(words))))
      return onDamage(words);
    const reason = REASONS[state];
    return reason ? unchecked(reason) : unchecked('integrity-checker-failed', { sqlState: state });
  },
});
