// `swarm-drill restore`: what a drill rehearses in the lab, on real machines.
import { areProjects } from '../own-backup/deploy/session.ts';
import type { ReadDrill } from '../own-backup/read-drill.ts';
import { AsyncDisposableStack } from '../support/backports/backports.ts';
import { DrillError, hintOf, reasonOf, usage } from '../support/errors.ts';
import { step } from '../support/trace.ts';
import { carryOut } from './carry-out.ts';
import { planState, restoreState, type WithManager } from './change/swarm-state.ts';
import { findDeployOptions } from './deploy/users-docker.ts';
import { type Machine, openMachine } from './machine/machine.ts';
import { recordVolume } from './machine/record.ts';
import { type Outcome, stoppedBy } from './outcome/outcome.ts';
import { findJob, requireRestorable } from './plan/job.ts';
import { provideNodes } from './plan/missing-nodes.ts';
import { makePlan, type Plan } from './plan/plan.ts';
import { note, requireNoStop, type Row } from './plan/row.ts';

export interface RestoreRequest {
  readonly name: string;
  /** Undefined if the drill is not one of a stored backup. */
  readonly drill: ReadDrill | undefined;
  readonly engine: string | undefined;
  /** The engines of the other nodes of a swarm. */
  readonly nodes: readonly string[];
  readonly at: string | undefined;
  readonly setsAside: boolean;
  /** The directory of all runs. */
  readonly reports: string;
  readonly withManager: WithManager;
  readonly show: (plan: Plan) => void;
  /** Returns false if only the plan is wanted. */
  readonly ask: (plan: Plan) => Promise<boolean>;
  /** Is awaited before the machines forget the restore: if it is killed now, the next one tells the way back. */
  readonly tell: (outcome: Outcome) => Promise<void>;
}

/**
 * 1. Finds the backup as a drill does, looks at the machines, shows the plan, and asks.
 * 2. Restores the state of a swarm, with its services held back, and plans again: only now are its nodes known.
 * 3. Carries the plan out, unless a node is missing.
 * @throws DrillError if it has changed nothing
 */
export async function restoreForReal(request: RestoreRequest): Promise<void> {
  const { name, reports, withManager, tell } = request;
  const read = requireRestorable(name, request.drill);
  await using opened = new AsyncDisposableStack();
  const { machines, silent } = await openMachines(request, read, opened);
  const [first] = machines;
  const job = await step('look into the store', () => findJob(name, read, request));
  const file = job.found.swarm;
  const state = file && (await step('look at the swarm', () => planState(first, file, withManager)));
  const showPlan = async (ofState?: Row): Promise<Plan> => {
    const made = await step('look at the machine', () =>
      makePlan(job, machines, { reports, state: ofState, silent }),
    );
    request.show(made);
    return made;
  };

  let plan = await showPlan(state);
  const rows = (): Row[] => plan.sections.flatMap((section) => section.rows);
  requireNoStop(rows(), 'Nothing was changed.');
  if (!(await request.ask(plan))) return;
  if (file && state)
    try {
      await restoreState(job, first, file, withManager);
      plan = await showPlan();
      requireNoStop(rows(), 'The state of the swarm is restored, and its services are held back.');
      if (plan.placement.homeless.length === 0) await request.ask(plan);
    } catch (error) {
      return await tell(stoppedBy(plan, error));
    }
  if (plan.placement.homeless.length > 0) return await tell(waitForNodes(plan));

  const outcome = await carryOut(plan);
  await tell(outcome);
  if (outcome.result === 'unfinished') return;
  for (const machine of plan.placement.machines.toReversed()) {
    await machine.images.remove();
    await machine.engine.volumes.remove(recordVolume(machine));
  }
}

/** A node that does not answer is left for a second run. */
async function openMachines(
  { engine, nodes }: RestoreRequest,
  read: ReadDrill,
  opened: InstanceType<typeof AsyncDisposableStack>,
) {
  if (!areProjects(read)) await findDeployOptions();
  else if (nodes.length > 0) throw usage('--node: a project runs on one machine', 'Name that with --engine.');
  const subject = read.stacks
    .map(({ name }) => name)
    .sort()
    .join('.');
  const open = async (address: string | undefined): Promise<Machine> => {
    const machine = opened.use(await openMachine(address, subject));
    opened.defer(() => removeImages(machine).catch(() => undefined));
    return machine;
  };
  const machines: [Machine, ...Machine[]] = [await open(engine)];
  const silent: Row[] = [];
  for (const address of nodes)
    try {
      machines.push(await open(address));
    } catch (error) {
      if (!(error instanceof DrillError) || error.code !== 'no-engine') throw error;
      silent.push(note('node', reasonOf(error), hintOf(error)));
    }
  return { machines, silent };
}

/** An unfinished restore needs them again. */
async function removeImages(machine: Machine): Promise<void> {
  const volumes = await machine.engine.volumes.list();
  if (!volumes.some(({ Name }) => Name === recordVolume(machine))) await machine.images.remove();
}

const waitForNodes = (plan: Plan): Outcome => ({
  plan,
  result: 'unfinished',
  reason: `no data is restored yet, because there is no node for ${plan.placement.homeless.map(({ name }) => name).join(', ')}`,
  checks: [],
  remarks: [],
  leftToDo: provideNodes(plan.placement),
});
