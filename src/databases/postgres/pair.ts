// The transactions that a backup job drill commits in Postgres during the job.
import { quoteLiteral } from '../../support/sql.ts';
import { PAIR_COLUMNS, PAIR_TABLES, type PairScript } from '../common/pair.ts';
import { MARKER_TABLE } from '../common/reading.ts';

/** A smart shutdown waits for every session, and refuses new ones. */
const WRITES_PER_SESSION = 50;

/** The lock timeout is below `deadlock_timeout`, so that the server never ends the job's session instead. */
const SETTINGS = `SET LOCAL lock_timeout = '50ms'; SET LOCAL synchronous_commit = local;`;

const BESIDE_MARKERS = `FROM (SELECT relnamespace::regnamespace::text AS schema, relowner FROM pg_class
  WHERE relname = '${MARKER_TABLE}' AND NOT pg_is_in_recovery() LIMIT 1) AS markers`;

/** The tables get the schema, owner and privileges of the markers: whatever dumps those can dump them. */
export function pairScript(service: string): PairScript {
  const key = quoteLiteral(service);
  const create = (table: string): string => `
    SELECT format('CREATE TABLE IF NOT EXISTS %1$s (${PAIR_COLUMNS}); GRANT SELECT ON %1$s TO PUBLIC; INSERT INTO %1$s VALUES (%3$L, 0) ON CONFLICT DO NOTHING; ALTER TABLE %1$s OWNER TO %2$I',
      schema || '.${table}', pg_get_userbyid(relowner), ${key}) ${BESIDE_MARKERS} \\gexec`;
  return {
    create: `SET default_transaction_read_only = off; SET lock_timeout = '30s'; ${PAIR_TABLES.map(create).join('')}
      SELECT schema ${BESIDE_MARKERS};`,
    write(schema, counter) {
      const updates = PAIR_TABLES.map(
        (table) => `UPDATE ${schema}.${table} SET counter = ${counter} WHERE service = ${key};`,
      );
      const reconnect = counter % WRITES_PER_SESSION === 0 ? '\\connect\n' : '';
      return `${reconnect}BEGIN; ${SETTINGS} ${updates.join(' ')} COMMIT;`;
    },
  };
}
