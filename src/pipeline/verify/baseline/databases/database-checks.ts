// The checks of a TypeScript drill for one database: of a server, or of a file in a mount.
import type { Reading } from '../../../../databases/common/reading.ts';
import type { Check, Observation, Situation } from '../../../../model/check.ts';
import type { ItemKind } from '../../../../model/item.ts';
import { notChecked, unproven } from '../../../../model/observation.ts';
import type { Policy } from '../compare/aspects.ts';
import { compareDatabase, ROWS } from '../compare/compare-databases.ts';
import { isOfStructure, missingTables } from '../compare/describe-database.ts';
import { observeTally } from '../compare/observe.ts';
import { databaseSubject, observeCopies, summarise } from '../compare/subject.ts';
import { allEqual, found } from '../compare/wording.ts';

export interface ComparedDatabase {
  /** The subject of its checks: `db`, `db/stats` or `data/app.db`. */
  readonly name: string;
  /** In a sentence: `database shop`. */
  readonly label: string;
  readonly before: Reading;
  /** Returns undefined if it was not restored. */
  readonly read: () => Promise<Reading | undefined>;
  /** What to do then. */
  readonly advice?: string;
  /** Whether a database without tables leaves the drill inconclusive. */
  readonly needsTables?: boolean;
  readonly policy: Policy;
}

/** A check that must differ finds every difference. */
export const policyIn = (policy: Policy, situation: Situation | undefined): Policy =>
  situation?.mustDiffer ? { ...policy, isStrict: true } : policy;

/** @param kinds default: all, as for a database file, whose rows and definitions are one check */
export const rowsMatch = (database: ComparedDatabase, kinds?: readonly ItemKind[]): Check => ({
  name: 'rows match',
  aspect: 'rows',
  required: true,
  covers: ['database rows'],
  doesNotProve: 'that rows written after the backup are there: they are counted as lost writes',
  observe: (situation) => observeRows(database, policyIn(database.policy, situation), kinds),
});

export const sequencesContinue = (database: ComparedDatabase): Check => ({
  name: 'sequences continue',
  aspect: 'sequences',
  required: true,
  covers: ['database rows'],
  doesNotProve: 'that no number was skipped: a crash may skip some',
  observe: (situation) => observeKind(database, policyIn(database.policy, situation), 'counter'),
});

/** @param notCompared what the reader leaves out of the schema */
export const schemaMatches = (database: ComparedDatabase, notCompared: string): Check => ({
  name: 'schema matches',
  aspect: 'schema',
  required: true,
  covers: ['database rows'],
  doesNotProve: notCompared,
  observe: (situation) => observeKind(database, policyIn(database.policy, situation), 'definition'),
});

export const grantsMatch = (database: ComparedDatabase): Check => ({
  name: 'roles and grants match',
  aspect: 'roles and grants',
  required: true,
  covers: ['database roles'],
  doesNotProve: 'what authentication (pg_hba.conf) allows',
  observe: (situation) => observeKind(database, policyIn(database.policy, situation), 'privilege'),
});

/** A stack may have several databases, so their checks have a subject. */
const ofSubject = ({ name }: ComparedDatabase, kind: string, check: Check): Check => ({
  ...check,
  kind,
  subject: name,
  name: `${name}: ${check.name}`,
});

export const databaseFileCheck = (database: ComparedDatabase): Check =>
  ofSubject(database, 'rows-match', rowsMatch(database));

export const serverChecks = (database: ComparedDatabase, notCompared: string): Check[] => [
  ofSubject(database, 'rows-match', rowsMatch(database, ROWS)),
  ofSubject(database, 'schema-matches', schemaMatches(database, notCompared)),
  ofSubject(database, 'grants-match', grantsMatch(database)),
];

async function observeKind(database: ComparedDatabase, policy: Policy, kind: ItemKind): Promise<Observation> {
  const restored = await database.read();
  if (!restored)
    return notChecked(found('database-not-restored', { database: database.label, names: [], total: 0 }));
  const tally = await compareDatabase(database.before, restored, policy, [kind]);
  // A server may have no accounts but those of its image.
  if (kind !== 'counter' && tally.compared + tally.mismatched === 0)
    return notChecked(found('no-accounts-to-compare'));
  return observeTally(tally, databaseSubject(database, undefined).describe(tally));
}

const countTables = ({ items }: Reading): number => items.filter(({ kind }) => kind === 'table').length;

async function observeRows(
  database: ComparedDatabase,
  policy: Policy,
  kinds: readonly ItemKind[] | undefined,
): Promise<Observation> {
  const { before, read, advice, needsTables } = database;
  const subject = databaseSubject(database, advice);
  const tables = countTables(before);
  if (tables === 0 && needsTables) return unproven(found('no-tables-to-compare'));
  const copy = await read();
  return observeCopies(subject, before, copy ? [copy] : [], async (restored) => {
    const tally = await compareDatabase(before, restored, policy, kinds);
    const isLost =
      tally.mismatched > 0 &&
      (!restored || (missingTables(tally).total === tables && countTables(restored) === 0));
    const { described, data } = summarise(subject, tally, { isLost });
    // Another check reports the schema, but this one comes first.
    const hasCauses = kinds !== undefined && described.faults[0]?.code.startsWith('rows-');
    const schema = hasCauses
      ? subject.describe(await compareDatabase(before, restored, policy, ['definition'])).faults
      : [];
    return observeTally(
      tally,
      { ...described, faults: [...schema.filter(isOfStructure), ...described.faults] },
      {
        data,
        summary: allEqual(tables, tally.amountsOf('row').equal),
        excluded: [{ what: 'records of the drill itself', count: restored?.ownRows ?? 0 }],
      },
    );
  });
}
