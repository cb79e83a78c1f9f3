// The end of `swarm-drill restore`: starts the services, and runs the checks of a drill that only read.
import { observeOwn, runCheck } from '../../drill/run-check.ts';
import type { CheckResult } from '../../model/check.ts';
import { monotonic, type Seconds } from '../../support/clock.ts';
import { step } from '../../support/trace.ts';
import { type Filled, newRestored } from '../../pipeline/verify/checks/restored.ts';
import type { Stage } from '../../pipeline/verify/checks/row.ts';
import { selectChecks } from '../../pipeline/verify/checks/select.ts';
import { copiesOf } from '../../project/drill-file/targets.ts';
import { askAll } from '../../pipeline/verify/expect/ask.ts';
import { patienceWithData } from '../../pipeline/verify/expect/ask-restored.ts';
import type { Question } from '../../pipeline/verify/expect/question.ts';
import { questionsOf } from '../../pipeline/verify/expect/questions-of-drill.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { startOthers } from '../../pipeline/restore/restore-stacks.ts';
import { findManifests } from '../../pipeline/locate/find-manifests.ts';

interface Options {
  /** How long the services may take to start. */
  readonly limit: Seconds;
  /** The directory of all runs. The checks read the history of drills there, if it has one. */
  readonly reports: string;
  /** Gets each reason why a manifest or an expectation is not used. */
  readonly onRemark: (remark: string) => void;
}

/**
 * Starts the services, queries them, and runs the checks that only read. A failed check stops nothing.
 * @throws if the services don't start
 */
export async function startAndCheck(
  read: ReadDrill,
  filled: Filled,
  { limit, reports, onRemark }: Options,
): Promise<CheckResult[]> {
  const { session, found, isPartial } = filled;
  // `command` expectations are skipped, because they may change data.
  const drill = { ...read.drill, expect: read.drill.expect.filter((one) => !('command' in one)) };
  const selected = questionsOf(
    { ...read, drill },
    { ...session, leftOut: read.leftOut },
    found.stored,
  ).filter((question) => !isPartial || isAboutRestored(question, filled));
  // A real restore does not start backup sidecars, although the drill does. An expectation queries its first
  // service. The others only share that service's network.
  const waits = ({ fullName }: Question['services'][number]): boolean => session.leftOut.has(fullName);
  const questions = selected.flatMap(({ services, ...question }): Question[] => {
    const [queried] = services;
    if (!queried || !waits(queried))
      return [{ ...question, services: services.filter((one) => !waits(one)) }];
    onRemark(`not checked, because the service ${queried.name} waits: ${question.claim}`);
    return [];
  });
  const releasedAt = monotonic();
  await startOthers(session, limit);
  const started = newRestored(filled);
  const answers = await step('ask the expectations', () =>
    askAll(
      session.swarm,
      questions,
      limit,
      patienceWithData(session, { startedAt: started.startedAt, rto: drill.rto }),
    ),
  );
  // The services already run, and a bad manifest is no fault of the restore.
  const { usable, problems } = await findManifests(found.stored, { setting: drill.manifest, at: found.at });
  for (const { text } of problems) onRemark(`not compared with production: ${text}`);
  const restored = {
    ...started,
    found: { ...found, manifests: { usable, problems: [] } },
    releasedAt,
    questions,
    answers,
  };
  const run = (stages: readonly Stage[]): Promise<CheckResult[]> =>
    Promise.all(
      selectChecks(restored, {
        runner: 'restore',
        stages,
        drillFile: read.file,
        reports,
        mayDestroy: false,
      }).map((check) => runCheck(check, false, observeOwn)),
    );
  // The comparison with earlier backups needs the rows that the first checks count.
  return step('check the data and the services', async () => [
    ...(await run(['arrival', 'data'])),
    ...(await run(['controls'])),
  ]);
}

function isAboutRestored({ services, about }: Question, { found, session }: Filled): boolean {
  const asked = [...about, ...services.map(({ fullName }) => fullName)];
  return (
    !services.some(({ fullName }) => session.leftOut.has(fullName)) &&
    found.stored.some(({ target }) =>
      [target.name, ...copiesOf(target), ...target.services].some((name) => asked.includes(name)),
    )
  );
}
