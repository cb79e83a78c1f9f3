// `swarm-drill restore`: what a drill rehearses in the lab, on real machines.
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { ReadDrill } from '../../drill-kinds/real-restore.ts';
import { AsyncDisposableStack } from '../../support/backports/backports.ts';
import { DrillError, hintOf, reasonOf, usage } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { carryOut } from './carry-out.ts';
import { planState, restoreState, type WithManager } from './change/swarm-state.ts';
import { findDeployOptions } from './deploy/users-docker.ts';
import { type Machine, openMachine } from './machine/machine.ts';
import { requireAlone } from './machine/helper.ts';
import { findProviders, inDependencyOrder } from './plan/projects.ts';
import { isFinished, type Outcome, stoppedBy } from './outcome/outcome.ts';
import { findJob, type Job, type JobOptions, requireRestorable } from './plan/job.ts';
import { provideNodes } from './plan/missing-nodes.ts';
import { judgeOverlaps } from './plan/overlaps.ts';
import { makePlan, type Plan } from './plan/plan.ts';
import { note, requireNoStop, type Row } from './plan/row.ts';

export interface RestoreRequest extends JobOptions {
  /** By name. Undefined for a drill that is not one of a stored backup. */
  readonly drills: ReadonlyMap<string, ReadDrill | undefined>;
  readonly engine: string | undefined;
  /** The engines of the other nodes of a swarm. */
  readonly nodes: readonly string[];
  readonly withManager: WithManager;
  /** Whether only the plans are wanted. */
  readonly isDryRun: boolean;
  /** Runs work whose steps belong to this drill. */
  readonly follow: <T>(name: string, work: () => Promise<T>) => Promise<T>;
  readonly show: (plan: Plan) => void;
  /** Returns false if only the plans are wanted. */
  readonly ask: (plans: readonly Plan[]) => Promise<boolean>;
  readonly onRollback: (script: string) => void;
  /** Is awaited before the machines forget the restore: if it is killed now, the next one prints the rollback. */
  readonly tell: (outcome: Outcome) => Promise<void>;
}

type Opened = InstanceType<typeof AsyncDisposableStack>;

interface Project {
  readonly job: Job;
  readonly machines: Plan['placement']['machines'];
  /** A row for each node that does not answer. */
  readonly silent: readonly Row[];
}

interface Planned extends Project {
  readonly plan: Plan;
  /** Whether the state of the swarm has to be restored first. */
  readonly needsState: boolean;
}

/**
 * 1. Finds the backup of each project as a drill does, looks at the machines, shows all plans, and asks.
 * 2. Restores the projects in dependency order, until one does not finish.
 * @throws DrillError if it has changed nothing
 */
export async function restoreForReal(request: RestoreRequest): Promise<void> {
  const { follow } = request;
  const drills = inDependencyOrder(
    [...request.drills].map(([name, drill]) => ({ ...requireRestorable(name, drill), name })),
  );
  if (request.nodes.length > 0 && !drills.some((read) => orchestratorOf(read).hasNodes))
    throw usage(
      '--node does not apply to a Compose project, which runs on one machine',
      'Remove --node. The project is restored to the machine that --engine selects.',
    );
  // The projects count as unfinished until the end: after a kill, the same command can run again.
  await using opened = new AsyncDisposableStack();
  const restoredInThisRun: Job['restoredInThisRun'] = new Map();
  const projects: Planned[] = [];
  for (const read of drills)
    await follow(read.name, async () => {
      const { machines, silent } = await openMachines(request, read, opened);
      const found = await step('inspect the backup', () => findJob(read.name, read, request));
      const providers = await findProviders(
        machines[0],
        read.stacks,
        drills.flatMap(({ stacks }) => stacks),
      );
      projects.push(
        await showPlan(request, { job: { ...found, providers, restoredInThisRun }, machines, silent }),
      );
    });
  const plans = projects.map(({ plan }) => plan);
  requireNoStop([...projects.flatMap(rowsOf), ...judgeOverlaps(plans)], 'Nothing was changed.');
  if (!(await request.ask(plans))) return;

  for (const [index, project] of projects.entries()) {
    const [name = '', ...later] = drills.slice(index).map((one) => one.name);
    const job = { ...project.job, remaining: index === 0 ? undefined : [name, ...later] };
    const outcome = await follow(name, () =>
      restoreProject(request, { ...project, job, plan: { ...project.plan, job } }, opened),
    );
    const skipped =
      isFinished(outcome) || later.length === 0
        ? []
        : [`the restore of ${later.join(', ')} has not started yet`];
    await request.tell({ ...outcome, remarks: [...outcome.remarks, ...skipped] });
    if (!isFinished(outcome)) return;
  }
}

