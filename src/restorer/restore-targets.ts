// The one restore. `swarm-drill restore` and every drill of a stored backup or a backup job replace their data with these steps.
import { ignoreNotFound, unlessNotModified } from '../lab/engine/errors.ts';
import type { ImageFact, ImageRecipe } from '../lab/lab.ts';
import { orchestratorOf } from '../pipeline/deploy/orchestrator.ts';
import type { Session } from '../pipeline/deploy/session.ts';
import type { RestoredData } from '../pipeline/restore/restored-data.ts';
import { helpersOf } from '../project/drill-file/targets.ts';
import { monotonic, utcNow } from '../support/clock.ts';
import { reasonOf } from '../support/errors.ts';
import { currentSignal, step } from '../support/trace.ts';
import { stampOf } from '../swarm-backup/intent-log.ts';
import { beginAttempt } from './aside/begin-attempt.ts';
import { makeWay } from './aside/make-way.ts';
import { releaseClaims } from './aside/move-data.ts';
import { createVolume } from './change/create-places.ts';
import { dropCopies, fill, type FillingOptions } from './change/fill.ts';
import { putBackFiles } from './change/project-files.ts';
import { guardArchiving } from './deploy/guard-archiving.ts';
import { bringImages } from './deploy/images.ts';
import { createNetworks } from './deploy/networks.ts';
import { realProjects } from './deploy/projects.ts';
import type { RealDeployment } from './deploy/real-deployment.ts';
import { realStacks } from './deploy/stacks.ts';
import { sessionOn } from './found-backup.ts';
import { Helper } from './machine/helper.ts';
import { RealSwarm } from './machine/real-swarm.ts';
import { newRecord, type Stopped } from './machine/record.ts';
import { purposeOf } from './plan/archiving.ts';
import { holdingSidecars, type RestoreRequest } from './plan/request.ts';
import { providedNetworks } from './plan/networks.ts';
import { judgeUse } from './plan/obstacles-containers.ts';
import { judgePlaces } from './plan/obstacles-targets.ts';
import { homesOf, type Placement } from './plan/placement.ts';
import type { RestorePlan } from './plan/plan.ts';
import { requireNoStop } from './plan/row.ts';
import { narrow } from './plan/scope.ts';
import { type SeenMachine, takeSurvey } from './plan/survey.ts';
import { judgeTestValues } from './plan/test-values.ts';
import { writeRollback } from './rollback/rollback.ts';

const DEPLOYMENTS = { project: realProjects, stack: realStacks };

/** What the caller has to clean up or report, also after a failure. */
export interface RestoreProgress {
  /** In the order of the plan's machines. */
  readonly helpers: Helper[];
  /** Set while the only containers are servers with half of their data. */
  loading?: RealDeployment | undefined;
  /** The path of the rollback script. */
  rollback?: string | undefined;
}

interface Options extends FillingOptions {
  /** The directory of all runs, which gets the rollback script. */
  readonly reports: string;
  /** Is called before the first change, so that the path is known after a kill. */
  readonly onRollback?: (script: string) => void;
}

export interface RestoredTargets {
  /** As the machines were just before the first change. */
  readonly plan: RestorePlan;
  /** With only the targets and services that `--only` selects. */
  readonly request: RestoreRequest;
  readonly session: Session;
  readonly deployment: RealDeployment;
  readonly data: RestoredData;
  /** What is not in order afterwards, one sentence each. */
  readonly remarks: readonly string[];
  /** In the order of the plan's machines, the images that services which wait still lack. */
  readonly missingImages: readonly (readonly string[])[];
  readonly seconds: number;
}

/**
 * 1. Gets the images, starts a helper on each machine, and looks at the machines again.
 * 2. Records the attempt, and writes the rollback script.
 * 3. Stops the services that use the targets, and sets the existing data aside.
 * 4. Creates volumes and networks, deploys, and fills the targets. Afterwards, only database servers run.
 * @throws DrillError `refused` and `busy`, before it has touched data
 */
