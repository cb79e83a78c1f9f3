// Waits for the recovered application of a backup job drill, and lists its checks: the comparison first, the
// team's own tests last.
import type { Answered } from '../../drill/job-plan.ts';
import { readChecks } from '../../drill/read-checks.ts';
import type { Check } from '../../model/check.ts';
import { step } from '../../support/trace.ts';
import { listTrouble } from '../../pipeline/verify/application/services/look-at-service.ts';
import { coverageOfStack } from '../../pipeline/verify/checks/coverage.ts';
import { selectChecks } from '../../pipeline/verify/checks/select.ts';
import { askRestored } from '../../pipeline/verify/expect/ask-restored.ts';
import { questionsOf } from '../../pipeline/verify/expect/questions-of-drill.ts';
import { awaitBack, worksAsBefore } from '../../pipeline/verify/application/services/works-as-before.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { RunningApp } from '../../pipeline/deploy/app/running-app.ts';
import { survivingMarkers } from '../../pipeline/verify/baseline/job/checks.ts';
import { runsSql } from '../../databases/recognise.ts';
import { patientLimit } from '../../drill/rto.ts';
import { awaitServers, inRecovery } from '../../pipeline/deploy/running.ts';
import { newRestored, type RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import { once } from '../../support/once.ts';
import { compareRecovered } from './compare-recovered.ts';
import { withNightChecks } from './nights/night-checks.ts';
import type { Recovery } from './recovery/recovery.ts';
import type { AfterDisaster } from './strike.ts';
import { servicesToStart, withoutSidecars } from '../../pipeline/deploy/session.ts';
import { awaitApplication, awaitStarted } from './services.ts';

/** Returns further checks of the recovered application. They run after the comparison with the baseline. */
export type Verify = (app: RunningApp) => readonly Check[] | Promise<readonly Check[]>;

const isSteadiness = ({ kind }: Check): boolean => kind === 'services-run';

/** @param read the current drill file: under `watch`, its expectations may have changed since the backup */
export async function verifyJob(
  read: ReadDrill,
  struck: AfterDisaster,
  verify: Verify = () => [],
): Promise<Answered> {
  const { backup, whole } = struck.recovery;
  const stacks = { ...(whole?.stacks ?? partlyRestored(struck.recovery)), canStart: backup.canStart };
  const { session, startedAt } = stacks;
  const { drill } = read;
  const isByRunbook = stacks.runbook !== undefined;
  const questions = questionsOf(read, stacks.asked, backup.found.stored);
  // After a partial restore, the expectations may query only unaffected services, so wait for all services too.
  const [answers, services] = await Promise.all([
    askRestored(session, questions, { rto: drill.rto, startedAt, isByRunbook }),
    whole && questions.length > 0
      ? []
      : step('wait for the application', () => awaitApplication(session, backup.canStart)),
  ]);
  const isRunning = services.flatMap(listTrouble).length === 0;
  if (!whole && isRunning)
    await awaitServers(session.swarm, servicesToStart(session).filter(runsSql), inRecovery(patientLimit()));
  const isAnswering = isRunning && answers.every(({ reply }) => reply.holds);
  const back = once(() =>
    step(
      'wait for health checks and front pages',
      () => awaitBack(session, backup.working),
      struck.recovery.commands.check(),
    ),
  );
  const isUp = isAnswering && (await back()).length === 0;
  const restored = { ...stacks, drill, questions, answers };
  const context = { runner: 'job', drillFile: read.file, reports: undefined } as const;
  const ofTable = selectChecks({ ...restored, session: withoutSidecars(session) }, context).map((check) =>
    isSteadiness(check) ? { ...check, observe: once(() => check.observe()) } : check,
  );
  const compared = once(async () => {
    if (isUp) await awaitStarted(restored, backup.working, ofTable.find(isSteadiness));
    return compareRecovered(struck, drill);
  });
  // These checks come first, because they name the cause of a difference: a failed runbook line, or an extra
  // top directory in an archive.
  const isCause = ({ kind }: Check): boolean => kind === 'runbook-works' || kind === 'tar-in-place';
  const isSuite = ({ kind }: Check): boolean => kind === 'own-tests';
  return {
    isUp,
    checks: async () => [
      ...ofTable.filter(isCause),
      ...withNightChecks(struck, (await compared()).snapshot, (await compared()).checks),
      ...ofTable.filter((check) => !isCause(check) && !isSuite(check)),
      worksAsBefore(backup.working, back, isAnswering),
      ...readChecks(await verify(new RunningApp(session))),
      ...ofTable.filter(isSuite),
    ],
    async surviving(ids, results) {
      const found = survivingMarkers((await compared()).snapshot, ids);
      const hasLoss = results.some(({ kind, result }) => result === 'fail' && kind?.startsWith('baseline-'));
      const commits = (await struck.commits?.surviving()) ?? [];
      if (hasLoss) return [...found, ...commits];
      // The comparison found no loss, so a missing marker is none either: a job may save only the subdirectories
      // that have data, and a server without SQL gets no marker.
      if (whole) return [...new Set([backup.marker, ...found])];
      return stacks.found.stored.length > 0 ? [backup.marker] : [...ids, ...commits];
    },
    coverage: (results) => coverageOfStack(restored, results),
  };
}

/** Returns the input for the table of checks after a recovery that has restored some targets, or none. */
function partlyRestored({ session, backup: { read, found }, groups }: Recovery): RestoredStacks {
  const entries = new Map(groups.flatMap(({ data }) => [...data.entries]));
  return newRestored({
    session,
    drill: read.drill,
    targets: read.targets,
    found: { ...found, stored: found.stored.filter(({ target }) => entries.has(target.name)) },
    data: { entries, differences: [] },
    seconds: 0,
    isPartial: true,
  });
}
