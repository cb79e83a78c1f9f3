// Finds the services that must not start before a person has checked the restored data: a backup of it can prune the good backups.
import { listAskedServices, type ReadDrill } from '../../../drill-kinds/real-restore.ts';
import { loadingServers } from '../../../project/drill-file/early-services.ts';
import { findNetworkUsers, findSidecarsOfStacks } from '../../../project/sidecars/of-stacks.ts';

/** Returns the backup sidecars and schedulers, and the services that need the network of one: by full name, why each waits. */
export function findSidecars(read: ReadDrill): Map<string, string> {
  const loading = loadingServers(read.targets).map(({ fullName }) => fullName);
  // A command may well run in the sidecar, to list its snapshots.
  const expect = read.drill.expect.filter((one) => !('command' in one));
  const application = [...loading, ...listAskedServices({ ...read, drill: { ...read.drill, expect } })];
  const sidecars = findSidecarsOfStacks(read.stacks, { application });
  // A backup can only be loaded into a service that runs.
  for (const name of loading) sidecars.delete(name);
  for (const stack of read.stacks)
    for (const [user, owner] of findNetworkUsers(stack, sidecars))
      sidecars.set(user.fullName, `shares the network of ${owner.name}`);
  return sidecars;
}
