// The drills of the team's own backup job, one for each failure. `planOf` connects each phase of
// `drill/job-phases.ts` to the file that implements it.
import { declare } from '../../drill/drill.ts';
import type { JobPlan } from '../../drill/job-plan.ts';
import type { CheckedNeed, Conditions } from '../../drill/conditions.ts';
import { toDrillFile } from '../../drill/file-name.ts';
import { DEFAULT_TAGS } from '../../drill/tags.ts';
import type { Topology } from '../../lab/swarm/name-nodes.ts';
import type { SkippedFailure } from '../../model/failure.ts';
import { once } from '../../support/once.ts';
import type { Drill } from '../../drill/plan.ts';
import { pointToJobOutput } from '../../model/job-output.ts';
import { describeConditions } from '../../pipeline/plan/conditions.ts';
import { requireReaders } from '../../pipeline/backup/storage/collect.ts';
import { describeExternalValues, readExternalValues } from '../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { checkNumbers } from '../../project/drill-file/unclear-numbers.ts';
import { observe } from '../../pipeline/locate/check-store.ts';
import { findMachineNeeds } from '../../pipeline/plan/machine-needs.ts';
import { checkStacks } from '../../pipeline/plan/check-stacks.ts';
import { restorerOf } from '../../restorer/restorer.ts';
import { scopeOf } from '../../pipeline/plan/scope.ts';
import { RunningApp } from '../../pipeline/deploy/app/running-app.ts';
import { writeMarker } from '../../pipeline/verify/baseline/job/markers.ts';
import { deploySeeded, type Seeded } from './deploy-seeded.ts';
import { blameExitCode } from './nights/failing-night.ts';
import { excuseIncrement, explainSecondNight, runFirstNight } from './nights/first-night.ts';
import { type JobDrill, NOWHERE, readJobDrill } from './read-job.ts';
import { endFirstRounds } from './run-once.ts';
import { explainFailedRecovery, finishRecovery } from './recovery/finish.ts';
import { type OwnFailure, type PlannedFailure, selectFailures } from './select-failures.ts';
import { strike, type AfterDisaster } from './strike.ts';
import { copyIn, NIGHTS, takeBackup, type TakenBackup } from './take-backup.ts';
import { type Verify, verifyJob } from './verify-job.ts';

/** The options that only `backupDrill()` has, and a YAML drill file lacks. */
export interface JobFunctions extends OwnFailure {
  /** Loads the fixtures into the running application. */
  readonly seed?: ((app: RunningApp) => Promise<unknown>) | undefined;
  readonly verify?: Verify | undefined;
  readonly limitedDisks?: Topology['limitedDisks'] | undefined;
  readonly dataDisks?: boolean | undefined;
}

/** @returns the first of the file's drills @throws DrillError `usage` */
export async function declareJobDrill(
  file: string,
  written: BackupDrill,
  own: JobFunctions = {},
): Promise<Drill> {
  const { seed } = own;
  const drill = {
    ...(await readJobDrill(file, written)),
    ...(seed && { seed: async (session: Session) => seed(new RunningApp(session)), hasSeedFunction: true }),
  };
  const { failures, skipped } = selectFailures(drill, own);
  const needs = once(() => checkJobNeeds(drill));
  const names = drill.read.stacks.map(({ name }) => name).join(', ');
  const [first] = failures.map((failure, index) => {
    const { name, label, variant } = failure;
    const plan = {
      ...planOf(drill, failure, own),
      ...nameAndTag(file, written, failure, failures.length),
      scope: scopeOf(written),
      ...(written.disaster !== undefined && {
        disaster: {
          name,
          ...(skipped.length > 0 && { skipped }),
        },
      }),
      check: async () => [...(await needs()), ...(index === 0 ? skipped.map(toNotice) : [])],
    };
    const usual =
      name === 'total-loss' ? `does the backup job of ${names} save all its data?` : `${names}: ${label}`;
    const title = variant === undefined ? written.title : written.title && `${written.title}: ${label}`;
    const declared = declare(title ?? usual, file, plan);
    declaredJobs.set(declared, { job: drill, failure, skipped });
    return declared;
  });
  return first as Drill;
}

