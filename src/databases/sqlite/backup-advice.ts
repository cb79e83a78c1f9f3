// What a backup of an SQLite database commonly lacks, and why.
import type { Advise } from '../common/reading.ts';

export const advise: Advise = ({ name }) =>
  name.startsWith('PRAGMA ')
    ? '`.dump` leaves this value out. Back up the copy that `sqlite3 <file> .backup` creates'
    : 'A copy of the database file lacks the changes that are still in its -wal file. Back up the copy that `sqlite3 <file> .backup` creates';
