// Finds the services that may share data across nodes in production, as over NFS. All storage in the lab is local, so they need one node.
import { isNetworkStorage } from '../../lab/engine/volume-storage.ts';
import type { ObjectFacts, StackFacts } from '../../project/compose/facts.ts';

const isLocal = ({ isExternal, driver = 'local', driverOptions }: ObjectFacts): boolean =>
  !isExternal && driver === 'local' && driverOptions['device'] === undefined;

const volumesNamed = (stacks: readonly StackFacts[], source: string): ObjectFacts[] =>
  stacks.flatMap(({ volumes }) => volumes.filter(({ fullName }) => fullName === source));

/** Whether the files say that each node has its own. @param source the full name of a volume */
export const isLocalVolume = (stacks: readonly StackFacts[], source: string): boolean =>
  volumesNamed(stacks, source).some(isLocal);

/** Production has one copy of such a volume, which survives every node. Only the lab has one on each node. */
export const isNetworkVolume = (stacks: readonly StackFacts[], source: string): boolean =>
  stacks.some(({ volumes, services }) =>
    volumes.some(
      ({ name, fullName, driver, driverOptions }) =>
        fullName === source &&
        (isNetworkStorage(driver, driverOptions) ||
          services.some(({ mounts }) => mounts.some((one) => one.isOfCluster && one.source === name))),
    ),
  );

/** Returns their full names. Any bind mount, external volume or volume with a driver counts, if two services mount it and one may write. */
export function findStorageSharers(stacks: readonly StackFacts[]): Set<string> {
  const uses = stacks.flatMap(({ services, volumes }) =>
    services.flatMap(({ fullName: service, mounts }) =>
      mounts.flatMap(({ kind, source, readOnly }) => {
        if (kind === 'bind') return source.endsWith('.sock') ? [] : { service, source, readOnly };
        const volume = volumes.find(({ name }) => name === source);
        return !volume || isLocal(volume) ? [] : { service, source: volume.fullName, readOnly };
      }),
    ),
  );
  const shared = uses.filter((one) =>
    uses.some(
      ({ service, source, readOnly }) =>
        service !== one.service && source === one.source && !(readOnly && one.readOnly),
    ),
  );
  return new Set(shared.map(({ service }) => service));
}
