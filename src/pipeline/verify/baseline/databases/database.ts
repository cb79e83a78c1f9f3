// Records one SQL database and compares it after the restore, for a workload that is not a stack.
import type { SqlKind } from '../../../../databases/all.ts';
import type { Reading } from '../../../../databases/common/reading.ts';
import { sqlServerOf } from '../../../../databases/recognise.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import { finding } from '../../../../support/errors.ts';
import { once } from '../../../../support/once.ts';
import { grantsMatch, rowsMatch, schemaMatches, sequencesContinue } from './database-checks.ts';
import { readDatabases } from './read-databases.ts';

/** One database of a service. swarm-drill signs in with the account that the image created. */
export interface SqlDatabase {
  readonly swarm: Swarm;
  /** Its full name: `shop_db`. */
  readonly service: string;
  readonly kind: SqlKind;
  readonly database: string;
}

/** The rows, sequences, definitions and accounts of a database at one time. */
export interface DatabaseBaseline {
  /** Matches the text of the rows that are not compared. */
  readonly own: RegExp | undefined;
  /** @internal */
  readonly reading: Reading;
}

/**
 * Records a database for `checks.databaseMatches`.
 * @param options.own matches the text of rows that are not compared, such as the drill's own writes. The server evaluates it. Default none
 * @throws DrillError `no-database` if the server does not have it
 */
export async function readDatabaseBaseline(
  target: SqlDatabase,
  { own }: { readonly own?: RegExp } = {},
): Promise<DatabaseBaseline> {
  const reading = await read(target, own);
  if (reading) return { own, reading };
  throw finding(`service ${target.service}: the database ${target.database} does not exist`, {
    code: 'no-database',
  });
}

/**
 * Returns the checks that compare rows, sequences, schema, and roles and grants strictly. They share one reading of the restored database.
 * @param options.own default: that of the baseline
 * @param options.loses aspects that the method declares as lost. Default none
 */
export function databaseMatches(
  target: SqlDatabase,
  baseline: DatabaseBaseline,
  { own = baseline.own, loses = [] }: { readonly own?: RegExp; readonly loses?: readonly Aspect[] } = {},
): Check[] {
  const database = {
    name: 'database',
    label: `database ${target.database}`,
    before: baseline.reading,
    read: once(() => read(target, own)),
    needsTables: true,
    policy: { isStrict: true, loses },
  };
  const hasSequences = baseline.reading.items.some(({ kind }) => kind === 'counter');
  return [
    rowsMatch(database, ['table', 'row']),
    ...(hasSequences ? [sequencesContinue(database)] : []),
    schemaMatches(database, sqlServerOf(target.kind).notCompared),
    grantsMatch(database),
  ].map((check) => ({ ...check, ruleFiles: NAMED_RULES.database }));
}

async function read(
  { swarm, service, kind, database }: SqlDatabase,
  own: RegExp | undefined,
): Promise<Reading | undefined> {
  const source = await sqlServerOf(kind).openData({ swarm, service });
  // The strict policy compares every grant and every password hash, so it needs no passwords of services.
  return (await readDatabases(source, [database], new Map(), { users: [], own })).get(database);
}
