// Rules for whether a task keeps running, has finished, or is given up.
import type { ServiceInspection, TaskInspection } from '../../engine/api.ts';
import { type Seconds, seconds } from '../../../support/clock.ts';

/** A program that runs this long is not about to fail at its start. */
export const STEADY_AFTER: Seconds = seconds(3);

/** In either direction: the clock of another node may be ahead. */
export const hasLasted = (task: TaskInspection): boolean =>
  Math.abs(Date.now() - timeOf(task)) >= STEADY_AFTER * 1000;

/** The swarm replaces a failed task within this time: after 5 s by default. */
const REPLACED_WITHIN_MS = 15_000;

/**
 * Whether a running task is likely to keep running: in a service that crashes repeatedly, a task also runs now and then.
 * @param tasks all tasks of the service, including replaced ones
 */
export function isSteady(
  service: ServiceInspection,
  task: TaskInspection,
  tasks: readonly TaskInspection[],
): boolean {
  if (hasLasted(task)) return true;
  if (runsToCompletion(service)) return false;
  return !tasks.some(
    (other) =>
      placeOf(other) === placeOf(task) &&
      /non-zero exit|unhealthy/.test(other.Status.Err ?? '') &&
      timeOf(task) - timeOf(other) < REPLACED_WITHIN_MS,
  );
}

export const isJob = ({ Spec: { Mode = {} } }: ServiceInspection): boolean =>
  (Mode.ReplicatedJob ?? Mode.GlobalJob) !== undefined;

/** Whether tasks run only until they succeed: jobs, and services with a restart policy other than `any`. */
const runsToCompletion = (service: ServiceInspection): boolean =>
  isJob(service) || ['none', 'on-failure'].includes(policyOf(service).condition);

/** Whether the task succeeded and won't run again. */
export const hasFinished = (service: ServiceInspection, { Status }: TaskInspection): boolean =>
  Status.State === 'complete' && runsToCompletion(service);

/**
 * Whether a task failed for good: its restart condition is `none`, or its attempts are used up. With `on-failure` and no limit, failed
 * tasks always start again (`shouldRestart` in swarmkit's manager/orchestrator/restart).
 * @param task the newest in its place; a replacement would exist already
 */
export function isGivenUp(service: ServiceInspection, task: TaskInspection): boolean {
  const { condition, attempts } = policyOf(service);
  // Replicas are `shutdown` when their engine stopped; tasks of global services also where they may no longer run.
  const ends = ['failed', 'rejected', 'complete', ...(task.Slot === undefined ? [] : ['shutdown'])];
  return (
    task.DesiredState === 'shutdown' &&
    ends.includes(task.Status.State) &&
    !hasFinished(service, task) &&
    (condition === 'none' || attempts > 0)
  );
}

function policyOf({ Spec }: ServiceInspection): { condition: string; attempts: number } {
  const { Condition = 'any', MaxAttempts = 0 } = Spec.TaskTemplate.RestartPolicy ?? {};
  return { condition: Condition, attempts: MaxAttempts };
}

/** A task and its replacement share a place: a slot, or for global services a node. */
export const placeOf = ({ Slot, NodeID }: TaskInspection): unknown => Slot ?? NodeID;

/** When the task entered its state, in ms since 1970. */
export const timeOf = ({ Status }: TaskInspection): number => Date.parse(Status.Timestamp ?? '') || 0;
