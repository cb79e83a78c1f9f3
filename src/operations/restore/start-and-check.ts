// The end of `swarm-drill restore`: starts the services, and runs the checks of a drill that only read. `--check-only` shares the checks.
import { observeOwn, runCheck } from '../../drill/run-check.ts';
import type { CheckResult } from '../../model/check.ts';
import { monotonic, type Seconds } from '../../support/clock.ts';
import { step } from '../../support/trace.ts';
import { type Filled, newRestored, type RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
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
  /** The kinds of checks to run. Default: all that only read. */
  readonly kinds?: readonly string[];
}

/**
 * Starts the services, queries them, and runs the checks that only read. A failed check stops nothing.
 * @throws if the services don't start
 */
export async function startAndCheck(
  read: ReadDrill,
  filled: Filled,
  options: Options,
): Promise<CheckResult[]> {
  const questions = selectQuestions(read, filled, options);
  const releasedAt = monotonic();
  await startOthers(filled.session, options.limit);
  return checkRunning(read, { ...newRestored(filled), releasedAt, questions }, options);
}

/** Returns the expectations that only read, and whose service does not wait. */
export function selectQuestions(read: ReadDrill, filled: Filled, { onRemark }: Options): Question[] {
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
  return selected.flatMap(({ services, ...question }): Question[] => {
    const [queried] = services;
    if (!queried || !waits(queried))
      return [{ ...question, services: services.filter((one) => !waits(one)) }];
    onRemark(`not checked, because the service ${queried.name} waits: ${question.claim}`);
    return [];
  });
}

/** Asks the questions of services that were started, and runs the checks. */
export async function checkRunning(
  read: ReadDrill,
  started: RestoredStacks,
  { limit, reports, onRemark, kinds }: Options,
): Promise<CheckResult[]> {
  const { session, found, drill, questions } = started;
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
    answers,
  };
  const run = (stages: readonly Stage[]): Promise<CheckResult[]> =>
    Promise.all(
      selectChecks(restored, {
        runner: 'restore',
        stages,
        kinds,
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
