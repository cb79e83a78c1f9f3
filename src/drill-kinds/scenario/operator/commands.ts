// Commands of the docker CLI on a manager.
import { minutes } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
import { type Answer, retryWhile, waitUntil } from '../../../support/poll.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { operatorCommand, step } from '../../../support/trace.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';

/**
 * Runs `docker` on a manager, as one step of the runbook. @returns what it printed
 * @param title of the step, e.g. `remove the old network`
 * @param argv what follows `docker`, e.g. `['network', 'rm', 'old']`
 * @throws DrillError `command-failed`
 */
export async function runDocker(swarm: Swarm, title: string, argv: readonly string[]): Promise<string> {
  const manager = await swarm.manager();
  const command = ['docker', ...argv];
  // The CLI reads an object and then updates that version. The update fails if Swarm has changed the object in between.
  const isOutdated = ({ message }: Error): boolean => message.includes('update out of sequence');
  return step(
    title,
    () => retryWhile(title, () => manager.exec(command), isOutdated),
    operatorCommand(manager, commandLine(command)),
  );
}

/**
 * Lets the service run only on nodes with the label, e.g. `data==here`: a node without it never gets an empty
 * volume.
 */
export const pinService = (swarm: Swarm, service: string, label: string): Promise<string> =>
  runDocker(swarm, `pin ${service} to nodes with ${label}`, [
    ...['service', 'update', '--detach', '--constraint-add', `node.labels.${label}`, service],
  ]);

/** Sets the number of replicas. Does not wait: `swarm.converged()` does. */
export const scaleService = (swarm: Swarm, service: string, replicas: number): Promise<string> =>
  runDocker(swarm, `scale ${service} to ${replicas}`, [
    ...['service', 'scale', '--detach', `${service}=${replicas}`],
  ]);

/** Services may take a while to stop. */
const DRAINED_WITHIN = minutes(3);

/**
 * Takes the node out of service, as before maintenance, and waits until its tasks have ended. Those that may
 * run elsewhere start there, on the volumes of that node: `swarm.converged()` waits for them.
 * @throws DrillError `no-node`; `command-failed`; `wait-timeout`
 */
export async function drainNode(swarm: Swarm, name: string): Promise<void> {
  const { engine } = swarm.node(name);
  await setAvailability(swarm, name, 'drain');
  const look = async (): Promise<Answer<void>> => {
    const tasks = await engine.containers.list({ filters: { label: ['com.docker.swarm.task.id'] } });
    return tasks.length === 0
      ? { done: undefined }
      : { notYet: `it still runs ${count(tasks.length, 'task')}` };
  };
  await waitUntil(`${name} to be drained`, look, { limit: DRAINED_WITHIN });
}

/**
 * Lets the node run tasks again after `drainNode`. Swarm moves none back by itself.
 * @throws DrillError `no-node`; `command-failed`
 */
export async function activateNode(swarm: Swarm, name: string): Promise<void> {
  await setAvailability(swarm, swarm.node(name).name, 'active');
}

const setAvailability = (swarm: Swarm, name: string, to: 'active' | 'drain'): Promise<string> =>
  runDocker(swarm, `${to === 'drain' ? 'drain' : 'activate'} ${name}`, [
    ...['node', 'update', '--availability', to, name],
  ]);
