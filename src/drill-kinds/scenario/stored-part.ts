// A part of a stored backup in a TypeScript drill. It becomes the same restore target as an entry of
// `restore` in a drill file.
import { text } from 'node:stream/consumers';
import type { Volume } from '../../lab/containers/volume.ts';
import { DUMPS } from '../../databases/all.ts';
import { runsSql } from '../../databases/recognise.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { asWritten } from '../../project/compose/names.ts';
import type { DumpTarget, FilesTarget } from '../../project/drill-file/targets.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { usersOf } from '../../project/mounts/lookup.ts';
import { openStoredDump } from '../../pipeline/restore/load-dumps.ts';
import { type DatabaseTarget, noSqlServer } from '../../pipeline/verify/baseline/stack/stack-database.ts';

/** The full name of a volume, the path of a bind mount, or a database service. */
export type Destination = string | ServiceFacts;

export interface ScenarioSession extends Session {
  /** `--at` of the run. Default: the newest backup. */
  readonly at: string | undefined;
}

export type FindPart = (
  destination: Destination,
  session: Pick<ScenarioSession, 'stacks' | 'at'>,
) => Promise<StoredTarget>;

/** The restore of a stack that is in progress. */
export interface RestoreSession {
  /** @internal */
  restorePart(find: FindPart, target: Volume | DatabaseTarget): Promise<void>;
}

/**
 * A directory or dump of a stored backup. A stack's `restoreInto` accepts it like an artifact that the drill
 * made itself.
 */
export interface StoredPart<Target> {
  /** Its path in the backup. */
  readonly name: string;
  /** For an object that wraps this part: pass on both arguments that the stack gives to the wrapper's `restoreInto`. */
  restoreInto(target: Target, session?: RestoreSession): Promise<void>;
}

/** A part as `storedBackup` returns it. */
export interface UnwrappedPart<Target> extends StoredPart<Target> {
  /** @internal Looks it up in the backup. @throws DrillError `usage` for the wrong kind of destination */
  readonly findFor: FindPart;
}

const unwrapped = new WeakSet<object>();

/** @param misplaced returns the error for a restore without a stack */
export function newStoredPart<Target extends Volume | DatabaseTarget>(
  name: string,
  misplaced: () => Error,
  findFor: FindPart,
): UnwrappedPart<Target> {
  const restoreInto = (target: Target, session?: RestoreSession): Promise<void> =>
    session ? session.restorePart(findFor, target) : Promise.reject(misplaced());
  unwrapped.add(restoreInto);
  return { name, restoreInto, findFor };
}

/** False for a wrapper, also for `{ ...part, restoreInto }`: its own function has to run. */
export const isStoredPart = (one: { readonly restoreInto: object }): one is UnwrappedPart<unknown> =>
  'findFor' in one && unwrapped.has(one.restoreInto);

interface Part {
  readonly path: string;
  readonly from: StoreSource;
}

export const filesTarget = (
  source: string,
  { readOnly, ...part }: Part & { readonly readOnly?: boolean },
  stacks: readonly StackFacts[],
): FilesTarget => ({
  kind: 'files',
  name: source.startsWith('/') ? source : asWritten(source, stacks),
  source,
  services: usersOf(source, stacks),
  ...(readOnly && { isReadOnly: true }),
  ...part,
});

/** @throws DrillError `usage` for roles of another database than Postgres */
export function dumpTarget(
  service: ServiceFacts,
  { roles, database, ...part }: Part & { readonly roles?: string; readonly database?: string },
  stacks: readonly StackFacts[],
): DumpTarget {
  if (!runsSql(service)) throw noSqlServer(service);
  if (roles !== undefined && !DUMPS[service.database].hasRolesApart)
    throw usage(
      `${service.name}: \`roles\` works only for Postgres, and this service runs another database`,
      'Remove `roles`.',
    );
  return {
    kind: 'dump',
    name: asWritten(service.fullName, stacks),
    service,
    services: [service.fullName],
    database: service.database,
    databaseName: database,
    roles,
    file: undefined,
    ...part,
  };
}

/**
 * Returns the servers whose backup has no passwords. `pg_dumpall --no-role-passwords` omits them, and managed
 * databases require that option.
 */
export async function findNewAccounts(stored: readonly StoredTarget[]): Promise<Set<string>> {
  const servers = new Set<string>();
  for (const { target, roles } of stored) {
    if (target.kind !== 'dump') continue;
    const sql = roles ? await text((await openStoredDump(roles)).stream) : '';
    if (!/\bPASSWORD '/.test(sql)) servers.add(target.service.fullName);
  }
  return servers;
}