export interface DeclaredJob {
  readonly job: JobDrill;
  readonly failure: PlannedFailure;
  /** Of its file. */
  readonly skipped: readonly SkippedFailure[];
}

const declaredJobs = new WeakMap<Drill, DeclaredJob>();

/** Returns undefined for any other kind of drill. */
export const jobOf = (drill: Drill): DeclaredJob | undefined => declaredJobs.get(drill);

function planOf(
  drill: JobDrill,
  failure: PlannedFailure,
  { verify, limitedDisks, dataDisks = failure.isCrash }: JobFunctions,
): JobPlan<Seeded, TakenBackup, AfterDisaster> {
  const { read, storage, job } = drill;
  const conditions = describeConditions(read);
  const hasFirstNight = read.drill.nights !== 1;
  let directory = NOWHERE;
  return {
    kind: 'backup-job',
    ...conditions,
    failure: failure.label,
    topology: {
      ...conditions.topology,
      ...(limitedDisks && { limitedDisks }),
      ...(dataDisks && { dataDisks }),
    },
    objectives: { ...conditions.objectives, ...failure.objectives },
    images: [...new Set([...job.images, ...conditions.images, ...orchestratorOf(read).images])],
    inOwnWords: (message) =>
      pointToJobOutput(
        conditions.inOwnWords(
          NIGHTS.reduce((text, night) => storage.reword(text, copyIn(directory, night)), message),
        ),
      ),

    // Before any node starts.
    ofMachine: async () => storage.machineNeeds(await findMachineNeeds(read.drill, read.base, read.stacks)),

    deploy: (swarm, scope, shared) => deploySeeded(drill, swarm, scope, shared),
    write: ({ session, data }, id) => writeMarker(session, data, id),
    async runFirstNight(seeded) {
      ({ directory } = seeded);
      await endFirstRounds(drill, seeded);
      if (hasFirstNight) await runFirstNight(drill, seeded);
    },
    runJob: (seeded, marker) =>
      takeBackup(drill, seeded, marker).catch(async (error: unknown) => {
        throw hasFirstNight ? await explainSecondNight(drill, seeded, error) : error;
      }),

    cause: (seeded, backup, context) => strike(failure, { drill, seeded, backup, ...context }),
    async recover({ app, aftermath, recovery }) {
      try {
        await failure.failure.recover(app, aftermath);
      } catch (error) {
        await explainFailedRecovery(
          recovery,
          blameExitCode(recovery.backup.refusedBy, hasFirstNight ? excuseIncrement(error) : error),
        );
      }
      await finishRecovery(recovery);
    },
    awaitAnswer: (struck) => verifyJob(read, struck, verify),
  };
}

/**
 * The drill that has the name of its file gets the file's tags and history. The others are variants.
 * @param drills how many drills the file declares
 */
function nameAndTag(
  file: string,
  { formerly, tags }: BackupDrill,
  { name, variant, releasedVariant }: PlannedFailure,
  drills: number,
): Partial<Conditions> {
  const fileName = toDrillFile(file).name;
  if (variant !== undefined)
    return {
      variant,
      tags: DEFAULT_TAGS,
      ...(formerly !== undefined && { formerly: `${formerly}.${variant}` }),
      ...(releasedVariant !== undefined && {
        earlierNames: [
          `${fileName}.${releasedVariant}`,
          ...(formerly === undefined ? [] : [`${formerly}.${variant}`, `${formerly}.${releasedVariant}`]),
        ],
      }),
    };
  if (name !== 'total-loss') return { tags: tags ?? DEFAULT_TAGS };
  return drills > 1 ? { alias: `${fileName}.${name}` } : {};
}

const toNotice = ({ name, reason, line }: SkippedFailure): CheckedNeed => ({
  subject: `disaster ${name}`,
  state: 'ok',
  detail: `left out, because ${reason}${line === undefined ? '' : `. To test it, set \`${line}\``}`,
  isNotice: true,
});

async function checkJobNeeds({ read, storage }: JobDrill): Promise<CheckedNeed[]> {
  await requireReaders(storage.stores);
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
