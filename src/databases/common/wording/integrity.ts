// The sentences for what a database's own checker finds. None has the server's own message, which may quote rows.
import { defineFindings } from '../../../model/finding.ts';

interface Damage {
  readonly subject: string;
  readonly table: string;
}

interface Gap {
  /** None for system catalogs. */
  readonly tables: readonly string[];
  readonly more: number;
}

const damage = ({ subject, table }: Damage, reason: string): string =>
  `${subject}: table ${table} is damaged: ${reason}`;

const gap = ({ tables, more }: Gap, reason: string): string =>
  `${tables.length === 0 ? 'system catalogs' : tables.join(', ')}${more > 0 ? ` and ${more} more` : ''} (${reason})`;

const DAMAGES = {
  'table-rows-unreadable': (one: Damage) => damage(one, 'some rows cannot be read'),
  'table-corrupt': (one: Damage & { checker?: string | undefined }) =>
    damage(
      one,
      one.checker === 'amcheck'
        ? 'amcheck found corrupt rows or pages'
        : 'CHECK TABLE reports corrupt or missing data',
    ),
  'table-index-corrupt': (one: Damage & { index?: string | undefined }) =>
    damage(one, `index ${one.index} is corrupt`),
  'table-page-corrupt': (one: Damage) => damage(one, 'the server logged a corrupt page'),
  'table-crashes-server': (one: Damage) => damage(one, 'the server crashed while reading it'),
};

/** Why some tables were not checked in full. */
const GAPS = {
  'integrity-out-of-time': (some: Gap) => gap(some, 'the time budget ran out'),
  'integrity-session-ended': (some: Gap) => gap(some, 'the session of the checker ended early'),
  'integrity-checker-interrupted': (some: Gap) => gap(some, 'the server has interrupted the checker'),
  'integrity-checker-failed': (some: Gap & { sqlState?: string | undefined }) =>
    gap(
      some,
      some.sqlState === undefined
        ? 'the checker returned no result'
        : `the checker failed with SQLSTATE ${some.sqlState}`,
    ),
  'integrity-amcheck-unavailable': (some: Gap) =>
    gap(
      some,
      'amcheck is not available; it needs Postgres 14 with the contrib modules, a superuser, and a server that is not a standby',
    ),
  'integrity-engine-unsupported': (some: Gap) => gap(some, 'the storage engine has no checker'),
  'integrity-plugin-missing': (some: Gap) => gap(some, 'this image lacks a plugin or collation'),
  'integrity-privilege-missing': (some: Gap) => gap(some, 'the account lacks a privilege'),
  'integrity-database-inaccessible': (some: Gap) => gap(some, 'the database cannot be opened'),
  'integrity-index-out-of-order': (some: Gap) =>
    gap(some, 'a text index is out of order, perhaps because this image has another collation version'),
  'integrity-table-needs-upgrade': (some: Gap) =>
    gap(some, 'the table needs an upgrade to this server version'),
  'integrity-table-locked': (some: Gap) => gap(some, 'the application has locked the table'),
  'integrity-table-dropped': (some: Gap) => gap(some, 'the application has dropped or renamed the table'),
};

export type DamageCode = keyof typeof DAMAGES;
export type GapCode = keyof typeof GAPS;

export const found = defineFindings({ ...DAMAGES, ...GAPS });

export const OTHER_INDEXES = 'indexes that are not B-trees';
export const TABLES_WITHOUT_FILES = 'tables without data files';
