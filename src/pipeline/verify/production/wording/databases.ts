// The words of the check that compares databases with production's manifest. Those about single tables are in trends/wording/.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';
import { FIX_MANIFEST } from './manifests.ts';

interface Uncounted {
  readonly subject: string;
  readonly reason: string;
}

export const found = defineFindings({
  'production-database-missing': (one: { subject: string; database: string; tables: number; rows: number }) =>
    `the database ${one.database} (${one.subject}) is missing: production had ${count(one.tables, 'table')} with ${count(one.rows, 'row')} in it`,
  'production-data-not-restored': ({ subject }: { subject: string }) =>
    `the data of ${subject} is missing: production had it, and the drill does not restore it`,
  'database-not-counted-in-production': ({ subject, reason }: Uncounted) =>
    `${subject} is not fully compared with production: not counted in production: ${reason}`,
  'production-database-not-fully-counted': ({ subject, reason }: Uncounted) => ({
    text: `the manifest failed to count all of ${subject}: ${reason}`,
    advice: FIX_MANIFEST,
  }),
  'database-not-counted-after-restore': ({ subject, reason }: Uncounted) =>
    `${subject} is not fully compared with production: not counted after the restore: ${reason}`,
  'no-restored-table-in-manifest': () => 'the manifest has no table that this drill restores',
});

/** Why the drill has not counted a restored database, if no program gives a reason. */
export const UNCOUNTED = {
  partOnly: 'only a part of its files was restored',
  outOfTime: 'other files have used up the time budget',
  inconclusive: 'the file kept changing, or counting timed out',
} as const;

export const WITHOUT_COUNT = 'some tables have neither a row count nor an estimate';

export const DATABASES_CHECK = {
  name: 'no database, table or row is missing compared with production',
  doesNotProve: "that each row has production's values: only their number is compared",
} as const;

export const describeComparedCounts = (counts: number, estimated: number): string =>
  `compared ${count(counts, 'count')} with production${estimated > 0 ? `; ${estimated} of them estimated or unknown` : ''}`;
