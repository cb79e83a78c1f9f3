// Finds services that lack tasks. After a restart or restore, raft reports tasks as running whose containers are long gone, so the engine
// of every node is asked, too.
import { harmless } from '../../../support/redaction/sentence.ts';
import type { TaskInspection } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Node } from '../node/node.ts';
import { knowNames } from '../../../support/redaction/names.ts';
import { isJob, isSteady, placeOf, timeOf } from './steady.ts';
import { readProgress, type ServiceProgress } from './task-progress.ts';

export type MissingTasks = NonNullable<ReturnType<typeof describeMissing>>;

/** Returns by service name why tasks are missing; undefined if none is. */
export async function findMissingTasks(
  manager: Engine,
  nodes: readonly Node[],
): Promise<ReadonlyMap<string, MissingTasks | undefined>> {
  const [all, containers] = await Promise.all([readProgress(manager), runningContainers(nodes)]);
  const isThere = ({ Status }: TaskInspection) => containers.has(Status.ContainerStatus?.ContainerID ?? '');
  return new Map(all.map((progress) => [progress.service.Spec.Name, describeMissing(progress, isThere)]));
}

/** Returns the tasks that run and are not about to fail. @param isThere whether the container of a task exists */
export const steadyTasks = (
  { service, tasks, due }: ServiceProgress,
  isThere: (task: TaskInspection) => boolean,
): TaskInspection[] =>
  due.filter((task) => isRunning(task) && isThere(task) && isSteady(service, task, tasks));

/** Explains why tasks are missing; returns undefined if none is. */
export function describeMissing(progress: ServiceProgress, isThere: (task: TaskInspection) => boolean) {
  const { service, tasks, due, finished, failed, desired } = progress;
  const running = steadyTasks(progress, isThere);
  if (running.length === desired) return undefined;
  const waiting = due.find((task) => !running.includes(task));
  const last = failed[0] ?? (waiting?.Status.Err ? undefined : lastFailure(tasks, running));
  const { Name, TaskTemplate } = service.Spec;
  const { Image = '', Mounts = [] } = TaskTemplate.ContainerSpec ?? {};
  knowNames([
    Name,
    Image,
    Image.replace(/@.*/, ''),
    ...Mounts.flatMap(({ Source, Target }) => [Source, Target]),
  ]);
  const done = finished.length > 0 || isJob(service) ? `, ${finished.length} finished` : '';
  const which = last && waiting && placeOf(last) === placeOf(waiting) ? 'an earlier' : 'another';
  const other = `and ${which} task ${last?.Status.State === 'failed' ? '' : 'ended as '}`;
  const states = [
    ...(waiting ? [isRunning(waiting) && isThere(waiting) ? 'just started' : stateOf(waiting)] : []),
    ...(last ? [`${waiting ? other : ''}${stateOf(last)}`] : []),
  ];
  return {
    /** E.g. `shop_web runs 0 of 1 tasks (pending: no suitable node …)`. */
    reason: `${Name} runs ${running.length} of ${desired} tasks${done}${states.length > 0 ? ` (${states.join(', ')})` : ''}`,
    /** The task that the reason is about. */
    task: last ?? waiting,
    /** Whether a missing task is about to start. */
    isStarting: waiting !== undefined,
    /** The tasks that are on their way, without an error. */
    starting: due.filter((task) => !isRunning(task) && !task.Status.Err),
    /** Whether the swarm has given the task up. */
    isGivenUp: failed.length > 0,
  };
}

/** Tells a slow start from a series of crashes during one wait: only the first task that is seen starting in a place counts. */
export function firstStarts() {
  const first = new Map<string, string>();
  let isOngoing = false;
  return {
    /** Call it at every look, with the tasks that are starting. */
    see(starting: readonly TaskInspection[]): void {
      isOngoing = false;
      for (const task of starting) {
        const place = `${task.ServiceID} ${String(placeOf(task))}`;
        if (!first.has(place)) first.set(place, task.ID);
        isOngoing ||= first.get(place) === task.ID;
      }
    },
    isAnyOngoing: (): boolean => isOngoing,
  };
}

const isRunning = ({ Status }: TaskInspection): boolean => Status.State === 'running';

/** A failed task is replaced, so the error is in an older task of the same place. */
function lastFailure(
  tasks: readonly TaskInspection[],
  running: readonly TaskInspection[],
): TaskInspection | undefined {
  const served = new Set(running.map(placeOf));
  return tasks
    .filter((task) => ['failed', 'rejected'].includes(task.Status.State) && !served.has(placeOf(task)))
    .sort((a, b) => timeOf(b) - timeOf(a))[0];
}

const stateOf = ({ Status: { State, Err } }: TaskInspection): string =>
  `${State === 'running' ? 'no container' : State}${Err ? `: ${harmless(Err) || 'an error'}` : ''}`;

/** Container ids; none for a node whose engine does not answer. */
async function runningContainers(nodes: readonly Node[]): Promise<Set<string>> {
  const lists = await Promise.all(
    nodes.map(({ engine }) => engine.containers.list({ filters: { status: ['running'] } }).catch(() => [])),
  );
  return new Set(lists.flat().map(({ Id }) => Id));
}
