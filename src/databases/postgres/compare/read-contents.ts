// What a drill in TypeScript compares of a database of Postgres.
import { DRILL_WRITE } from '../../../model/own-writes.ts';
import type { Objects } from '../../../lab/swarm/inventory.ts';
import type { DatabaseContents } from '../../common/contents.ts';
import type { Snapshot } from '../snapshot.ts';
import { readDatabaseObjects } from './catalog.ts';
import { readDatabaseRows } from './rows.ts';
import { type SqlQuery, STABLE_SESSION } from './session.ts';

/** Reads everything in one transaction, so that it is of the same moment. */
export async function readPostgres(snapshot: Pick<Snapshot, 'query'>): Promise<DatabaseContents> {
  const asJson = (sql: string): string => `SELECT to_jsonb(q) FROM (${sql}) AS q;`;
  await snapshot.query(asJson(STABLE_SESSION));
  // Rolling back releases the locks: the server has room for some thousand, and a table takes one for each of its indexes, too.
  const query: SqlQuery = (sql) => snapshot.query(`SAVEPOINT q; ${asJson(sql)} ROLLBACK TO q; RELEASE q;`);
  const [server] = await query<{ isKnown: boolean }>(
    `SELECT current_setting('server_version_num')::int >= 140000 AS "isKnown"`,
  );
  return {
    rows: await readDatabaseRows(query, { own: DRILL_WRITE }),
    objects: server?.isKnown ? await readDatabaseObjects(query) : undefined,
  };
}

export const withoutPasswords = (grants: Objects): Objects =>
  Object.fromEntries(
    Object.entries(grants).map(([name, found]) => [
      name,
      name.startsWith('pg_authid ')
        ? { ...(found as object), rolpassword: Boolean((found as Objects)['rolpassword']) }
        : found,
    ]),
  );
