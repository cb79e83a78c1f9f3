// The running containers of a job's service, and what a job prints in them.
import type { ServiceTask } from '../../../lab/containers/task.ts';
import { retryUnstarted } from '../../../lab/engine/process.ts';
import { type ExecOptions, sendInput } from '../../../lab/engine/start-process.ts';
import { listOfService } from '../../../lab/swarm/service/containers.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { minutes, seconds } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { Session } from '../../deploy/session.ts';
import { requirePackages } from './lab-limits.ts';
import type { JobOutput } from './output.ts';

/** The step's own timeout ends the wait earlier. */
export const LONGEST_WAIT = seconds(7 * 24 * 3600);

const STARTING = ['new', 'pending', 'assigned', 'accepted', 'preparing', 'ready', 'starting'];

/**
 * Returns a running container, or for a global service one on each node; none if the service has exited.
 * It need not be healthy: a sidecar's healthcheck may fail until the first backup.
 */
export function awaitTasks(
  { swarm }: Session,
  { name, fullName, inProject, mode }: ServiceFacts,
): Promise<ServiceTask[]> {
  return waitUntil<ServiceTask[]>(
    `${name} to start`,
    async () => {
      const planned = inProject
        ? undefined
        : await (await swarm.manager()).engine.tasks.list({ service: [fullName] });
      const onNodes = await Promise.all(
        swarm.nodes.map(async (node) => ({ node, containers: await listOfService(node.engine, fullName) })),
      );
      const started = onNodes
        .flatMap(({ containers }) => containers)
        .filter(({ State }) => State !== 'created');
      const pending = planned?.find(
        ({ ID, DesiredState, Status }) =>
          DesiredState === 'running' &&
          STARTING.includes(Status.State) &&
          !started.some(({ Names }) => Names.some((one) => one.endsWith(ID))),
      );
      if (pending || planned?.length === 0)
        return { notYet: pending?.Status.Err ?? 'a task has no container yet' };
      const tasks = onNodes.flatMap(({ node, containers }) => {
        const running = containers.find(({ State }) => State === 'running');
        return running ? { node, id: running.Id, service: fullName } : [];
      });
      return { done: mode === 'global' ? tasks : tasks.slice(0, 1) };
    },
    { limit: minutes(3) },
  );
}

export interface Log {
  read(): Promise<string>;
}

/** Returns what a container prints from now on, or all of it. That is nothing if it has no log, or was removed. */
export async function followLog({ node, id }: ServiceTask, part: 'new' | 'whole' = 'new'): Promise<Log> {
  const read = (): Promise<string> => node.engine.containers.logs(id).catch(() => '');
  const { length } = part === 'new' ? await read() : '';
  return { read: async () => (await read()).slice(length) };
}

/** @throws as `requirePackages` */
export async function requireStartedWithPackages(task: ServiceTask, { name }: ServiceFacts): Promise<void> {
  const log = await followLog(task, 'whole');
  requirePackages(`the service ${name}`, await log.read());
}

interface RunOptions extends Omit<ExecOptions, 'input'> {
  readonly input?: string;
  /** Returns what the command has printed elsewhere. */
  readonly readRest?: (exitCode: number) => Promise<string>;
}

/** @throws DrillError `backup-job-failed`, a finding */
export const runInTask = (
  task: ServiceTask,
  argv: readonly string[],
  { input, readRest, ...options }: RunOptions,
  output: JobOutput,
): Promise<void> =>
  retryUnstarted(async () => {
    const { node, id } = task;
    const running = await node.engine.containers.startProcess(id, argv, options);
    const [exitCode] = await Promise.all([
      output.follow(node.name, running),
      sendInput(running, input || undefined),
    ]);
    if (readRest) output.add(await readRest(exitCode));
    output.requireSuccess(exitCode);
  });
