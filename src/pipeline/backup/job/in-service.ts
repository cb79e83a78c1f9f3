// Runs a step of a backup job in a service: in its running containers, or else in new ones.
import type { ServiceTask } from '../../../lab/containers/task.ts';
import { retryUnstarted } from '../../../lab/engine/process.ts';
import { sendInput } from '../../../lab/engine/start-process.ts';
import { minutes } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import { asSettings, type TypedCommand } from '../../../support/program/typed-command.ts';
import { listOfService } from '../../../lab/swarm/service/containers.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Session } from '../../deploy/session.ts';
import { runOneShot } from './one-shot.ts';
import type { JobOutput } from './output.ts';

/** @param command undefined for the service's own @throws DrillError `backup-job-failed`, a finding */
export async function runInService(
  session: Session,
  service: ServiceFacts,
  command: TypedCommand | undefined,
  output: JobOutput,
): Promise<void> {
  const tasks = isOneShot(service) ? [] : await awaitTasks(session, service);
  if (!command || tasks.length === 0) return runOneShot(session, service, command, output);
  // In turn: pruning needs an exclusive lock on the repository.
  for (const { node, id } of service.mode === 'global' ? tasks : tasks.slice(0, 1))
    await retryUnstarted(async () => {
      const running = await node.engine.containers.startProcess(id, command.argv, {
        env: asSettings(command.env),
      });
      const [exitCode] = await Promise.all([output.follow(node.name, running), sendInput(running)]);
      output.requireSuccess(exitCode);
    });
}

export const isOneShot = ({ replicas, mode }: ServiceFacts): boolean =>
  replicas === 0 || mode.endsWith('job');

const STARTING = ['new', 'pending', 'assigned', 'accepted', 'preparing', 'ready', 'starting'];

/**
 * Returns a running container for each node that has one; none if the service has exited.
 * It need not be healthy: a sidecar's healthcheck may fail until the first backup.
 */
function awaitTasks({ swarm }: Session, { name, fullName, inProject }: ServiceFacts): Promise<ServiceTask[]> {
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
      return {
        done: onNodes.flatMap(({ node, containers }) => {
          const running = containers.find(({ State }) => State === 'running');
          return running ? { node, id: running.Id, service: fullName } : [];
        }),
      };
    },
    { limit: minutes(3) },
  );
}
