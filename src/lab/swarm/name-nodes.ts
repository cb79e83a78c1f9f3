// Names for the nodes of a drill.
import type { LimitedDisk, NodeIdentity, NodeRole } from './node/container.ts';

/** How many nodes a drill starts with. */
export interface Topology {
  /** 1 to 7. */
  readonly managers: number;
  /** 0 to 10. */
  readonly workers: number;
  /** Nodes with a small disk, by name, for `disasters.fillDisk`. Applies only to the nodes that the drill starts with. Default none. */
  readonly limitedDisks?: Readonly<Record<string, LimitedDisk>>;
  /** Gives each of these nodes a separate disk for its volumes, for `disasters.cutPower`. Default false. */
  readonly dataDisks?: boolean;
}

/** Names new nodes `manager-1`, `worker-1` and so on, skipping names that are taken. */
export function nameNodes(
  { managers = 0, workers = 0, limitedDisks = {}, dataDisks }: Partial<Topology>,
  taken: ReadonlySet<string> = new Set(),
): NodeIdentity[] {
  const name = (role: NodeRole, count: number): NodeIdentity[] =>
    Array.from({ length: count + taken.size }, (_, index) => `${role}-${index + 1}`)
      .filter((free) => !taken.has(free))
      .slice(0, count)
      .map((free) => ({ name: free, role, limitedDisk: limitedDisks[free], hasDataDisk: dataDisks }));
  return [...name('manager', managers), ...name('worker', workers)];
}
