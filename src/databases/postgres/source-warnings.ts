// What is wrong with the server that is backed up, said while it still exists: a standby that is behind its primary.
import { type PostgresServer, selectRow } from './server.ts';
import { utcText } from './wal-position.ts';

/** Returns how far a standby is behind; nothing for one that is not, and for a primary. */
export async function readStandbyWarnings(server: PostgresServer): Promise<string[]> {
  const { standby, behind, last } = await selectRow(server, {
    standby: 'pg_is_in_recovery()',
    behind: `CASE WHEN pg_is_in_recovery() THEN
      (SELECT pg_wal_lsn_diff(greatest(latest_end_lsn, flushed_lsn), pg_last_wal_replay_lsn()) FROM pg_stat_wal_receiver WHERE status = 'streaming') END`,
    last: utcText('pg_last_xact_replay_timestamp()'),
  });
  if (standby !== 't' || (behind !== '' && Number(behind) <= 0)) return [];
  const state =
    behind === ''
      ? 'without a connection to its primary'
      : `that has not replayed the last ${behind} bytes of WAL`;
  const { service } = server.service;
  return [`${service}: is a standby ${state}: its last transaction is from ${last || 'an unknown time'}`];
}
