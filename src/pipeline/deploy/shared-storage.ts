// Finds the services that may share data across nodes in production, as over NFS. All storage in the lab is local, so they need one node.
import type { StackFacts } from '../../project/compose/facts.ts';

/** Returns their full names. Any bind mount, external volume or volume with a driver counts, if two services mount it and one may write. */
export function findStorageSharers(stacks: readonly StackFacts[]): Set<string> {
  const uses = stacks.flatMap(({ services, volumes }) =>
    services.flatMap(({ fullName: service, mounts }) =>
      mounts.flatMap(({ kind, source, readOnly }) => {
        if (kind === 'bind') return source.endsWith('.sock') ? [] : { service, source, readOnly };
        const volume = volumes.find(({ name }) => name === source);
        if (!volume) return [];
        const { fullName, isExternal, driver = 'local', driverOptions } = volume;
        const isLocal = !isExternal && driver === 'local' && driverOptions['device'] === undefined;
        return isLocal ? [] : { service, source: fullName, readOnly };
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
