// Estimates how many drills each engine can run in parallel. A rough estimate is enough to prevent swapping
// and timeouts.
import type { Drill } from '../../drill/plan.ts';
import type { Lab } from '../../lab/lab.ts';
import { type Machine, measureMachine } from '../../lab/machine.ts';
import type { DrillEngine } from './schedule.ts';

/** @param jobs from `--jobs`; on a single machine, it overrides the estimate */
export async function measureEngines(
  labs: readonly Lab[],
  drills: readonly Drill[],
  jobs: number | undefined,
): Promise<DrillEngine[]> {
  const measured = await Promise.all(labs.map(async (lab) => ({ lab, machine: await measureMachine(lab) })));
  const isOneMachine = new Set(measured.map(({ machine }) => machine.name)).size === 1;
  return measured.map(({ lab, machine }) => ({
    lab,
    address: lab.address ?? lab.host,
    machine: machine.name,
    slots: (isOneMachine ? jobs : undefined) ?? slotsOf(machine, drills),
  }));
}

/** Returns the sum of all machines' slots. Engines on the same machine share its slots. */
export function defaultJobs(engines: readonly DrillEngine[]): number {
  const byMachine = new Map(engines.map(({ machine, slots }) => [machine, slots]));
  return [...byMachine.values()].reduce((sum, slots) => sum + slots, 0);
}

const MEBIBYTE = 2 ** 20;
/** The memory for a drill's process, its vault, and its share of the lab's engine. */
const DRILL_BYTES = 500 * MEBIBYTE;
/** The memory for a node's engine and its share of a workload. */
const NODE_BYTES = 250 * MEBIBYTE;
/** The share of the available memory that drills may use. The rest is for the file cache. */
const SHARE = 0.75;

/**
 * Returns how many of these drills the machine can run in parallel, and at least one. The limits are the
 * memory and the number of cores, because a drill keeps a core busy about half of the time.
 */
export function slotsOf({ cores, availableBytes }: Machine, drills: readonly Drill[]): number {
  const largest = Math.max(...drills.map(({ plan: { topology } }) => topology.managers + topology.workers));
  const byMemory = Math.floor((availableBytes * SHARE) / (DRILL_BYTES + largest * NODE_BYTES));
  return Math.max(1, Math.min(cores, byMemory));
}
