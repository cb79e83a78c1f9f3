// Waits for the restored application of a backup job drill, and lists its checks: the comparison first, the team's own tests last.
import type { Answered } from '../../drill/job-plan.ts';
import { readChecks } from '../../drill/read-checks.ts';
import type { Check } from '../../model/check.ts';
import { step } from '../../support/trace.ts';
import { listTrouble } from '../../pipeline/verify/application/services/look-at-service.ts';
import { coverageOfStack } from '../../pipeline/verify/checks/coverage.ts';
import { selectChecks } from '../../pipeline/verify/checks/select.ts';
import { askRestored } from '../../pipeline/verify/expect/ask-restored.ts';
import { questionsOf } from '../../pipeline/verify/expect/questions-of-drill.ts';
import type { ReadDrill } from '../stored-backup/read-drill.ts';
import { RunningApp } from '../../pipeline/deploy/app/running-app.ts';
import { baselineChecks, survivingMarkers } from '../../pipeline/verify/baseline/job/checks.ts';
import type { RestoredJob } from './restore-job.ts';
import { withoutSidecars } from '../../pipeline/deploy/session.ts';
import { awaitApplication } from './services.ts';

/** Returns further checks of the restored application. They run after the comparison with the baseline. */
export type Verify = (app: RunningApp) => readonly Check[] | Promise<readonly Check[]>;

/** @param read as it is now: a watched drill may have new expectations */
export async function verifyJob(
  read: ReadDrill,
  { backup, stacks, snapshot }: RestoredJob,
  verify: Verify = () => [],
): Promise<Answered> {
  const { session, startedAt, found } = stacks;
  const { drill } = read;
  const isByRunbook = stacks.runbook !== undefined;
  const questions = questionsOf(read, stacks.asked, found.stored);
  const [answers, services] = await Promise.all([
    askRestored(session, questions, { rto: drill.rto, startedAt, isByRunbook }),
    questions.length > 0
      ? []
      : step('wait for the application', () => awaitApplication(session, backup.canStart)),
  ]);
  const restored = { ...stacks, drill, questions, answers };
  const context = { runner: 'job', drillFile: read.file, reports: undefined } as const;
  const ofTable = selectChecks({ ...restored, session: withoutSidecars(session) }, context);
  const compared = baselineChecks({
    ...backup,
    restored: snapshot,
    hasStarted: isByRunbook,
    loses: drill.loses,
  });
  // These name the cause of a difference: a failed line, or an archive with an extra top directory.
  const isCause = ({ kind }: Check): boolean => kind === 'runbook-works' || kind === 'tar-in-place';
  const isSuite = ({ kind }: Check): boolean => kind === 'own-tests';
  return {
    isUp: services.flatMap(listTrouble).length === 0 && answers.every(({ reply }) => reply.holds),
    checks: async () => [
      ...ofTable.filter(isCause),
      ...compared,
      ...ofTable.filter((check) => !isCause(check) && !isSuite(check)),
      ...readChecks(await verify(new RunningApp(session))),
      ...ofTable.filter(isSuite),
    ],
    surviving(ids, results) {
      const found = survivingMarkers(snapshot, ids);
      const hasLoss = results.some(({ kind, result }) => result === 'fail' && kind?.startsWith('baseline-'));
      // A job that saves only the subdirectories with data skips the marker, and loses nothing.
      return hasLoss ? found : [...new Set([backup.marker, ...found])];
    },
    coverage: (results) => coverageOfStack(restored, results),
  };
}
