// Splits drills between machines without coordination: each computes the same split, and runs its shard.
import type { Drill } from '../../drill/plan.ts';
import { usage } from '../../support/errors.ts';

/** Which part of how many, counted from 1. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

/**
 * Returns the drills of one shard, in their original order. The split depends only on the names, because each
 * machine has its own history.
 * @throws DrillError `usage` for a shard that gets no drill
 */
export function drillsOfShard(drills: readonly Drill[], { index, of }: Shard): Drill[] {
  // The default order is the same on every machine, and a comparison by locale is not.
  const names = drills.map(({ name }) => name).sort();
  const mine = drills.filter(({ name }) => names.indexOf(name) % of === index - 1);
  if (mine.length === 0)
    throw usage(
      `shard ${index} has nothing to run, because there are more shards (${of}) than selected drills (${drills.length})`,
      `Use fewer shards (at most ${drills.length}), or select more drills.`,
    );
  return mine;
}
