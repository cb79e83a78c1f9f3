// Finds the services that must not start before a person has checked the restored data: a backup of it can prune the good backups.
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { listAskedServices } from '../../pipeline/plan/check-stacks.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { loadingServers } from '../../project/drill-file/early-services.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { type Entry, withSlowHost } from '../../project/sidecars/container.ts';
import { readLocal } from '../../project/sidecars/mounted-files.ts';
import { findNetworkUsers, findSidecarsOfStacks } from '../../project/sidecars/of-stacks.ts';
import type { FoundBackup } from '../found-backup.ts';

/** Returns the full names of the services that load a backup, or that an expectation queries. */
export function listApplication(read: ReadDrill): string[] {
  // A command may well run in the sidecar, to list its snapshots.
  const expect = read.drill.expect.filter((one) => !('command' in one));
  return [
    ...loadingServers(read.targets).map(({ fullName }) => fullName),
    ...listAskedServices({ ...read, drill: { ...read.drill, expect } }),
  ];
}

/**
 * Returns the backup sidecars and schedulers, and the services that need the network of one: by full name, why each waits.
 * @param readOther reads what the backup does not have. Default: on this computer
 */
export async function findSidecars(
  read: ReadDrill,
  found: Pick<FoundBackup, 'stored'> = { stored: [] },
  readOther: ReadEntry = readLocal,
): Promise<Map<string, string>> {
  const application = listApplication(read);
  const sidecars = await withSlowHost(
    (path) => readAfterRestore(path, found, readOther),
    (readHost) => findSidecarsOfStacks(read.stacks, { application, readHost }),
  );
  // A backup can only be loaded into a service that runs.
  for (const { fullName } of loadingServers(read.targets)) sidecars.delete(fullName);
  for (const stack of read.stacks)
    for (const [user, owner] of findNetworkUsers(stack, sidecars))
      sidecars.set(user.fullName, `shares the network of ${owner.name}`);
  return sidecars;
}

/** A larger file is taken for a program. */
export const LARGEST_SCRIPT = 256 * 1024;

type ReadEntry = (path: string) => Entry | Promise<Entry>;

/** Returns what a service will find at a path of the host, or in a volume: the backup's version, if the restore puts one there. */
async function readAfterRestore(
  path: string,
  { stored }: Pick<FoundBackup, 'stored'>,
  readOther: ReadEntry,
): Promise<Entry> {
  for (const { target, item } of stored) {
    if (target.kind !== 'files' || !item.location || !isWithin(path, target.source)) continue;
    const { point, file: root, below = [] } = item.location;
    const wanted = posix.join(root.path, posix.relative(target.source, path));
    const names: string[] = [];
    let file = root.path === wanted ? root : undefined;
    for (const one of below) {
      if (one.path === wanted) file = one;
      else if (posix.dirname(one.path) === wanted) names.push(posix.basename(one.path));
    }
    if (names.length > 0) return names;
    if (file?.type !== 'file' || file.bytes > LARGEST_SCRIPT) continue;
    const bytes = await buffer(await point.open(file));
    return bytes.includes(0) ? undefined : bytes.toString();
  }
  return readOther(path);
}
