// The questions of a drill: one for each of its expectations.
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill, Expectation } from '../../../project/drill-file/definition.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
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

/** @param stored what was found in the store: times are measured from its oldest part @throws DrillError as `toQuestion` */
export function questionsOf(
  { drill, targets, base }: Expecting,
  session: Session,
  stored: readonly StoredTarget[],
): Question[] {
  const backupAt = new Date(Math.min(...stored.map(({ item }) => Number(item.changedAt)), Date.now()));
  const listed = new Map(
    stored.flatMap(({ target, item, part }) =>
      part && target.kind === 'files' && item.inParts ? [[target.source, item.inParts.files] as const] : [],
    ),
  );
  return drill.expect.map((one) =>
    withAbsentFiles(
      toQuestion(inRestoredDatabase(one, targets), session, { backupAt, listed, base }),
      one,
      stored,
    ),
  );
}

/** Without a name, the question is about the database that the dump was loaded into. */
function inRestoredDatabase(one: Expectation, targets: readonly Target[]): Expectation {
  if (!('sql' in one) || one.database !== undefined) return one;
  const names = targets.flatMap((target) =>
    target.kind === 'dump' && [undefined, target.service.name, target.service.fullName].includes(one.in)
      ? (target.databaseName ?? [])
      : [],
  );
  return names[0] === undefined ? one : { ...one, database: names[0] };
}