export async function restoreTargets(
  agreed: RestorePlan,
  progress: RestoreProgress,
  { reports, onRollback, ...options }: Options,
): Promise<RestoredTargets> {
  const { request } = agreed;
  const { helpers } = progress;
  const [images, ...missingImages] = await Promise.all([
    step('get the tools', () => bringTools(agreed.placement.machines, helpersOf(request.targets))),
    ...agreed.machines.map((one) => bringImages(request, one)),
  ]);
  const { reference } = images.find(({ role }) => role === 'tools') as ImageFact;
  for (const machine of agreed.placement.machines) helpers.push(await Helper.start(machine, reference));
  const whole = await lookAgain(agreed);

  const began = monotonic();
  const id = stampOf(utcNow());
  const seenOn = (index: number): SeenMachine => whole.survey.machines[index] as SeenMachine;
  await Promise.all(helpers.map((helper, index) => beginAttempt(whole, helper, seenOn(index), id)));
  progress.rollback = await writeRollback(whole, helpers, reports);
  if (progress.rollback !== undefined) onRollback?.(progress.rollback);

  const pending = helpers.map(({ record }, index) =>
    record.pending.filter((source) => !seenOn(index).places.some((place) => place.source === source)),
  );
  // What earlier attempts have stopped must not start on their incomplete data.
  const ran = helpers
    .flatMap(({ record }) => record.attempts.slice(pending.flat().length > 0 ? -1 : 0))
    .flatMap(({ containers }) => containers.flatMap((one) => (one.ran ? one.service : [])));
  const plan = { ...whole, request: narrow(request, whole.survey.scope, new Set(ran)) };
  const swarm = new RealSwarm(helpers, images);
  const { session, deployment } = openSession(whole, plan, swarm);
  const complete = await makeWay(whole, helpers, deployment);

  await putBackFiles(plan);
  await createNetworks(plan, providedNetworks(plan.request));
  progress.loading = deployment;
  const destinations = helpers.map((helper, index) => ({
    helper,
    seen: seenOn(index),
    complete: complete[index] ?? [],
  }));
  const data = await fill(plan, { ...session, swarm }, destinations, options);
  currentSignal().throwIfAborted();
  progress.loading = undefined;
  await Promise.all(
    helpers.map(async (helper, index) =>
      helper.write({
        stage: 'starting',
        startedAt: (await helper.readClock()).at,
        pending: pending[index] ?? [],
      }),
    ),
  );
  await dropCopies(plan, deployment);
  const notRestarted = await Promise.all(
    helpers.map((helper, index) => restartWriters(helper, seenOn(index))),
  );
  const remarks = [
    ...notRestarted.flat(),
    ...pending
      .flat()
      .map((source) => `${source} is still incomplete after an earlier attempt: restore it, too`),
  ];
  const seconds = monotonic() - began;
  return { plan: whole, request: plan.request, session, deployment, data, remarks, missingImages, seconds };
}

/** Records a finished restore as such. Until then, the next run is another attempt. */
export async function recordDone(helper: Helper): Promise<void> {
  await releaseClaims(helper);
  const { filled, purpose } = helper.record;
  await helper.write({ ...newRecord(), stage: 'done', filled, purpose });
}

/** Returns the containers that ran before any attempt stopped them. */
export const ranBefore = ({ record }: Helper): Stopped[] =>
  record.attempts.flatMap(({ containers }) => containers.filter(({ ran }) => ran));

/** Starts the containers of other projects that were stopped because they write to a target. @returns a remark for each failure */
async function restartWriters(helper: Helper, { machine, strangers }: SeenMachine): Promise<string[]> {
  const remarks: string[] = [];
  for (const { id, name } of ranBefore(helper).filter(({ id }) => strangers.some(({ Id }) => Id === id)))
    await ignoreNotFound(machine.engine.containers.start(id))
      .catch(unlessNotModified)
      .catch((error: unknown) => remarks.push(`${name} did not start again: ${reasonOf(error)}`));
  return remarks;
}

/** The loaders call an image by one name on all nodes, so the others get those of the first machine. */
export async function bringTools(
  [first, ...others]: Placement['machines'],
  recipes: readonly ImageRecipe[],
): Promise<readonly ImageFact[]> {
  const images = await first.images.provide(recipes);
  await Promise.all(others.map((machine) => machine.images.copyFrom(first.engine, recipes, images)));
  return images;
}

/** The question may have waited for hours, and a plugin shows the data of a volume only once that exists. */
async function lookAgain(plan: RestorePlan): Promise<RestorePlan> {
  const { request, places, placement } = plan;
  for (const seen of plan.survey.machines)
    for (const place of seen.places) if (place.isShare) await createVolume(seen.machine, place);
  const survey = await takeSurvey(request, places, placement);
  const rows = [
    ...(await judgeTestValues(request, placement.machines[0])),
    ...(await judgeUse(request, survey, placement)),
    ...survey.machines.flatMap((seen) => judgePlaces(request, seen)),
  ];
  requireNoStop(rows, 'No data was changed.');
  return { ...plan, request: { ...request, purpose: purposeOf(plan) }, survey };
}

/** @param plan `whole`, narrowed to what `--only` selects */
function openSession(
  whole: RestorePlan,
  plan: RestorePlan,
  swarm: RealSwarm,
): { session: Session; deployment: RealDeployment } {
  const { request, placement } = plan;
  const plain = {
    // A new container needs the added volumes of the other targets, too.
    ...sessionOn(whole.request, { swarm, found: request.found }),
    leftOut: holdingSidecars(request).leftOut,
    nodes: { ...request.nodes, homes: homesOf(placement) },
  };
  const unguarded = DEPLOYMENTS[orchestratorOf(request).unit](plan, plain);
  const session = { ...plain, composeUp: unguarded.composeUp };
  const deployment = guardArchiving(plan, unguarded, session);
  return { session: { ...session, deployment }, deployment };
}
