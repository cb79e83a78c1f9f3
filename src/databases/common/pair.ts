// The two tables that a backup job drill writes to during the job. Each transaction sets a counter in both.
import { OWN_SCHEMA } from '../../model/own-writes.ts';

/** Each has one row for each service that writes, since a replica also gets the row of its primary. */
export const PAIR_TABLES = [`${OWN_SCHEMA}_a`, `${OWN_SCHEMA}_z`] as const;

export const PAIR_COLUMNS = 'service varchar(150) PRIMARY KEY, counter integer NOT NULL';

/** The requests that write the counters of one service, in one database. */
export interface PairScript {
  /** Creates the tables and their rows. It prints nothing if the database accepts no writes. */
  readonly create: string;
  /**
   * Returns a transaction that sets both counters, and is on disk when it is acknowledged. It must never make
   * another session fail.
   * @param created the line that `create` has printed
   */
  readonly write: (created: string, counter: number) => string;
}

export interface PairRow {
  readonly table: string;
  readonly service: string;
  readonly counter: number;
}
