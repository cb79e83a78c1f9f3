// Judges one database, or one node's copy of a mount, by its data and its marker.
import { advised } from '../../../../model/advised-text.ts';
import { type Exclusion, notChecked, type Observation } from '../../../../model/check.ts';
import { comparedWithFixtures, type DataFact } from '../../../../model/data.ts';
import { count } from '../../../../support/count.ts';
import { withoutSecrets } from '../../../../support/redaction/names.ts';
import { compare, countOf, FAILURES, type Group } from './compare.ts';
import { listUncompared, select } from './describe.ts';
import type { Item, Spool } from './spool.ts';

export interface Subject {
  readonly name: string;
  readonly before: Spool | undefined;
  readonly after: Spool | undefined;
  /** A mount may have a copy on each node. One of them has to match. */
  readonly restored: readonly Spool[];
  readonly unit: 'row' | 'file' | 'key';
  readonly hasTarget: boolean;
  readonly hasStarted: boolean;
  readonly isMarker: (marker: Item) => boolean;
  readonly describe: (groups: readonly Group[]) => string[];
  /** Returns the sentence for data of which the backup has nothing. */
  readonly describeLoss: (groups: readonly Group[]) => string;
}

export async function observe(subject: Subject): Promise<Observation> {
  const { before, restored, hasStarted, isMarker } = subject;
  if (!before) return notChecked('it did not exist before the backup job');
  // What the job has wiped, with its marker, must all be in the backup.
  const isWiped = before.markers.some(isMarker) && !subject.after?.markers.some(isMarker);
  const after = isWiped ? before : (subject.after ?? before);
  const error = before.error ?? subject.after?.error;
  if (error !== undefined) return { unproven: `the baseline could not be read: ${error}` };
  const results: Result[] = [];
  for (const copy of restored.length > 0 ? restored : [undefined])
    results.push(judge(subject, copy, await compare({ before, after, restored: copy }, { hasStarted })));
  const best = results.reduce((a, b) => (b.mismatched < a.mismatched ? b : a));
  const lacksMarker = before.markers.some(isMarker) && !restored.some(({ markers }) => markers.length > 0);
  if (hasStarted && lacksMarker && best.mismatched === 0)
    return {
      unproven: advised(
        "the drill's marker was not restored, so the application may have created this data again",
        'Let the job and the runbook cover all of it, including hidden files, or declare it `empty` in `restore`',
      ),
    };
  return best.compared > 0 ? best : notChecked('it has no data that stayed the same during the backup job');
}

interface Result {
  readonly compared: number;
  readonly mismatched: number;
  readonly differences: readonly string[];
  readonly detail: string;
  readonly excluded: readonly Exclusion[];
  readonly data: DataFact;
}

function judge(subject: Subject, restored: Spool | undefined, groups: readonly Group[]): Result {
  const { unit, hasTarget, hasStarted, isMarker } = subject;
  const isMarked = (spool: Spool | undefined): boolean => spool?.markers.some(isMarker) ?? false;
  const wasMarked = isMarked(subject.before) && isMarked(subject.after);
  const lacksMarker = wasMarked && !isMarked(restored);
  const equal = countOf(select(groups, unit === 'file' ? 'file' : 'row', 'equal'), 'equal');
  // A missing directory counts by its files.
  const failed = countOf(groups, ...FAILURES) - select(groups, 'directory', 'missing').length;
  // Without an entry in `restore` or a runbook, equal data comes from the image, the project or an init script.
  const isFromBackup = equal > 0 && (hasTarget || hasStarted);
  const hasAnyData =
    isFromBackup || groups.some(({ outcomes }) => outcomes.different ?? outcomes.inaccessible);
  const isLost =
    failed > 0
      ? !restored || (lacksMarker && !(hasAnyData && (hasTarget || hasStarted)))
      : lacksMarker && !isFromBackup;
  const losses = isLost ? [subject.describeLoss(groups)] : subject.describe(groups);
  const differences = (
    restored?.error === undefined
      ? losses
      : [
          advised(
            `the restored database is unreadable (${restored.error})`,
            'Back it up with its own tool, or stop the application while it is copied',
          ),
        ]
  ).map(withoutSecrets);
  const mismatched = Math.max(failed + Number(isLost && lacksMarker), differences.length);
  const excluded = listUncompared(groups).map((one) => ({ ...one, what: withoutSecrets(one.what) }));
  if (lacksMarker && mismatched === 0)
    excluded.push({
      what: "the drill's marker: the job does not back it up, and may also miss new data",
      count: 1,
    });
  const hasMarker = wasMarked && !lacksMarker;
  const compared = countOf(groups, 'equal') + mismatched + Number(hasMarker);
  const summary =
    equal > 0 || hasMarker
      ? `${count(equal, unit)}${hasMarker ? ' and the marker' : ''} restored unchanged`
      : `${compared} compared, nothing is missing`;
  const items = groups.filter(({ kind }) => kind === (unit === 'file' ? 'file' : 'row'));
  const data = comparedWithFixtures(subject.name, `${unit}s`, {
    restored: isLost ? 0 : equal,
    expected: equal + countOf(items, ...FAILURES),
  });
  return { compared, mismatched, differences, detail: differences[0] ?? summary, excluded, data };
}
