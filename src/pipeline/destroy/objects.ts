// Removes services, stacks, secrets and configs. There is no undo: a recovery has to create them again.
import type { Engine } from '../../lab/engine/engine.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { Aftermath } from '../../model/disaster.ts';
import { minutes } from '../../support/clock.ts';
import { reasonOf, usage } from '../../support/errors.ts';
import { STACK_LABEL } from '../../lab/swarm/service/service-spec.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { causeFailure, type Witness } from './cause.ts';

type Kind = 'service' | 'secret' | 'config' | 'network';
/** A name, or several. */
export type Names = string | readonly string[];

/** Removes services: their tasks stop, their volumes stay. */
export const removeServices = (swarm: Swarm, names: Names): Promise<Aftermath<Swarm>> =>
  removeObjects(swarm, 'service', names);

/** Removes secrets. @throws DrillError `usage` if a service uses one, which Docker refuses */
export const removeSecrets = (swarm: Swarm, names: Names): Promise<Aftermath<Swarm>> =>
  removeObjects(swarm, 'secret', names);

/** Removes configs. @throws DrillError `usage` if a service uses one, which Docker refuses */
export const removeConfigs = (swarm: Swarm, names: Names): Promise<Aftermath<Swarm>> =>
  removeObjects(swarm, 'config', names);

/**
 * Removes services, secrets, configs and networks of a stack, as `docker stack rm` does. Volumes stay.
 * @throws DrillError `usage` if there is no such stack
 */
export async function removeStack(swarm: Swarm, stack: string): Promise<Aftermath<Swarm>> {
  const { engine } = await swarm.manager();
  const witnesses: Witness[] = [];
  for (const kind of ['service', 'secret', 'config'] as const)
    for (const { Spec } of await engine[`${kind}s`].list())
      if (Spec.Labels?.[STACK_LABEL] === stack) witnesses.push(witness(swarm, kind, Spec.Name));
  const networks = await engine.networks.list({ label: [`${STACK_LABEL}=${stack}`] });
  witnesses.push(...networks.map(({ Name }) => witness(swarm, 'network', Name)));
  if (witnesses.length === 0)
    throw usage(`removeStack: the swarm has no stack "${stack}"`, 'Pass the name of a deployed stack.');
  return causeFailure({
    name: `remove the stack ${stack}`,
    survivors: swarm,
    witnesses,
    // A task that ignores SIGTERM is killed only after its grace period.
    limit: minutes(2),
    cause: async () => (await swarm.manager()).exec(['docker', 'stack', 'rm', stack]),
  });
}

async function removeObjects(swarm: Swarm, kind: Kind, names: Names): Promise<Aftermath<Swarm>> {
  const all = [names].flat();
  const name = `remove the ${kind}${all.length === 1 ? '' : 's'} ${all.join(', ')}`;
  if (all.length === 0)
    throw usage(
      `cannot remove ${kind}s: the list of names is empty`,
      `Pass the name of at least one ${kind} to remove.`,
    );
  return causeFailure({
    name,
    survivors: swarm,
    witnesses: all.map((one) => witness(swarm, kind, one)),
    async cause() {
      const { engine } = await swarm.manager();
      for (const one of all)
        await engine[`${kind}s`].remove(one).catch(async (cause: unknown) => {
          const users = await servicesThatUse(engine, kind, one);
          throw usage(
            `docker ${kind} rm ${one}: ${users.length > 0 ? `the ${kind} is in use by ${users.join(', ')}` : reasonOf(cause)}`,
            `In the drill, first call removeServices or removeStack to remove the services that use this ${kind}.`,
          );
        });
    },
  });
}

/** Docker names them, too, but in a sentence of which only a part may be shown. */
async function servicesThatUse(engine: Engine, kind: Kind, name: string): Promise<string[]> {
  return (await engine.services.list()).flatMap(({ Spec }) => {
    const { Secrets = [], Configs = [] } = Spec.TaskTemplate.ContainerSpec ?? {};
    const isUser =
      (kind === 'secret' && Secrets.some(({ SecretName }) => SecretName === name)) ||
      (kind === 'config' && Configs.some(({ ConfigName }) => ConfigName === name));
    return isUser ? Spec.Name : [];
  });
}

const ENDED = ['complete', 'shutdown', 'failed', 'rejected', 'orphaned'];

/** A service counts as gone once its tasks have ended: until then, they still write to its volumes. */
function witness(swarm: Swarm, kind: Kind, name: string): Witness {
  let serviceId: string | undefined;
  return {
    what: `${kind} ${name}`,
    id: name,
    async look() {
      const { engine } = await swarm.manager();
      const found = await ignoreNotFound<{ readonly ID?: string; readonly Id?: string }>(
        engine[`${kind}s`].inspect(name),
      );
      if (kind === 'service') serviceId = found?.ID ?? serviceId;
      if (found) return { state: 'present' };
      // Ask the swarm: a frozen node would not report the task.
      const tasks = serviceId === undefined ? [] : await engine.tasks.list();
      const isRunning = tasks.some(
        ({ ServiceID, Status }) => ServiceID === serviceId && !ENDED.includes(Status.State),
      );
      return { state: isRunning ? 'present' : 'gone' };
    },
  };
}