const rowsOf = ({ plan }: Planned): Row[] => plan.sections.flatMap(({ rows }) => rows);

async function showPlan({ reports, withManager, show }: RestoreRequest, project: Project): Promise<Planned> {
  const { job, machines, silent } = project;
  const file = job.only ? undefined : job.found.swarm;
  const state = file && (await step('look at the swarm', () => planState(machines[0], file, withManager)));
  const plan = await step('look at the machine', () => makePlan(job, machines, { reports, state, silent }));
  for (const { machine, record } of plan.survey.machines) machine.images.areNeeded = record !== undefined;
  show(plan);
  return { ...project, plan, needsState: state !== undefined };
}

/** Restores the state of a swarm first, with its services held back, and plans again: only then are its nodes known. */
async function restoreProject(request: RestoreRequest, agreed: Planned, opened: Opened): Promise<Outcome> {
  const { job, machines, needsState } = agreed;
  let { plan } = agreed;
  try {
    if (needsState && job.found.swarm) {
      // An earlier project of this command may have restored it.
      if (!job.remaining || (await planState(machines[0], job.found.swarm, request.withManager)))
        await restoreState(job, machines[0], job.found.swarm, request.withManager);
      const planned = await showPlan(request, agreed);
      ({ plan } = planned);
      requireNoStop(rowsOf(planned), 'The swarm state is restored, but its services are not started yet.');
      if (plan.placement.homeless.length === 0) await request.ask([plan]);
    }
    if (plan.placement.homeless.length > 0) return waitForNodes(plan);
    return opened.use(await carryOut(plan, request)).outcome;
  } catch (error) {
    // The exit code of a refusal promises that nothing has changed.
    if (!needsState && !job.remaining) throw error;
    return stoppedBy(plan, error);
  }
}

/** A node that does not answer is left for a second run. */
async function openMachines({ engine, nodes, isDryRun }: RestoreRequest, read: ReadDrill, opened: Opened) {
  const { hasNodes } = orchestratorOf(read);
  if (hasNodes) await findDeployOptions();
  const subject = read.stacks
    .map(({ name }) => name)
    .sort()
    .join('.');
  const open = async (address: string | undefined): Promise<Machine> => {
    const machine = opened.use(await openMachine(address, subject));
    // The restore that follows a dry run needs the same image, and removes it.
    if (!isDryRun) opened.defer(() => removeImages(machine).catch(() => undefined));
    return machine;
  };
  const machines: [Machine, ...Machine[]] = [await open(engine)];
  const silent: Row[] = [];
  for (const address of hasNodes ? nodes : [])
    try {
      machines.push(await open(address));
    } catch (error) {
      if (!(error instanceof DrillError) || error.code !== 'no-engine') throw error;
      silent.push(note('node', reasonOf(error), hintOf(error)));
    }
  return { machines, silent };
}

/** @throws DrillError `busy` if another restore needs them */
async function removeImages(machine: Machine): Promise<void> {
  await requireAlone(machine);
  await machine.images.remove();
}

const waitForNodes = (plan: Plan): Outcome => ({
  plan,
  result: 'unfinished',
  reason: `no data is restored yet, because there is no node for ${plan.placement.homeless.map(({ name }) => name).join(', ')}`,
  checks: [],
  remarks: [],
  leftToDo: provideNodes(plan.placement),
});
