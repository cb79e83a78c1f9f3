// Stops containers, and saves the data that would be deleted with them: anonymous volumes and the writable layer.
import { posix } from 'node:path';
import { containerName } from '../../containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { ignoreNotFound, unlessNotModified } from '../../lab/engine/errors.ts';
import { isAlive } from '../../own-backup/deploy/containers.ts';
import { isWithin } from '../../own-backup/places/project.ts';
import { earlyServices } from '../../own-backup/drill-file/early-services.ts';
import { serviceOf } from '../../swarm/service/containers.ts';
import type { Machine } from '../machine/machine.ts';
import type { Stopped } from '../machine/record.ts';
import type { Job } from '../plan/job.ts';
import { unnamedVolumesOf } from '../plan/obstacles-containers.ts';
import type { Scope } from '../plan/scope.ts';
import { isDefined, type SeenMachine } from '../plan/survey.ts';

/** Returns the project's containers that have to stop, and the others that write to a target. */
export const containersToStop = ({ containers, places }: SeenMachine): ContainerSummary[] => [
  ...new Set([...containers, ...places.flatMap(({ writers }) => writers)]),
];

export function describeStopped(job: Job, { replaced }: Scope, container: ContainerSummary): Stopped {
  const service = isDefined(container, job) ? serviceOf(container) : '';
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
  job: Job,
  { engine }: Machine,
  all: readonly ContainerSummary[],
): Promise<void> {
  const isServer = (one: ContainerSummary): boolean => earlyServices(job).has(serviceOf(one));
  for (const group of [all.filter((one) => !isServer(one)), all.filter(isServer)])
    await Promise.all(
      group.map(({ Id }) => ignoreNotFound(engine.containers.stop(Id)).catch(unlessNotModified)),
    );
}

/** The repository of the images with the writable layers of removed containers. */
export const LAYERS = 'swarm-drill-aside';

/** Paths that no container expects to keep, and the engine's own. */
export const TRANSIENT = ['/run', '/var/run', '/tmp', '/sbin/docker-init', '/usr/sbin/docker-init'];

export const layerImageOf = (container: string, attempt: string): string =>
  `${LAYERS}:${container.slice(0, 90)}-${attempt}`;

/** Commits the container as an image if it has written files outside of its mounts. */
export async function saveLayer(
  { engine }: Machine,
  attempt: string,
  container: ContainerSummary,
): Promise<void> {
  const changes = (await ignoreNotFound(engine.containers.changes(container.Id))) ?? [];
  const parents = new Set(changes.map(({ Path }) => posix.dirname(Path)));
  const ignored = [...TRANSIENT, ...container.Mounts.map(({ Destination }) => Destination)];
  const hasWritten = changes.some(
    ({ Path }) => !parents.has(Path) && !ignored.some((one) => isWithin(Path, one)),
  );
  if (hasWritten)
    await ignoreNotFound(
      engine.containers.commit(container.Id, layerImageOf(containerName(container), attempt)),
    );
}
