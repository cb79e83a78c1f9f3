// The checks of a TypeScript drill for one database: of a server, or of a file in a mount.
import type { Reading } from '../../../../databases/common/reading.ts';
import type { Check, Observation, Situation } from '../../../../model/check.ts';
import type { ItemKind } from '../../../../model/item.ts';
import { notChecked, unproven } from '../../../../model/observation.ts';
import type { Policy } from '../compare/aspects.ts';
import { compareDatabase, compareUnreadable, ROWS, unreadable } from '../compare/compare-databases.ts';
import { describeDatabase, isOfStructure, missingTables } from '../compare/describe-database.ts';
import { countData, observeTally } from '../compare/observe.ts';
import { found } from '../compare/wording.ts';
import { allEqual, found as foundOfData } from './wording/data.ts';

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
export const rowsCheck = (database: ComparedDatabase, kinds?: readonly ItemKind[]): Check => ({
  kind: 'rows-match',
  subject: database.name,
  name: `${database.name}: rows match`,
  aspect: 'rows',
  required: true,
  covers: ['database rows'],
  doesNotProve: 'that rows written after the backup are there: they are counted as lost writes',
  observe: (situation) => observeRows(database, policyIn(database.policy, situation), kinds),
});

/** @param notCompared what the reader leaves out of the schema */
export function serverChecks(database: ComparedDatabase, notCompared: string): Check[] {
  const { name, label, before, read, policy } = database;
  const observe =
    (kind: ItemKind): Check['observe'] =>
    async (situation) => {
      const restored = await read();
      if (!restored)
        return notChecked(found('database-not-restored', { database: label, names: [], total: 0 }));
      const tally = await compareDatabase(before, restored, policyIn(policy, situation), [kind]);
      // A server may have no accounts but those of its image.
      if (tally.compared + tally.mismatched === 0) return notChecked(foundOfData('no-accounts-to-compare'));
      return observeTally(tally, describeDatabase(tally, label));
    };
  return [
    rowsCheck(database, ROWS),
    {
      kind: 'schema-matches',
      subject: name,
      name: `${name}: schema matches`,
      aspect: 'schema',
      required: true,
      covers: ['database rows'],
      doesNotProve: notCompared,
      observe: observe('definition'),
    },
    {
      kind: 'grants-match',
      subject: name,
      name: `${name}: roles and grants match`,
      aspect: 'roles and grants',
      required: true,
      covers: ['database roles'],
      doesNotProve: 'what authentication (pg_hba.conf) allows',
      observe: observe('privilege'),
    },
  ];
}

async function observeRows(
  { name, label, before, read, advice, needsTables }: ComparedDatabase,
  policy: Policy,
  kinds: readonly ItemKind[] | undefined,
): Promise<Observation> {
  if (before.error !== undefined)
    return compareUnreadable(before.error, before.bytes, [(await read())?.bytes]);
  const tables = before.items.filter(({ kind }) => kind === 'table').length;
  if (tables === 0 && needsTables) return unproven(foundOfData('no-tables-to-compare'));
  const restored = await read();
  if (restored?.error !== undefined) return unreadable(label, restored.error);
  const tally = await compareDatabase(before, restored, policy, kinds);
  const described = describeDatabase(tally, label);
  const lost = missingTables(tally);
  const isLost =
    tally.mismatched > 0 &&
    (!restored || (lost.total === tables && !restored.items.some(({ kind }) => kind === 'table')));
  // Another check reports the schema, but this one comes first.
  const hasCauses = kinds !== undefined && described.faults[0]?.code.startsWith('rows-');
  const schema = hasCauses
    ? describeDatabase(await compareDatabase(before, restored, policy, ['definition']), label).faults
    : [];
  const faults = isLost
    ? [found('database-not-restored', { database: label, advice, ...lost })]
    : [...schema.filter(isOfStructure), ...described.faults];
  const rows = tally.amountsOf('row');
  return observeTally(
    tally,
    { ...described, faults },
    {
      data: countData(name, 'rows', rows),
      summary: allEqual(tables, rows.equal),
      excluded: [{ what: 'records of the drill itself', count: restored?.ownRows ?? 0 }],
    },
  );
}
