// A drill of the team's own backup job, as a plan for the runner: what happens, in this order, and which file does it.
import { declare } from '../../drill/drill.ts';
import type { JobPlan } from '../../drill/job-plan.ts';
import type { CheckedNeed } from '../../drill/conditions.ts';
import type { Drill } from '../../drill/plan.ts';
import { pointToJobOutput } from '../../model/job-output.ts';
import { describeConditions } from '../stored-backup/conditions.ts';
import { describeExternalValues, readExternalValues } from '../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { checkNumbers } from '../../project/drill-file/unclear-numbers.ts';
import { observe } from '../../pipeline/locate/check-store.ts';
import { findMachineNeeds } from '../stored-backup/machine-needs.ts';
import { checkStacks } from '../stored-backup/needs.ts';
import { restorerOf } from '../stored-backup/restorer.ts';
import { scopeOf } from '../stored-backup/scope.ts';
import { RunningApp } from '../../pipeline/deploy/app/running-app.ts';
import { writeMarker } from '../../pipeline/verify/baseline/job/markers.ts';
import { deploySeeded, type Seeded } from './deploy-seeded.ts';
import { type JobDrill, NOWHERE, readJobDrill } from './read-job.ts';
import { type RestoredJob, restoreJob } from './restore-job.ts';
import { copyIn, takeBackup, type TakenBackup } from './take-backup.ts';
import { type Verify, verifyJob } from './verify-job.ts';

/** What only a drill in TypeScript can have. */
export interface JobFunctions {
  /** Loads the fixtures into the running application. */
  readonly seed?: ((app: RunningApp) => Promise<unknown>) | undefined;
  readonly verify?: Verify | undefined;
}

/** @throws DrillError `usage` */
export async function declareJobDrill(
  file: string,
  written: BackupDrill,
  { seed, verify }: JobFunctions = {},
): Promise<Drill> {
  const drill = {
    ...(await readJobDrill(file, written)),
    ...(seed && { seed: async (session: Session) => seed(new RunningApp(session)) }),
  };
  const { read, storage, job } = drill;
  const conditions = describeConditions(read);
  let copy = NOWHERE;
  const plan: JobPlan<Seeded, TakenBackup, RestoredJob> = {
    kind: 'backup-job',
    ...conditions,
    failure: 'loss of every node after the backup job',
    images: [...new Set([...job.images, ...conditions.images, ...orchestratorOf(read).images])],
    scope: scopeOf(written),
    inOwnWords: (message) => pointToJobOutput(conditions.inOwnWords(storage.reword(message, copy))),

    // Before any node starts.
    ofMachine: async () => storage.machineNeeds(await findMachineNeeds(read.drill, read.base, read.stacks)),
    check: () => checkJobNeeds(drill),

    deploy: (swarm, scope) => deploySeeded(drill, swarm, scope),
    write: ({ session, data }, id) => writeMarker(session, data, id),
    runJob(seeded, marker) {
      copy = copyIn(seeded.directory);
      return takeBackup(drill, seeded, marker);
    },

    // On new nodes.
    restore: restoreJob,
    awaitAnswer: (restored) => verifyJob(read, restored, verify),
  };
  const names = read.stacks.map(({ name }) => name).join(', ');
  return declare(written.title ?? `does the backup job of ${names} save all its data?`, file, plan);
}

async function checkJobNeeds({ read }: JobDrill): Promise<CheckedNeed[]> {
  const { drill, stacks, base, file } = read;
  const readValues = async (): Promise<string> =>
    describeExternalValues((await readExternalValues(stacks, { ...drill, base })).length);
  return [
    // The drill deploys these files itself, even if a runbook restores them.
    ...(await checkStacks({ ...read, drill: { ...drill, runbook: undefined } }, base)),
    await observe('external secrets and configs', readValues),
    { subject: 'from', state: 'ok', detail: 'exists only inside the lab, and is not contacted from here' },
    ...(await restorerOf(read).check()),
    ...(await checkNumbers(file, drill)),
  ];
}
