// Carries out the plan of a restore. The data is restored by `restoreData`, as in each drill.
import { patientLimit } from '../../drill/rto.ts';
import { NOTHING_IN_BACKUP } from '../../formats/released-words.ts';
import { ignoreNotFound, unlessNotModified } from '../../lab/engine/errors.ts';
import type { ImageFact } from '../../lab/lab.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import { helpersOf } from '../../project/drill-file/targets.ts';
import { beginAttempt } from '../../restorer/aside/begin-attempt.ts';
import { makeWay } from '../../restorer/aside/make-way.ts';
import { releaseClaims } from '../../restorer/aside/move-data.ts';
import { createVolume } from '../../restorer/change/create-places.ts';
import { dropCopies, fill } from '../../restorer/change/fill.ts';
import { putBackFiles } from '../../restorer/change/project-files.ts';
import { guardArchiving } from '../../restorer/deploy/guard-archiving.ts';
import { bringImages } from '../../restorer/deploy/images.ts';
import { createNetworks } from '../../restorer/deploy/networks.ts';
import { realProjects } from '../../restorer/deploy/projects.ts';
import type { RealDeployment } from '../../restorer/deploy/real-deployment.ts';
import { realStacks } from '../../restorer/deploy/stacks.ts';
import { sessionOn } from '../../restorer/found-backup.ts';
import { Helper } from '../../restorer/machine/helper.ts';
import { RealSwarm } from '../../restorer/machine/real-swarm.ts';
import { newRecord } from '../../restorer/machine/record.ts';
import { purposeOf } from '../../restorer/plan/archiving.ts';
import { holdingSidecars } from '../../restorer/plan/job.ts';
import { providedNetworks } from '../../restorer/plan/networks.ts';
import { judgeUse } from '../../restorer/plan/obstacles-containers.ts';
import { judgePlaces } from '../../restorer/plan/obstacles-targets.ts';
import { homesOf } from '../../restorer/plan/placement.ts';
import type { Plan } from '../../restorer/plan/plan.ts';
import { requireNoStop } from '../../restorer/plan/row.ts';
import { narrow } from '../../restorer/plan/scope.ts';
import { type SeenMachine, takeSurvey } from '../../restorer/plan/survey.ts';
import { judgeTestValues } from '../../restorer/plan/test-values.ts';
import { describeAside, writeRollback } from '../../restorer/rollback/rollback.ts';
import { orAborted } from '../../support/abort.ts';
import { minutes, monotonic, utcNow } from '../../support/clock.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { currentSignal, step, withSignal } from '../../support/trace.ts';
import { stampOf } from '../../swarm-backup/intent-log.ts';
import { listArchivingNow } from './outcome/archiving.ts';
import { listLeftToDo } from './outcome/left-to-do.ts';
import { isFinished, judgeChecks, type Outcome, stoppedBy } from './outcome/outcome.ts';
import { markFinished } from './several/progress.ts';
import { startAndCheck } from './start-and-check.ts';

const DEPLOYMENTS = { project: realProjects, stack: realStacks };
const CLEAN_UP = minutes(2);

interface Options {
  /** The directory of all runs. */
  readonly reports: string;
  /** Is called before the first change, so that the path is known after a kill. */
  readonly onRollback: (script: string) => void;
}

interface Begun {
  /** In the order of the plan's machines. */
  readonly helpers: Helper[];
  /** Set while the only containers are servers with half of their data. */
  loading?: RealDeployment | undefined;
  rollback?: string | undefined;
}

/** Its helpers run until it is disposed of. */
export interface CarriedOut extends AsyncDisposable {
  readonly outcome: Outcome;
  /** Records a finished restore as such. Until then, the next run is another attempt. */
  readonly conclude: () => Promise<void>;
}

