// The objects of a database as plain values, for the checks of a workload of one's own.
import type { Objects } from '../../lab/swarm/inventory.ts';

/** The objects of a database: each is in both parts, if it has an owner or privileges. */
export interface DatabaseObjects {
  /** Definitions: tables, functions, types, policies, publications, comments, settings of the database … */
  readonly schema: Objects;
  /** Roles, memberships, settings of roles, owners and privileges. */
  readonly grants: Objects;
  /** @internal `schema` with its expressions as the server prints them after a restore, if the session could find that out. */
  readonly reprinted?: Objects;
}
