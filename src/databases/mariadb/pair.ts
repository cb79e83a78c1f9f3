// The transactions that a backup job drill commits in MariaDB or MySQL during the job.
import { PAIR_COLUMNS, PAIR_TABLES, type PairScript } from '../common/pair.ts';
import { quoteText } from './sql.ts';

/** A dump without locks reads one small table after the other faster than the server commits. These rows delay it. */
const PADDING = [1, 2, 3, 4].map((row) => `(' ${row}', 0, repeat('.', 500000))`).join(', ');

export function pairScript(service: string): PairScript {
  const key = quoteText(service);
  const [first, second] = PAIR_TABLES;
  const create = (table: string): string =>
    `CREATE TABLE IF NOT EXISTS ${table} (${PAIR_COLUMNS}, padding mediumtext CHARACTER SET ascii) ENGINE = InnoDB;
      INSERT IGNORE INTO ${table} VALUES (${key}, 0, NULL)${table === first ? `, ${PADDING}` : ''};`;
  return {
    create: `SET sql_mode = '', lock_wait_timeout = 30, autocommit = 1; ${PAIR_TABLES.map(create).join(' ')}
      SELECT @@innodb_flush_log_at_trx_commit = 0 AND current_user() LIKE 'root@%';`,
    // One statement locks both tables at once, so it can't deadlock with LOCK TABLES, or commit under that lock.
    write: (needsFlush, counter) =>
      `SET autocommit = 1; UPDATE ${first} a, ${second} z SET a.counter = ${counter}, z.counter = ${counter} WHERE a.service = ${key} AND z.service = ${key};` +
      (needsFlush === '1' ? ' FLUSH LOCAL ENGINE LOGS;' : ''),
  };
}