/** @throws DrillError `refused` and `busy`, before it has touched data */
export async function carryOut(plan: Plan, options: Options): Promise<CarriedOut> {
  const begun: Begun = { helpers: [] };
  const { helpers } = begun;
  const failed = new AbortController();
  const signal = AbortSignal.any([currentSignal(), failed.signal]);
  const ended = await withSignal(signal, () => orAborted(signal, () => runSteps(plan, begun, options))).catch(
    (error: unknown) =>
      asCleanUp(async () => {
        failed.abort(error);
        if (error instanceof DrillError && ['refused', 'busy'].includes(error.code)) {
          await Promise.allSettled(helpers.map((helper) => helper.stop()));
          throw error;
        }
        await Promise.allSettled([begun.loading?.hold(), ...helpers.map((helper) => helper.stopTools())]);
        return { ...stoppedBy(plan, error), remarks: describeStillStopped(helpers) };
      }),
  );
  const aside = await asCleanUp(() => describeAside(plan, helpers, begun.rollback));
  const outcome = { ...ended, rollback: begun.rollback, leftToDo: [...ended.leftToDo, ...aside] };
  return {
    outcome,
    conclude: () => asCleanUp(() => conclude(helpers, outcome)),
    async [Symbol.asyncDispose]() {
      await asCleanUp(() => Promise.allSettled(helpers.map((helper) => helper.stop())));
    },
  };
}

const asCleanUp = <T>(work: () => Promise<T>): Promise<T> =>
  withSignal(AbortSignal.timeout(scaled(CLEAN_UP) * 1000), work);

async function runSteps(agreed: Plan, begun: Begun, { reports, onRollback }: Options): Promise<Outcome> {
  const { job } = agreed;
  const { helpers } = begun;
  const limit = patientLimit(job.drill.rto);
  const [images, ...missingImages] = await Promise.all([
    step('get the tools', () => bringTools(agreed)),
    ...agreed.machines.map((one) => bringImages(job, one)),
  ]);
  const { reference } = images.find(({ role }) => role === 'tools') as ImageFact;
  for (const machine of agreed.placement.machines) helpers.push(await Helper.start(machine, reference));
  const whole = await lookAgain(agreed);

  const began = monotonic();
  const id = stampOf(utcNow());
  const seenOn = (index: number): SeenMachine => whole.survey.machines[index] as SeenMachine;
  await Promise.all(helpers.map((helper, index) => beginAttempt(whole, helper, seenOn(index), id)));
  begun.rollback = await writeRollback(whole, helpers, reports);
  if (begun.rollback !== undefined) onRollback(begun.rollback);

  const pending = helpers.map(({ record }, index) =>
    record.pending.filter((source) => !seenOn(index).places.some((place) => place.source === source)),
  );
  // What earlier attempts have stopped must not start on their incomplete data.
  const ran = helpers
    .flatMap(({ record }) => record.attempts.slice(pending.flat().length > 0 ? -1 : 0))
    .flatMap(({ containers }) => containers.flatMap((one) => (one.ran ? one.service : [])));
  const plan = { ...whole, job: narrow(job, whole.survey.scope, new Set(ran)) };
  const swarm = new RealSwarm(helpers, images);
  const { session, deployment } = openSession(whole, plan, swarm);
  const complete = await makeWay(whole, helpers, deployment);
  await putBackFiles(plan);
  await createNetworks(plan, providedNetworks(plan.job));
  begun.loading = deployment;
  const destinations = helpers.map((helper, index) => ({
    helper,
    seen: seenOn(index),
    complete: complete[index] ?? [],
  }));
  const { differences, ...data } = await fill(plan, { ...session, swarm }, destinations, limit);
  currentSignal().throwIfAborted();
  begun.loading = undefined;
  for (const [index, helper] of helpers.entries())
    await helper.write({
      stage: 'starting',
      startedAt: (await helper.readClock()).at,
      pending: pending[index] ?? [],
    });
  await dropCopies(plan, deployment);
  const notRestarted = await Promise.all(
    helpers.map((helper, index) => restartWriters(helper, seenOn(index))),
  );

  const filled = {
    session,
    // With `--only`, a volume that the drill leaves empty has kept its data.
    targets: plan.job.targets.filter(
      (one) => !(job.only && one.kind === 'empty' && one.reason === NOTHING_IN_BACKUP),
    ),
    drill: job.drill,
    found: job.found,
    gaps: whole.gaps,
    isPartial: job.only !== undefined,
    data: { ...data, differences: [] },
    seconds: monotonic() - began,
  };
  const aboutChecks: string[] = [];
  const checks = await startAndCheck(job, filled, {
    limit,
    reports,
    onRemark: (remark) => void aboutChecks.push(remark),
  });
  await deployment.settle();
  const verdict = judgeChecks(whole, checks);
  const archiving = await listArchivingNow(plan.job, swarm);
  return {
    plan: whole,
    ...verdict,
    remarks: [
      ...differences,
      ...aboutChecks,
      ...notRestarted.flat(),
      ...pending
        .flat()
        .map((source) => `${source} is still incomplete after an earlier attempt: restore it, too`),
    ],
    leftToDo: await listLeftToDo(whole, verdict.result, {
      ran: helpers.flatMap(ranBefore),
      missingImages,
      archiving,
    }),
  };
}

