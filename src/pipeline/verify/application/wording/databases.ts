// The sentences of the check that the application sets up no new database.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

interface Created {
  readonly subject: string;
  readonly database: string;
}

const advise = ({ subject, database }: Created): string =>
  `If the dump was made from ${database}, add \`database: ${database}\` to the restore target ${subject}, so that the dump is loaded into that database. Otherwise, make the backup job dump ${database}. If ${database} needs no backup, accept this as expected`;

export const found = defineFindings({
  'database-created-after-restore': ({ subject, database }: Created) => ({
    text: `${subject}: the application set up the database ${database} after the restore, so none of its data is from the backup`,
    advice: advise({ subject, database }),
  }),
  'dump-loaded-into-unused-database': ({
    subject,
    database,
    loadedInto,
  }: Created & { loadedInto: string }) => ({
    text: `${subject}: the dump was loaded into the database ${loadedInto}, but during the drill the application created similar tables in the database ${database}, so it seems to use ${database} instead`,
    advice: advise({ subject, database }),
  }),
  'no-database-has-tables': () => 'no database has tables',
});

export const describeExisting = (existing: number, all: number): string =>
  `${existing} of ${count(all, 'database')} existed before the application started`;
