// The objects of a database as plain values, and how two of them differ, for the checks of a workload of one's own.
import { differencesBetween } from '../../lab/swarm/differences.ts';
import type { Objects } from '../../lab/swarm/inventory.ts';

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
