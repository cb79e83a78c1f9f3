// The checks of a drill that only read, on the restored application. One that fails stops nothing.
import { observeOwn, runCheck } from '../../drill/run-check.ts';
import type { Check, CheckResult } from '../../model/check.ts';
import { lookAtService } from '../../own-backup/application/services/look-at-service.ts';
import { dataCanBeUsed } from '../../own-backup/checks/application.ts';
import { checksOfAnswers, checksOfRestore } from '../../own-backup/checks/checks.ts';
import { databasesHaveRows } from '../../own-backup/checks/copied-databases.ts';
import { storesHaveData } from '../../own-backup/checks/counted-stores.ts';
import { filesCanBeUsed } from '../../own-backup/checks/file-access.ts';
import { tarsAreInPlace } from '../../own-backup/checks/folder-of-tar.ts';
import type { RestoredStacks } from '../../own-backup/checks/restored.ts';
import { servicesToStart } from '../../own-backup/deploy/session.ts';
import { askAll, sinceStart, WITH_DATA } from '../../own-backup/expect/ask.ts';
import { questionsOf } from '../../own-backup/expect/questions-of-drill.ts';
import { startOthers } from '../../own-backup/restore/restore-stacks.ts';
import { monotonic, type Seconds } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import { step } from '../../support/trace.ts';
import { copiesOf } from '../../own-backup/drill-file/targets.ts';
import type { Question } from '../../own-backup/expect/question.ts';
import { checkOfGaps } from '../plan/gaps.ts';
import type { Job } from '../plan/job.ts';
import type { Plan } from '../plan/plan.ts';

/**
 * Starts the services, and asks them. Only then does it check the data, as a drill does: it needs their mounts, and their rows.
 * @param job that of the plan, narrowed to what `--only` selects
 * @param limit how long the services may take to start @throws what keeps them from starting
 */
export async function startAndCheck(
  plan: Plan,
  job: Job,
  filled: Pick<RestoredStacks, 'session' | 'data' | 'seconds'>,
  limit: Seconds,
): Promise<CheckResult[]> {
  const { session } = filled;
  const { targets, found } = job;
  // The plan has shown the age of the backup, and somebody has agreed to it.
  const drill = {
    ...job.drill,
    rpo: undefined,
    expect: job.drill.expect.filter((one) => !('command' in one)),
  };
  const questions = questionsOf(
    { ...plan.job, drill },
    { ...session, leftOut: plan.job.leftOut },
    found.stored,
  ).filter((question) => !job.only || isAboutSelected(question, job));
  const releasedAt = monotonic();
  await startOthers(session, limit);
  const startedAt = monotonic();
  const answers = await step('ask the expectations', () =>
    askAll(session.swarm, questions, limit, sinceStart(WITH_DATA, startedAt)),
  );
  const restored = {
    ...filled,
    startedAt,
    drill,
    targets,
    found,
    questions,
    answers,
    asked: session,
    state: {},
    servers: new Map(),
  };
  const ofData = [
    ...checksOfRestore(restored),
    // Without the reports: a restore changes nothing of what drills remember.
    ...dataCanBeUsed({ ...restored, startedAt: releasedAt }, { drillFile: job.file, reports: undefined }),
  ];
  const ofServices = [
    ...(answers.length > 0 ? checksOfAnswers(restored) : []),
    ...databasesHaveRows(restored),
    ...tarsAreInPlace(restored),
    ...storesHaveData(restored),
    ...filesCanBeUsed(restored),
    ...(servicesToStart(session).length > 0 ? [servicesRun(restored)] : []),
    ...checkOfGaps(plan.gaps),
  ];
  const results = await Promise.all([
    step('check the data', () => makeAll(ofData)),
    step('check the services', () => makeAll(ofServices)),
  ]);
  return results.flat();
}

function isAboutSelected({ services, about }: Question, { found, leftOut }: Job): boolean {
  const asked = [...about, ...services.map(({ fullName }) => fullName)];
  return (
    !services.some(({ fullName }) => leftOut.has(fullName)) &&
    found.stored.some(({ target }) =>
      [target.name, ...copiesOf(target), ...target.services].some((name) => asked.includes(name)),
    )
  );
}

async function makeAll(checks: readonly Check[]): Promise<CheckResult[]> {
  const make = async (check: Check): Promise<CheckResult[]> =>
    (await check.applies?.().catch(() => true)) === false ? [] : [await runCheck(check, false, observeOwn)];
  return (await Promise.all(checks.map(make))).flat();
}

/** Unlike that of a drill, it follows no link, and has no empty volumes to compare with. */
const servicesRun = ({ session, startedAt, answers }: RestoredStacks): Check => ({
  name: 'services run',
  required: true,
  doesNotProve: 'that they do their work: the expectations ask them',
  covers: ['services', 'tasks'],
  async observe() {
    const answered = new Set(
      answers.flatMap(({ question }) => question.services.map(({ fullName }) => fullName)),
    );
    const looking = { session, startedAt, answered, before: () => 'unknown' as const };
    const all = await Promise.all(servicesToStart(session).map((service) => lookAtService(service, looking)));
    // Many files publish a port that nothing uses.
    const differences = all
      .flatMap(({ seen: [service, ...ports] }) =>
        ports.every(({ trouble }) => trouble) ? [service, ...ports] : [service],
      )
      .flatMap(({ trouble }) => trouble?.reason ?? []);
    return {
      compared: all.length,
      differences,
      detail: differences.join('; ') || count(all.length, 'service'),
    };
  },
});
