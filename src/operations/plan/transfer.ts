// What a restore sends to other nodes over ssh. A drill has all nodes on one machine, so its times lack this transfer.
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { targetOf } from '../../pipeline/report/view/drill/data-view.ts';
import { type IsAffected, isSameTarget } from './real-backup.ts';

/** In bytes a second: gigabit Ethernet, less the overhead of TCP and ssh, rounded down. */
const DEFAULT_BANDWIDTH = 100e6;

/** Returns the lowest `plan.bandwidth` of the drills, in bytes a second. */
export function bandwidthOf(drills: readonly ReadDrill[]): number {
  const written = drills.flatMap(({ drill }) => drill.plan?.bandwidth ?? []);
  return written.length > 0 ? Math.min(...written) : DEFAULT_BANDWIDTH;
}

/**
 * Returns the size of those affected targets that are not on the manager that runs the restore.
 * @param stored a report of the stored backup
 * @param job the drill of the backup job, which has production's nodes
 */
export const bytesToSend = (stored: Report, job: ReadDrill, isAffected: IsAffected): number =>
  sizesOf(stored)
    .entries()
    .filter(([target]) => isAffected(target) && !isOnFirstManager(target, job))
    .reduce((sum, [, bytes]) => sum + bytes, 0);

function isOnFirstManager(target: string, { nodes: { nodes, homes }, targets }: ReadDrill): boolean {
  const [service = ''] = targets.find(({ name }) => isSameTarget(name, target))?.services ?? [];
  return nodes.length === 1 || homes.get(service) === nodes[0]?.name;
}

/** Files are sent unpacked, and all of them, whatever part the drill has restored. Of a dump, only the stored size is known. */
function sizesOf({ artifacts, checks, stored }: Report): Map<string, number> {
  const known = [
    ...artifacts.map((artifact) => [targetOf(artifact), artifact.bytes] as const),
    ...checks.flatMap(({ data }) => (data?.bytes === undefined ? [] : [[data.name, data.bytes] as const])),
    ...(stored?.parts ?? []).map(({ of, all }) => [of, all.bytes] as const),
  ];
  // The last size of a target stays.
  return new Map(known.sort(([, a], [, b]) => a - b));
}
