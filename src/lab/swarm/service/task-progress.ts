// Counts the tasks of a service: running, finished and failed. Jobs, and services that are not restarted, are complete when their tasks
// have succeeded.
import type { ServiceInspection, TaskInspection } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import { eligibleNodes } from './placement.ts';
import { hasFinished, isGivenUp } from './steady.ts';

export type ServiceProgress = ReturnType<typeof progressOf>;

/** Reads the progress of every service from a manager. */
export async function readProgress(manager: Engine): Promise<readonly ServiceProgress[]> {
  const [services, tasks, members] = await Promise.all([
    manager.services.list({ status: true }),
    manager.tasks.list(),
    manager.nodes.list(),
  ]);
  const usable = members.filter(
    ({ Status, Spec }) => Status.State === 'ready' && Spec.Availability !== 'drain',
  );
  const nodes = new Set(usable.map(({ ID }) => ID));
  return services.map((service) =>
    progressOf(service, tasks, nodes, eligibleNodes(service.Spec, usable).length),
  );
}

/**
 * @param all tasks of any service, in any state
 * @param nodes ids of those that run tasks: ready and not drained; tasks of global services on other nodes don't count
 * @param eligible how many of these a global service runs on
 */
export function progressOf(
  service: ServiceInspection,
  all: readonly TaskInspection[],
  nodes: ReadonlySet<string>,
  eligible = 0,
) {
  const { Global, GlobalJob } = service.Spec.Mode ?? {};
  const isGlobal = (Global ?? GlobalJob) !== undefined;
  const isCounted = ({ NodeID = '' }: TaskInspection): boolean => !isGlobal || nodes.has(NodeID);
  const tasks = all.filter(({ ServiceID }) => ServiceID === service.ID);
  const current = tasks.filter((task) => belongsToNow(service, task));
  const newest = newestPerSlot(current, isGlobal).filter(isCounted);
  const finished = newest.filter((task) => hasFinished(service, task));
  const failed = newest.filter((task) => isGivenUp(service, task));
  return {
    service,
    /** All its tasks, including replaced ones. */
    tasks,
    /** Tasks that run or are starting. */
    due: current.filter((task) => isDue(task) && !finished.includes(task) && (!GlobalJob || isCounted(task))),
    /** Tasks that succeeded and won't run again. */
    finished,
    /** Tasks that failed and won't run again. */
    failed,
    /** How many tasks should be running now. */
    desired: countDesired(service, newest, finished, failed, eligible),
  };
}

/** Excludes tasks that are being removed, and earlier runs of a job. */
const belongsToNow = (
  { JobStatus }: ServiceInspection,
  { DesiredState, JobIteration }: TaskInspection,
): boolean =>
  DesiredState !== 'remove' && (JobStatus?.JobIteration?.Index ?? 0) === (JobIteration?.Index ?? 0);

export function newestPerSlot(tasks: readonly TaskInspection[], byNode: boolean): TaskInspection[] {
  const newest = new Map<string, TaskInspection>();
  for (const task of tasks) {
    const slot = byNode ? (task.NodeID ?? '') : String(task.Slot ?? 0);
    const other = newest.get(slot);
    if (!other || createdAt(other) < createdAt(task)) newest.set(slot, task);
  }
  return [...newest.values()];
}

/** Makes times comparable as text: the engine drops trailing zeros of the nanoseconds. */
function createdAt({ CreatedAt = '' }: TaskInspection): string {
  const [second = '', fraction = ''] = CreatedAt.replace(/Z$/, '').split('.');
  return `${second}.${fraction.padEnd(9, '0')}`;
}

/** Tasks of a job are to be complete, not running. */
const isDue = ({ DesiredState }: TaskInspection): boolean =>
  DesiredState === 'running' || DesiredState === 'complete';

function countDesired(
  { Spec: { Mode = {} }, ServiceStatus }: ServiceInspection,
  newest: readonly TaskInspection[],
  finished: readonly TaskInspection[],
  failed: readonly TaskInspection[],
  eligible: number,
): number {
  const { ReplicatedJob, GlobalJob, Replicated } = Mode;
  if (ReplicatedJob) {
    const { MaxConcurrent = 1, TotalCompletions = MaxConcurrent } = ReplicatedJob;
    return Math.min(MaxConcurrent, Math.max(0, TotalCompletions - finished.length));
  }
  if (GlobalJob) return newest.length - finished.length;
  if (Replicated) {
    const replicas = ServiceStatus?.DesiredTasks ?? Replicated.Replicas ?? 0;
    return Math.max(0, replicas - finished.length);
  }
  // The engine does not count tasks of a global service that it has given up.
  const known = (ServiceStatus?.DesiredTasks ?? 0) + failed.length;
  // Nor those that it has not made yet: a node that has just joined gets its task a moment later.
  return Math.max(known, eligible - finished.length);
}
