// Containers that no swarm has started, such as those of `docker compose`: a runbook may start them, and no swarm says why one does not run.
import type { ContainerSummary, Labels } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { listOfService, serviceOf } from '../../lab/swarm/service/containers.ts';

/** Only Swarm sets it. */
const TASK_LABEL = 'com.docker.swarm.task.id';

export const isOfSwarm = ({ Labels: labels }: { readonly Labels: Labels }): boolean => TASK_LABEL in labels;

/** Returns those that stand for a service, also if they have ended. @param service full name. Default: all */
export const listOwn = async (engine: Engine, service?: string): Promise<ContainerSummary[]> =>
  (await listOfService(engine, service)).filter((one) => !isOfSwarm(one));

/** Returns how the service has ended, in the words of Swarm; undefined if it runs, did its work, or belongs to the swarm. */
export async function whyEnded(
  { nodes }: Pick<Swarm, 'nodes'>,
  service: string,
): Promise<string | undefined> {
  for (const { engine } of nodes) {
    const own = await listOwn(engine, service);
    if (own.some(({ State, Status }) => State === 'running' && !Status.includes('unhealthy')))
      return undefined;
    for (const { Id, State } of own) {
      if (State === 'running') return `${service} is unhealthy`;
      const { ExitCode } = (await engine.containers.inspect(Id)).State;
      if (ExitCode !== 0) return `${service} has ended: non-zero exit (${ExitCode})`;
    }
  }
  return undefined;
}

/** Returns the full names of services, and those that containers of `docker compose` have, with whether these run. */
export async function listStarted(
  swarm: Pick<Swarm, 'manager' | 'nodes'>,
): Promise<ReadonlyMap<string, boolean>> {
  const { engine } = await swarm.manager();
  const services = (await engine.services.list()).map(({ Spec }) => [Spec.Name, true] as const);
  const containers = (await Promise.all(swarm.nodes.map((node) => listOwn(node.engine)))).flat();
  const byService = Map.groupBy(containers, serviceOf);
  return new Map([...services, ...[...byService].map(([name, all]) => [name, all.some(isAlive)] as const)]);
}

export const isAlive = ({ State }: { readonly State: string }): boolean =>
  ['running', 'restarting', 'paused'].includes(State);
