// Names the restored services that start on an empty bind mount. Nothing says whether the directory ever had data, so they are not held back.
import type { ServiceInspection } from '../../lab/engine/api.ts';
import type { Manager } from '../engine/manager.ts';

const bindsOf = ({ Spec }: ServiceInspection): string[] =>
  (Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap(({ Type, Source = '' }) =>
    Type === 'bind' ? Source : [],
  );

/** Returns the empty directories of the manager that services mount. Call it before they start, and write there. */
export async function findEmptyBinds(manager: Pick<Manager, 'engine' | 'readPath'>): Promise<Set<string>> {
  const empty = new Set<string>();
  for (const path of new Set((await manager.engine.services.list()).flatMap(bindsOf))) {
    const names = await manager.readPath(path);
    // A new file system has this directory.
    if (typeof names === 'object' && names.every((name) => name === 'lost+found')) empty.add(path);
  }
  return empty;
}

/** Returns a sentence for each service that has a task on the node `self`, and mounts one of them. */
export async function describeEmptyStarts(
  { engine }: Pick<Manager, 'engine'>,
  self: string,
  empty: ReadonlySet<string>,
): Promise<string[]> {
  const [services, tasks] = await Promise.all([engine.services.list(), engine.tasks.list({ node: [self] })]);
  const isHere = ({ ID }: ServiceInspection): boolean =>
    tasks.some(
      ({ ServiceID, DesiredState }) => ServiceID === ID && ['ready', 'running'].includes(DesiredState),
    );
  return services
    .filter(isHere)
    .flatMap((service) => {
      const paths = bindsOf(service).filter((path) => empty.has(path));
      return paths.length === 0
        ? []
        : `service ${service.Spec.Name} has started on an empty bind mount (${paths.join(', ')}): if it kept data there, stop the service, and restore the data`;
    })
    .toSorted();
}
