// `swarm-drill restore`: what a drill rehearses in the lab, on real machines.
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { planState, restoreState, type WithManager } from '../../restorer/change/swarm-state.ts';
import { findDeployOptions } from '../../restorer/deploy/users-docker.ts';
import { requireAlone } from '../../restorer/machine/helper.ts';
import { type Machine, openMachine, subjectOf } from '../../restorer/machine/machine.ts';
import type { Purpose } from '../../restorer/machine/record.ts';
import { purposeOf } from '../../restorer/plan/archiving.ts';
import type { RestoreRequest } from '../../restorer/plan/request.ts';
import { provideNodes } from '../../restorer/plan/missing-nodes.ts';
import { makePlan, type RestorePlan } from '../../restorer/plan/plan.ts';
import { note, requireNoStop, type Row } from '../../restorer/plan/row.ts';
import { DrillError, hintOf, reasonOf, usage } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { type CarriedOut, carryOut } from './carry-out.ts';
import { describeDrills } from './earlier-drills.ts';
import { findRequest, type RequestOptions, requireRestorable } from './find-request.ts';
import { isFinished, type Outcome, stoppedBy } from './outcome/outcome.ts';
import { isStillRestored } from './several/finished.ts';
import { findProviders, inDependencyOrder } from './several/order.ts';
import { judgeOverlaps } from './several/overlaps.ts';
import { type Finished, markPending, readFinished } from './several/progress.ts';

export interface Invocation extends RequestOptions {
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
  readonly show: (plan: RestorePlan) => void;
  /** Is called before `ask`, if these servers would archive, and nobody has said what the restore is for. */
  readonly askPurpose: (servers: readonly string[]) => Promise<Purpose>;
  /** Returns false if only the plans are wanted. */
  readonly ask: (plans: readonly RestorePlan[]) => Promise<boolean>;
  readonly onRollback: (script: string) => void;
  /** Gets each drill that an interrupted run of the same command has finished. */
  readonly onSkipped: (name: string, finished: Finished) => void;
  readonly tell: (outcome: Outcome) => Promise<void>;
}

type Opened = InstanceType<typeof AsyncDisposableStack>;

interface Project {
  readonly request: RestoreRequest;
  readonly machines: RestorePlan['placement']['machines'];
  /** A row for each node that does not answer. */
  readonly silent: readonly Row[];
}

interface Planned extends Project {
  readonly plan: RestorePlan;
  /** Whether the state of the swarm has to be restored first. */
  readonly needsState: boolean;
}

/**
 * 1. Finds the backup of each project as a drill does, looks at the machines, shows all plans, and asks. It skips the projects that an
 *    interrupted run of the same command has finished.
 * 2. Restores the projects in dependency order, until one does not finish.
 * @throws DrillError if it has changed nothing
 */
export async function restoreForReal(invocation: Invocation): Promise<void> {
  const { follow } = invocation;
  const drills = inDependencyOrder(
    [...invocation.drills].map(([name, drill]) => ({ ...requireRestorable(name, drill), name })),
  );
  requireSwarmForNodes(invocation, drills);
  await using opened = new AsyncDisposableStack();
  const command = { subjects: drills.map(subjectOf), at: invocation.at };
  const isSeveral = drills.length > 1;
  const restoredInThisRun: RestoreRequest['restoredInThisRun'] = new Map();
  const finishedBefore: string[] = [];
  const projects: Planned[] = [];
  let recorded: ReadonlyMap<string, Finished> | undefined;
  for (const read of drills)
    await follow(read.name, async () => {
      const { machines, silent } = await openMachines(invocation, read, opened);
      const [first] = machines;
      if (isSeveral) recorded ??= await readFinished(first, command);
      const finished = recorded?.get(first.subject);
      if (finished && (await isStillRestored(first, read))) {
        finishedBefore.push(first.subject);
        return invocation.onSkipped(read.name, finished);
      }
      const found = await step('inspect the backup', () => findRequest(read.name, read, invocation));
      const providers = await findProviders(
        first,
        read.stacks,
        drills.flatMap(({ stacks }) => stacks),
      );
      const request = { ...found, providers, restoredInThisRun, finishedBefore: [...finishedBefore] };
      projects.push(await showPlan(invocation, { request, machines, silent }));
    });
  const plans = projects.map(({ plan }) => plan);
  requireNoStop([...projects.flatMap(rowsOf), ...judgeOverlaps(plans)], 'Nothing was changed.');
  const [next] = projects;
  const undecided = plans.flatMap((plan) => (purposeOf(plan) ? [] : plan.archiving.map(({ name }) => name)));
  const purpose =
    undecided.length > 0 && !invocation.isDryRun
      ? await invocation.askPurpose(undecided)
      : invocation.purpose;
  if (!next || !(await invocation.ask(plans))) return;

  if (isSeveral)
    await follow(next.request.name, () =>
      markPending(
        next.machines[0],
        command,
        projects.map(({ request }) => subjectOf(request)),
      ),
    );
  for (const [index, project] of projects.entries()) {
    const request = { ...project.request, purpose, finishedBefore: [...finishedBefore] };
    const later = projects.slice(index + 1).map((one) => one.request.name);
    await using ended = await follow(request.name, () =>
      restoreProject(
        invocation,
        { ...project, request, plan: { ...project.plan, request } },
        { isFirst: index === 0 },
      ),
    );
    await announce(invocation, ended, later);
    if (!isFinished(ended.outcome)) return;
    finishedBefore.push(subjectOf(request));
  }
}

