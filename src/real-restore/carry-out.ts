// Carries out the plan of a restore. The data comes back through `restoreData`, as in each drill.
import { ignoreNotFound } from '../lab/engine/errors.ts';
import type { ImageFact } from '../lab/lab.ts';
import { areProjects, type Session } from '../own-backup/deploy/session.ts';
import { helpersOf } from '../own-backup/drill-file/targets.ts';
import { sessionOn } from '../own-backup/restore-backup.ts';
import { patientLimit } from '../own-backup/restore/restore-stacks.ts';
import { orAborted } from '../support/abort.ts';
import { monotonic } from '../support/clock.ts';
import { DrillError } from '../support/errors.ts';
import { currentSignal, step, withSignal } from '../support/trace.ts';
import { createVolume } from './change/create-places.ts';
import { dropCopies, fill } from './change/fill.ts';
import { makeWay } from './change/make-way.ts';
import { bringImages } from './deploy/images.ts';
import { realProjects } from './deploy/projects.ts';
import type { RealDeployment } from './deploy/real-deployment.ts';
import { realStacks } from './deploy/stacks.ts';
import { Helper } from './machine/helper.ts';
import { RealSwarm } from './machine/real-swarm.ts';
import { recordVolume } from './machine/record.ts';
import { startAndCheck } from './outcome/checks.ts';
import { listLeftToDo } from './outcome/left-to-do.ts';
import { judgeChecks, type Outcome, stoppedBy } from './outcome/outcome.ts';
import { describeAside } from './outcome/way-back.ts';
import { judgePlaces, judgeUse } from './plan/obstacles.ts';
import { homesOf } from './plan/placement.ts';
import type { Plan } from './plan/plan.ts';
import { requireNoStop } from './plan/row.ts';
import { takeSurvey } from './plan/survey.ts';
import { putBackFiles } from './change/project-files.ts';

const CLEAN_UP_MS = 120_000;

interface Begun {
  /** In the order of the plan's machines. */
  readonly helpers: Helper[];
  /** Set while the only containers are servers with half of their data. */
  loading?: RealDeployment | undefined;
}

/** No program of the restore runs on the machines afterwards. @throws DrillError `refused` and `busy`, before it has touched data */
export async function carryOut(plan: Plan): Promise<Outcome> {
  const begun: Begun = { helpers: [] };
  const failed = new AbortController();
  const signal = AbortSignal.any([currentSignal(), failed.signal]);
  try {
    return await withSignal(signal, () => orAborted(signal, () => runSteps(plan, begun)));
  } catch (error) {
    failed.abort(error);
    if (error instanceof DrillError && ['refused', 'busy'].includes(error.code)) throw error;
    return stoppedBy(plan, error, await describeAside(plan, begun.helpers));
  } finally {
    await withSignal(AbortSignal.timeout(CLEAN_UP_MS), () => cleanUp(plan, begun));
  }
}

async function runSteps(agreed: Plan, begun: Begun): Promise<Outcome> {
  const { job } = agreed;
  const { helpers } = begun;
  const limit = patientLimit(job.drill.rto);
  const [images] = await Promise.all([
    step('get the tools', () => bringTools(agreed)),
    ...agreed.machines.map((one) => bringImages(job, one)),
  ]);
  for (const machine of agreed.placement.machines) helpers.push(await Helper.start(machine));
  const plan = await lookAgain(agreed);
  const swarm = new RealSwarm(helpers, images);
  const { session, deployment } = openSession(plan, swarm);

  const began = monotonic();
  const remarks: string[] = [];
  if (plan.survey.isFilled)
    for (const [index, helper] of helpers.entries())
      await helper.write({ ...plan.survey.machines[index]?.record });
  else {
    await makeWay(plan, helpers, deployment);
    await putBackFiles(plan);
    begun.loading = deployment;
    remarks.push(...(await fill(plan, { ...session, swarm }, helpers[0] as Helper, limit)));
    currentSignal().throwIfAborted();
    begun.loading = undefined;
  }
  for (const helper of helpers) await helper.write({ stage: 'starting' });
  await dropCopies(plan, deployment);

  const entries = new Map(
    Object.entries(helpers[0]?.record.entries ?? {}).map(([name, { entry }]) => [name, entry]),
  );
  const checks = await startAndCheck(
    job,
    { session, data: { entries, differences: [] }, seconds: monotonic() - began },
    limit,
  );
  await deployment.settle();
  return {
    plan,
    ...judgeChecks(checks),
    remarks,
    leftToDo: [...(await listLeftToDo(plan)), ...(await describeAside(plan, helpers))],
  };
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
    ...(await judgeUse(job, survey, placement)),
    ...survey.machines.flatMap((seen) => judgePlaces(job, seen)),
  ];
  requireNoStop(rows, 'The plan did not see this. No data was changed.');
  return { ...plan, survey };
}

function openSession(plan: Plan, swarm: RealSwarm): { session: Session; deployment: RealDeployment } {
  const { job, placement } = plan;
  const asInDrill = {
    ...sessionOn(job, { swarm, found: job.found }),
    nodes: { ...job.nodes, homes: homesOf(placement) },
  };
  const deployment = (areProjects(job) ? realProjects : realStacks)(plan, asInDrill);
  return { session: { ...asInDrill, deployment, composeUp: deployment.composeUp }, deployment };
}

/** Never fails: the engine may be what has stopped the restore, and the next one removes what is left. */
async function cleanUp({ survey }: Plan, { helpers, loading }: Begun): Promise<void> {
  await loading?.hold().catch(() => undefined);
  await Promise.allSettled(
    helpers.map(async (helper, index) => {
      const { machine } = helper;
      await helper.stop();
      if (!helper.hasBegun && !survey.machines[index]?.record)
        await ignoreNotFound(machine.engine.volumes.remove(recordVolume(machine)));
    }),
  );
}
