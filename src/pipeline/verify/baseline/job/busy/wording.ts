// The words for a backup that is not safe while the application writes.
import { defineFindings } from '../../../../../model/finding.ts';

type OfCopy = { service: string; server: string; tools: string };

const useTools = ({ tools }: OfCopy): string =>
  `Back it up with ${tools}, or stop the server while the job copies its files`;

export const found = defineFindings({
  'backup-inconsistent': ({ database, tools }: { database: string; tools: string }) => ({
    text: `the backup of database ${database} has its tables from different moments: a transaction that was committed during the job was restored in one table and not in the other`,
    advice: `Back up all tables of the database with one call of ${tools}`,
  }),
  'backup-lacks-commit': ({ database }: { database: string }) => ({
    text: `the backup of database ${database} lacks a transaction that was committed before the job began`,
    advice:
      'If the job reads from a replica, let it wait until the replica has caught up. If it copies an archive of logs, let it switch to a new log first',
  }),
  'own-tables-left-out': ({ database }: { database: string }) =>
    `the backup of database ${database} leaves out both tables that the drill wrote to during the job`,
  'job-fails-beside-writes': ({ failure }: { failure: string }) => ({
    text: `the backup job failed while the drill wrote to the database, and succeeded in a second try without writes: ${failure}`,
    advice: 'Make the job work while the application writes, or let it stop the application first',
  }),

  'live-copy': (copy: OfCopy) => ({
    text: `the backup of ${copy.service} is a copy of the files of a running ${copy.server} server, so a restore works only by luck`,
    advice: useTools(copy),
  }),
  'possible-live-copy': (copy: OfCopy) => ({
    text: `the backup of ${copy.service} is a copy of the files of a running ${copy.server} server, and the drill can't tell whether the job held its writes`,
    advice: useTools(copy),
  }),
  'server-read-only': ({ service }: { service: string }) => `${service} accepted no writes during the job`,
  'open-file-copied': ({ subject }: { subject: string }) => ({
    text: `the backup of ${subject} is a raw copy of a database file that the application had open, so a write during the job can damage it`,
    advice: 'Back up the copy that `sqlite3 <file> .backup` creates, or stop the application during the job',
  }),
});