/** @param later the drills that the command has yet to restore */
async function announce(
  { tell }: Invocation,
  { outcome, conclude }: CarriedOut,
  later: readonly string[],
): Promise<void> {
  // Once a person has read that a project is restored, the same command must skip it.
  if (later.length > 0) await conclude();
  const skipped =
    isFinished(outcome) || later.length === 0
      ? []
      : [`the restore of ${later.join(', ')} has not started yet`];
  await tell({ ...outcome, remarks: [...outcome.remarks, ...skipped] });
  // After a kill at the very end, the same command must still work, and print the rollback.
  if (later.length === 0) await conclude();
}

const rowsOf = ({ plan }: Planned): Row[] => plan.sections.flatMap(({ rows }) => rows);

async function showPlan({ reports, withManager, show }: Invocation, project: Project): Promise<Planned> {
  const { request, machines, silent } = project;
  const file = request.only ? undefined : request.found.swarm;
  const state = file && (await step('look at the swarm', () => planState(machines[0], file, withManager)));
  const plan = await step('look at the machine', async () =>
    makePlan(request, machines, { history: await describeDrills(request, reports), state, silent }),
  );
  for (const { machine, record } of plan.survey.machines) machine.images.areNeeded = record !== undefined;
  show(plan);
  return { ...project, plan, needsState: state !== undefined };
}

/** Restores the state of a swarm first, with its services held back, and plans again: only then are its nodes known. */
async function restoreProject(
  invocation: Invocation,
  agreed: Planned,
  { isFirst }: { readonly isFirst: boolean },
): Promise<CarriedOut> {
  const { request, machines, needsState } = agreed;
  let { plan } = agreed;
  try {
    if (needsState && request.found.swarm) {
      // An earlier project of this command may have restored it.
      if (isFirst || (await planState(machines[0], request.found.swarm, invocation.withManager)))
        await restoreState(request, machines[0], request.found.swarm, invocation.withManager);
      const planned = await showPlan(invocation, agreed);
      ({ plan } = planned);
      requireNoStop(rowsOf(planned), 'The swarm state is restored, but its services are not started yet.');
      if (plan.placement.homeless.length === 0) await invocation.ask([plan]);
    }
    if (plan.placement.homeless.length > 0) return withoutHelpers(waitForNodes(plan));
    return await carryOut(plan, invocation);
  } catch (error) {
    // The exit code of a refusal promises that nothing has changed.
    if (!needsState && isFirst) throw error;
    return withoutHelpers(stoppedBy(plan, error));
  }
}

const withoutHelpers = (outcome: Outcome): CarriedOut => ({
  outcome,
  conclude: async () => {},
  [Symbol.asyncDispose]: async () => {},
});

export function requireSwarmForNodes(invocation: Invocation, drills: readonly ReadDrill[]): void {
  if (invocation.nodes.length > 0 && !drills.some((read) => orchestratorOf(read).hasNodes))
    throw usage(
      '--node does not apply to a Compose project, which runs on one machine',
      'Remove --node. The project is restored to the machine that --engine selects.',
    );
}

/** A node that does not answer is left for a second run. */
export async function openMachines({ engine, nodes, isDryRun }: Invocation, read: ReadDrill, opened: Opened) {
  const { hasNodes } = orchestratorOf(read);
  if (hasNodes) await findDeployOptions();
  const open = async (address: string | undefined): Promise<Machine> => {
    const machine = opened.use(await openMachine(address, subjectOf(read)));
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

const waitForNodes = (plan: RestorePlan): Outcome => ({
  plan,
  result: 'unfinished',
  reason: `no data is restored yet, because there is no node for ${plan.placement.homeless.map(({ name }) => name).join(', ')}`,
  checks: [],
  remarks: [],
  leftToDo: provideNodes(plan.placement),
});
