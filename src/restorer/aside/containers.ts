// Finds, describes and stops the containers that must not run during a restore.
import { containerName } from '../../lab/containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { ignoreRemoved, unlessNotModified } from '../../lab/engine/errors.ts';
import { isAlive } from '../../pipeline/deploy/containers.ts';
import { earlyServices } from '../../project/drill-file/early-services.ts';
import { serviceOf } from '../../lab/swarm/service/containers.ts';
import type { Machine } from '../machine/machine.ts';
import type { Stopped } from '../machine/record.ts';
import type { RestoreRequest } from '../plan/request.ts';
import { unnamedVolumesOf } from '../plan/obstacles-containers.ts';
import type { Scope } from '../plan/scope.ts';
import { isDefined, type SeenMachine } from '../plan/survey.ts';

/** Returns the project's containers that have to stop, and the others that write to a target. */
export const containersToStop = ({ containers, places }: SeenMachine): ContainerSummary[] => [
  ...new Set([...containers, ...places.flatMap(({ writers }) => writers)]),
];

export function describeStopped(
  request: RestoreRequest,
  { replaced }: Scope,
  container: ContainerSummary,
): Stopped {
  const service = isDefined(container, request) ? serviceOf(container) : '';
  return {
    id: container.Id,
    name: containerName(container),
    service,
    ran: isAlive(container),
    unnamed: replaced.has(service) ? unnamedVolumesOf(container) : {},
  };
}

/** Database servers stop last, so that their clients can finish. */
export async function stopContainers(
  request: RestoreRequest,
  { engine }: Machine,
  all: readonly ContainerSummary[],
): Promise<void> {
  const isServer = (one: ContainerSummary): boolean => earlyServices(request).has(serviceOf(one));
  for (const group of [all.filter((one) => !isServer(one)), all.filter(isServer)])
    await Promise.all(
      group.map(({ Id }) => ignoreRemoved(engine, Id, engine.containers.stop(Id)).catch(unlessNotModified)),
    );
}
