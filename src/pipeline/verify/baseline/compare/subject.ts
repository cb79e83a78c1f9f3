// The steps that all checks of a database or a mount share, in a backup job drill and in a TypeScript drill.
import type { Observation } from '../../../../model/check.ts';
import type { DataFact } from '../../../../model/data.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed, unproven } from '../../../../model/observation.ts';
import { withoutSecrets } from '../../../../support/redaction/names.ts';
import { describeDatabase, missingTables } from './describe-database.ts';
import { countData, type Described } from './observe.ts';
import type { Tally } from './tally.ts';
import { found } from './wording.ts';

/** A database, or one node's copy of a mount. */
export interface Subject {
  /** Its row in the report's table of restored data. */
  readonly name: string;
  /** Its name in a sentence: `database shop`. */
  readonly label: string;
  readonly unit: 'row' | 'file' | 'key';
  readonly describe: (tally: Tally) => Described;
  /** Returns the single finding for data of which nothing was restored. */
  readonly describeLoss: (tally: Tally) => Finding;
}

/** @param advice what to do if nothing of it was restored */
export const databaseSubject = (
  { name, label, unit = 'row' }: Pick<Subject, 'name' | 'label'> & { readonly unit?: 'row' | 'key' },
  advice: string | undefined,
): Subject => ({
  name,
  label,
  unit,
  describe: (tally) => describeDatabase(tally, label),
  describeLoss: (tally) =>
    found('database-not-restored', { database: label, advice, ...missingTables(tally) }),
});

/** The subject at one time. A database file may be unreadable. */
export interface Copy {
  /** Why it could not be read to its end. */
  readonly error?: string | undefined;
  /** Set together with `error`: the digest of its bytes. */
  readonly bytes?: string | undefined;
}

/**
 * Judges each restored copy, and returns the best result: a restore may leave a copy on each node, and one of them has to match.
 * @param judge gets undefined if there is no copy
 */
export async function observeCopies<Restored extends Copy>(
  { label }: Subject,
  baseline: Copy,
  restored: readonly Restored[],
  judge: (copy: Restored | undefined) => Promise<Observation>,
): Promise<Observation> {
  if (baseline.error !== undefined) return compareBytes(baseline.error, baseline.bytes, restored);
  const results: Observation[] = [];
  for (const copy of restored.length > 0 ? restored : [undefined])
    results.push(copy?.error === undefined ? await judge(copy) : unreadable(label, copy.error));
  return results.reduce((best, one) => (mismatchedIn(one) < mismatchedIn(best) ? one : best));
}

export const mismatchedIn = (seen: Observation): number =>
  'unproven' in seen ? 0 : (seen.mismatched ?? seen.differences.length);

/** A database file may be unreadable without the extensions of its application. An exact copy of it is still good. */
const compareBytes = (error: string, bytes: string | undefined, restored: readonly Copy[]): Observation =>
  bytes !== undefined && restored.some((copy) => copy.bytes === bytes)
    ? observed({
        compared: 1,
        differences: [],
        detail: 'its rows cannot be read, but its bytes are unchanged',
      })
    : unproven(found('baseline-unreadable', { error: withoutSecrets(error) }));

function unreadable(database: string, error: string): Observation {
  const fault = found('database-unreadable', { database, error: withoutSecrets(error) });
  return observed({ compared: 1, differences: [fault], detail: fault });
}

/** Returns the findings and the amounts of a comparison. @param isLost whether nothing of the subject comes from the backup */
export function summarise(
  { name, unit, describe, describeLoss }: Subject,
  tally: Tally,
  { isLost }: { readonly isLost: boolean },
): { readonly described: Described; readonly data: DataFact } {
  const amounts = tally.amountsOf(unit === 'file' ? 'file' : 'row');
  if (!isLost) return { described: describe(tally), data: countData(name, `${unit}s`, amounts) };
  const { equal, changed, missing, notCompared } = amounts;
  const lost = { equal: 0, changed: 0, added: 0, missing: equal + changed + missing, notCompared };
  return {
    described: { faults: [describeLoss(tally)], warnings: [] },
    data: countData(name, `${unit}s`, lost),
  };
}
