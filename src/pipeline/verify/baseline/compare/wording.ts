// The words for rows, definitions and privileges that differ from the baseline.
import type { Aspect } from '../../../../model/aspect.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

/** The first few of `total` names. */
export type Names = { names: readonly string[]; total: number };

export const listNames = ({ names, total }: Names): string =>
  names.map((name) => (/\p{Cc}/u.test(name) ? JSON.stringify(name) : name)).join(', ') +
  (total > names.length ? ` and ${total - names.length} more` : '');

export const declareLost = (aspect: Aspect): string =>
  `If the application does not depend on this, declare \`loses: ['${aspect}']\` in the drill`;

/** `database` is its name in a sentence: `database shop`. `advice` comes from its reader. */
type InDatabase = { database: string; advice?: string | undefined };
/** A table without a name has the keys of a key-value server. */
type Rows = InDatabase & { table: string; rows: number; of: number };
type Definition = InDatabase & { name: string };
type Account = InDatabase & { account: string };

function share({ table, rows, of, database }: Rows): string {
  const all = table === '' ? count(of, 'key') : `${count(of, 'row')} of table ${table}`;
  return `${rows === of && of > 1 ? 'all' : `${rows} of`} ${all} in ${database}`;
}

const CHECK_OPTIONS = 'Check the options of the dump command';

export const found = defineFindings({
  'database-not-restored': ({ database, advice, ...tables }: InDatabase & Names) => ({
    text: `${database} was not restored${tables.total > 0 ? ` (tables: ${listNames(tables)})` : ''}`,
    advice: advice ?? 'Check that the backup includes it',
  }),
  'database-unreadable': ({ database, error }: InDatabase & { error: string }) => ({
    text: `the restored ${database} is unreadable (${error})`,
    advice: 'Back it up with its own tool, or stop the application while it is copied',
  }),
  'baseline-unreadable': ({ error }: { error: string }) => `the baseline could not be read: ${error}`,
  'no-tables-to-compare': () => 'the database had no tables before the backup: add test data in `seed`',
  'no-accounts-to-compare': () =>
    'the server has no accounts other than those of its image, or the drill may not read them',

  'table-missing': ({ table, rows, database, advice }: Omit<Rows, 'of'>) => ({
    text: `table ${table} (${count(rows, 'row')}) of ${database} was not restored`,
    advice: advice ?? 'Check that the backup does not exclude it',
  }),
  'rows-lost': (rows: Rows) => ({
    text: `the restore lacks ${share(rows)}`,
    advice: rows.advice ?? 'Check that the backup makes a new dump each time, and excludes no rows from it',
  }),
  'rows-changed': (rows: Rows) => ({
    text: `the restore changed ${share(rows)}`,
    advice:
      rows.advice ??
      'Check the character set of the dump, and any step that edits it. `docker exec -t` changes its line endings',
  }),
  'rows-added': ({ table, rows, database }: Omit<Rows, 'of'>) => ({
    text: `table ${table} in ${database} has ${count(rows, 'row')} that the baseline does not have`,
    advice:
      'Check that the restore starts from an empty database, and that nothing writes to it between the baseline and the backup',
  }),
  'counter-lower': ({ name, database, advice }: Definition) => ({
    text: `${name} in ${database} is lower than before the backup`,
    advice: `${advice ?? 'Check that the backup includes it'}. ${declareLost('sequences')}`,
  }),

  'definition-missing': ({ name, database, advice }: Definition) => ({
    text: `${name} in ${database} was not restored`,
    advice: `${advice ?? CHECK_OPTIONS}. ${declareLost('schema')}`,
  }),
  'definition-differs': ({ name, database, difference, advice }: Definition & { difference: string }) => ({
    text: `the definition of ${name} in ${database} has changed${difference && ` (${difference})`}`,
    advice: `${advice ?? CHECK_OPTIONS}. ${declareLost('schema')}`,
  }),
  'definition-added': ({ name, database }: Definition) => ({
    text: `${name} in ${database} was not there before`,
    advice: `Check that the restore starts from an empty database. ${declareLost('schema')}`,
  }),
  'line-endings-changed': ({ name, database }: Definition) => ({
    text: `the line endings in ${name} in ${database} have become CR LF`,
    advice:
      'The dump has passed through a terminal: remove `-t` from `docker exec -t`, or add `-T` to `docker compose exec`',
  }),
  'comments-changed': ({ database, ...comments }: InDatabase & Names) =>
    `${database} differs in ${count(comments.total, 'comment')}: ${listNames(comments)}`,
  'defaults-changed': ({ name, database, advice }: Definition) => ({
    text: `${name} of ${database} has changed, which affects only new tables`,
    advice,
  }),

  'account-missing': ({ account, database, advice }: Account) => ({
    text: `the account ${account}, which a service uses, is missing from the server of ${database}`,
    advice: `${advice}. ${declareLost('roles and grants')}`,
  }),
  'privileges-lost': ({ account, database, advice, ...lost }: Account & Names) => ({
    text: `the account ${account}, which a service uses, has lost privileges in ${database}: ${listNames(lost)}`,
    advice: `${advice}. ${declareLost('roles and grants')}`,
  }),
  'password-rejected': ({ account, origins }: { account: string; origins: readonly string[] }) => ({
    text: `the database account ${account} no longer accepts the password that the services are configured with (that password is set in: ${origins.join('; ')})`,
    advice: `Back up the accounts with their passwords. ${declareLost('roles and grants')}`,
  }),
  'password-hash-changed': (accounts: Names) => `the password hash of ${listNames(accounts)} has changed`,
  'password-untested': (accounts: Names) => ({
    text: `the password hash of ${listNames(accounts)} has changed, and no variable or secret of a service has the password to test it`,
    advice: `Restore the accounts with their hashes. ${declareLost('roles and grants')}`,
  }),
  'grants-changed': ({ database, ...grants }: InDatabase & Names) => ({
    text: `${database} differs in ${count(grants.total, 'role, owner or grant', 'roles, owners or grants')}: ${listNames(grants)}`,
    advice: declareLost('roles and grants'),
  }),
});

/** The detail of a check of a database that passes. */
export const allEqual = (tables: number, rows: number): string =>
  `${count(tables, 'table')} with ${count(rows, 'row')}, all equal`;
