// The words of the integrity check as a whole. Those for single tables are in databases/common/wording/integrity.ts.
import { defineFindings } from '../../../../model/finding.ts';
import { formatSeconds } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';

interface Account {
  /** Set if the server may have tables that this account cannot see. */
  readonly account?: string | undefined;
}

interface Progress extends Account {
  readonly checker: string;
  readonly checkedTables: number;
  readonly tables: number;
  readonly budgetSeconds: number;
}

/** `unchecked` has the text of each finding about tables that were not checked in full. */
type Incomplete = Progress & { readonly unchecked: readonly string[] };

export const found = defineFindings({
  'integrity-no-tables': (params: Account) => `the database has no tables${visibleTo(params)}`,
  'integrity-check-incomplete': (params: Incomplete & { subject: string }) =>
    `${params.subject}: ${describeIncomplete(params)}`,
});

export const nameCheck = (name: string): string => `${name}: the database files are intact`;

export const DOES_NOT_PROVE =
  'that no row is missing, or that values are unchanged in pages without checksums';

const visibleTo = ({ account }: Account): string =>
  account === undefined ? '' : ` that account ${account} can see`;

export const describeProgress = ({
  checker,
  checkedTables,
  tables,
  budgetSeconds,
  account,
}: Progress): string =>
  `${checker} checked ${checkedTables} of ${count(tables, 'table')}${visibleTo({ account })} within a budget of ${formatSeconds(budgetSeconds)}`;

export const describeIncomplete = (params: Incomplete): string =>
  `${describeProgress(params)}; not fully checked: ${params.unchecked.join('; ')}`;

export const summariseDamage = (first: string, more: number): string =>
  more > 0 ? `${first} (and ${count(more, 'more table')})` : first;
