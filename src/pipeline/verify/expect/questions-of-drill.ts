// The questions of a drill: one for each of its expectations.
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill, Expectation } from '../../../project/drill-file/definition.ts';
import type { DumpTarget, Target } from '../../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { withAbsentFiles } from './in-parts.ts';
import type { Question } from './question.ts';
import { toQuestion } from './questions.ts';

interface Expecting {
  readonly drill: Pick<BackupDrill, 'expect'>;
  readonly targets: readonly Target[];
  /** Directory of the drill file. */
  readonly base?: string;
}

/** @param stored what was found in the store @throws DrillError as `toQuestion` */
export function questionsOf(
  { drill, targets, base }: Expecting,
  session: Session,
  stored: readonly StoredTarget[],
): Question[] {
  const listed = new Map(
    stored.flatMap(({ target, item, part }) =>
      part && target.kind === 'files' && item.inParts ? [[target.source, item.inParts.files] as const] : [],
    ),
  );
  return drill.expect.map((one) =>
    withAbsentFiles(
      toQuestion(inRestoredDatabase(one, targets), session, {
        backupAt: timeOfBackup(one, stored),
        listed,
        base,
      }),
      one,
      stored,
    ),
  );
}

/** Returns the time that `not-older-than` counts from: for a query, that of its server's dump; otherwise that of the backup's oldest part. */
export function timeOfBackup(one: Expectation, stored: readonly StoredTarget[]): Date {
  const dumps = stored.filter(({ target }) => isDumpAskedBy(one, target));
  const times = (dumps.length > 0 ? dumps : stored).map(({ item }) => Number(item.changedAt));
  return new Date(Math.min(...times, Date.now()));
}

const isDumpAskedBy = (one: Expectation, target: Target): target is DumpTarget =>
  'sql' in one &&
  target.kind === 'dump' &&
  [undefined, target.service.name, target.service.fullName].includes(one.in);

/** Without a name, the question is about the database that the dump was loaded into. */
function inRestoredDatabase(one: Expectation, targets: readonly Target[]): Expectation {
  if (!('sql' in one) || one.database !== undefined) return one;
  const names = targets.flatMap((target) => (isDumpAskedBy(one, target) ? (target.databaseName ?? []) : []));
  return names[0] === undefined ? one : { ...one, database: names[0] };
}