const ranBefore = ({ record }: Helper) =>
  record.attempts.flatMap(({ containers }) => containers.filter(({ ran }) => ran));

function describeStillStopped(helpers: readonly Helper[]): string[] {
  const names = new Set(
    helpers.flatMap(ranBefore).flatMap(({ service, name }) => (service === '' ? name : [])),
  );
  return names.size === 0
    ? []
    : [`stopped for the restore, and possibly still down: ${[...names].join(', ')}`];
}

/** Starts the containers of other projects that were stopped because they write to a target. @returns a remark for each failure */
async function restartWriters(helper: Helper, { machine, strangers }: SeenMachine): Promise<string[]> {
  const remarks: string[] = [];
  for (const { id, name } of ranBefore(helper).filter(({ id }) => strangers.some(({ Id }) => Id === id)))
    await ignoreNotFound(machine.engine.containers.start(id))
      .catch(unlessNotModified)
      .catch((error: unknown) => remarks.push(`${name} did not start again: ${reasonOf(error)}`));
  return remarks;
}

/** The code of a drill calls an image by one name on all nodes, so the others get those of the first machine. */
async function bringTools({
  job,
  placement: {
    machines: [first, ...others],
  },
}: Plan): Promise<ImageFact[]> {
  const recipes = helpersOf(job.targets);
  const images = await first.images.provide(recipes);
  await Promise.all(others.map((machine) => machine.images.copyFrom(first.engine, recipes, images)));
  return images;
}

/** The question may have waited for hours, and a plugin shows the data of a volume only once that exists. */
async function lookAgain(plan: Plan): Promise<Plan> {
  const { job, places, placement } = plan;
  for (const seen of plan.survey.machines)
    for (const place of seen.places) if (place.isShare) await createVolume(seen.machine, place);
  const survey = await takeSurvey(job, places, placement);
  const rows = [
    ...(await judgeTestValues(job, placement.machines[0])),
    ...(await judgeUse(job, survey, placement)),
    ...survey.machines.flatMap((seen) => judgePlaces(job, seen)),
  ];
  requireNoStop(rows, 'No data was changed.');
  return { ...plan, job: { ...job, purpose: purposeOf(plan) }, survey };
}

/** @param plan `whole`, narrowed to what `--only` selects */
function openSession(
  whole: Plan,
  plan: Plan,
  swarm: RealSwarm,
): { session: Session; deployment: RealDeployment } {
  const { job, placement } = plan;
  const asInDrill = {
    // A new container needs the added volumes of the other targets, too.
    ...sessionOn(whole.job, { swarm, found: job.found }),
    leftOut: holdingSidecars(job).leftOut,
    nodes: { ...job.nodes, homes: homesOf(placement) },
  };
  const unguarded = DEPLOYMENTS[orchestratorOf(job).unit](plan, asInDrill);
  const session = { ...asInDrill, composeUp: unguarded.composeUp };
  const deployment = guardArchiving(plan, unguarded, session);
  return { session: { ...session, deployment }, deployment };
}

/** Never fails: the engine may be what has stopped the restore, and the next one removes what is left. */
async function conclude(helpers: readonly Helper[], outcome: Outcome): Promise<void> {
  const isDone = isFinished(outcome) && helpers.every(({ record }) => record.pending.length === 0);
  await Promise.allSettled(
    helpers.map(async (helper) => {
      helper.machine.images.areNeeded = !isDone;
      if (!isDone) return;
      await releaseClaims(helper);
      const { filled, purpose } = helper.record;
      await helper.write({ ...newRecord(), stage: 'done', filled, purpose });
      if (!outcome.plan.job.only)
        await markFinished(helper, outcome.result === 'restored' ? 'restored' : 'unproven');
    }),
  );
}
