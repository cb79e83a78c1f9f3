// Asks the database of a service, whichever server it is.
import type { Counted } from '../model/contents.ts';
import { minutes, type Seconds } from '../support/clock.ts';
import { usage } from '../support/errors.ts';
import type { SqlKind } from './all.ts';
import type { RowSource } from './common/row-source.ts';
import { sqlServerOf } from './recognise.ts';
import type { ServerRef } from './sql-server.ts';

export interface DatabaseRef extends ServerRef {
  readonly kind: SqlKind;
  /** How long the statement may take. Default 10 minutes: without statistics, a new server reads whole tables. */
  readonly limit?: Seconds;
}

const LIMIT = minutes(10);

/**
 * Runs one statement that a user wrote, without the right to write.
 * Times are in UTC, as ISO 8601 has them; one without a time zone is taken to be in it.
 * @returns its only value; null for NULL, and if there is no row
 * @throws DrillError `query-failed`, a finding with the server's reason; `usage` for SQL that can't run or has several values
 */
export async function queryDatabase(
  { kind, limit = LIMIT, ...server }: DatabaseRef,
  sql: string,
): Promise<string | null> {
  const [value, ...others] = await sqlServerOf(kind).query(server, sql, limit);
  if (others.length > 0)
    throw usage(
      `the query "${sql}" returned more than one value`,
      'Under `expect` in the drill file, change this query so that it returns one column of one row, e.g. count(*).',
    );
  return value?.replace(/^(\d{4,}-\d\d-\d\d) (\d\d:\d\d:\d\d(?:\.\d+)?)(?:\+00)?$/, '$1T$2Z') ?? null;
}

/**
 * Counts what a server contains that started with restored files: as `counted` of a dump that was loaded.
 * @throws DrillError `postgres-failed`, `mariadb-failed`; as `findServer`
 */
export const countDatabase = ({ kind, ...server }: DatabaseRef): Promise<Counted> =>
  sqlServerOf(kind).count(server);

/** Returns all databases of a server, for a check that reads their rows. @throws as `findServer` */
export const openRows = ({ kind, swarm, service }: DatabaseRef): Promise<RowSource[]> =>
  sqlServerOf(kind).openRows({ swarm, service });
