// The rows and objects of a database as plain values, and how two of them differ.
import { count } from '../../support/count.ts';
import { differencesBetween } from '../../lab/swarm/differences.ts';
import type { Objects } from '../../lab/swarm/inventory.ts';

export interface DatabaseContents {
  readonly rows: DatabaseRows;
  /** Undefined before Postgres 14, whose catalogs don't say what their columns refer to. */
  readonly objects: DatabaseObjects | undefined;
}

export interface TableRows {
  readonly count: number;
  /** The same for the same rows in any order; null for a table that is too large to read. */
  readonly hash: string | null;
  /** How many rows are writes of the drill itself; they are in neither of the others. */
  readonly own: number;
}

export interface DatabaseRows {
  /** By the name of the table, with its schema unless that is `public`. */
  readonly tables: Readonly<Record<string, TableRows>>;
  readonly sequences: Readonly<Record<string, number>>;
}

/** The objects of a database: each is in both parts, if it has an owner or privileges. */
export interface DatabaseObjects {
  /** Definitions: tables, functions, types, policies, publications, comments, settings of the database … */
  readonly schema: Objects;
  /** Roles, memberships, settings of roles, owners and privileges. */
  readonly grants: Objects;
}

/** How two databases differ, one sentence a difference: what their objects are, and who may do what with them. */
export interface DatabaseDifferences {
  /** One sentence for each object that is missing, new or changed, and for each column of the catalog that differs. */
  readonly schema: readonly string[];
  /** The same for roles, owners and privileges, of objects that are in both databases. */
  readonly grants: readonly string[];
}

/** Compares the catalog objects of two databases, by their names; the order of objects makes no difference. */
export function compareDatabases(before: DatabaseObjects, now: DatabaseObjects): DatabaseDifferences {
  const isInBoth = (name: string): boolean => name in before.schema === name in now.schema;
  const ofBoth = (objects: Objects): Objects =>
    Object.fromEntries(Object.entries(objects).filter(([name]) => isInBoth(name)));
  return {
    schema: differencesBetween('schema', before.schema, now.schema),
    grants: differencesBetween('access', ofBoth(before.grants), ofBoth(now.grants)),
  };
}

/** Returns one sentence for each table and sequence that differs. A sequence may have gone on: a crash skips numbers. */
export function compareRows(before: DatabaseRows, now: DatabaseRows): string[] {
  const tables = Object.entries(before.tables).flatMap(([name, was]) => {
    const is = now.tables[name];
    if (!is) return [`table ${name} is missing: it had ${count(was.count, 'row')}`];
    if (is.count !== was.count) return [`table ${name}: expected ${was.count} rows, got ${is.count}`];
    const isSame = was.hash === null || is.hash === null || was.hash === is.hash;
    return isSame
      ? []
      : [`table ${name} has the expected ${count(was.count, 'row')}, but some values have changed`];
  });
  const sequences = Object.entries(before.sequences).flatMap(([name, was]) => {
    const is = now.sequences[name];
    return is !== undefined && is >= was
      ? []
      : [`sequence ${name}: expected at least ${was}, got ${is ?? 'none'}`];
  });
  return [...tables, ...sequences];
}
