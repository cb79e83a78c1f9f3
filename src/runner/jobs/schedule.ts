// Decides which drill starts next, and on which engine. Pure: drill-pool.ts starts it.
import type { Drill } from '../../drill/plan.ts';
import type { Lab } from '../../lab/lab.ts';
import type { LastResults } from '../../records/history/drill-history.ts';

/** An open lab that drills may run on. */
export interface DrillEngine {
  readonly lab: Lab;
  /** The engine's address, as the user named it. */
  readonly address: string;
  /** Engines on the same machine share its cores and memory. */
  readonly machine: string;
  /** How many drills the machine can run in parallel, given its cores and memory. */
  readonly slots: number;
}

export interface Running {
  readonly drill: Drill;
  readonly engine: DrillEngine;
}

interface ScheduleState {
  /** In the order in which they should start. */
  readonly waiting: readonly Drill[];
  readonly running: readonly Running[];
  /** Engines that answer. */
  readonly engines: readonly DrillEngine[];
  /** The maximum number of parallel drills on all engines together. */
  readonly jobs: number;
}

/** The drills' networks come from a fixed address range with space for 16 sites: see src/lab/swarm/site-network.ts. */
const MOST_PER_ENGINE = 12;

/** Returns the next drill and its engine; undefined when one that runs has to end first. */
export function nextToStart(state: ScheduleState): Running | undefined {
  if (state.running.length >= state.jobs) return undefined;
  for (const drill of state.waiting) {
    const engine = chooseEngine(drill, state);
    if (engine) return { drill, engine };
  }
  return undefined;
}

function chooseEngine(drill: Drill, { running, engines }: ScheduleState): DrillEngine | undefined {
  const on = (machine: string) => running.filter(({ engine }) => engine.machine === machine);
  // Engines on one machine are measured at different moments, so differences between their slots are noise.
  const slotsOf = (machine: string): number =>
    Math.max(...engines.filter((engine) => engine.machine === machine).map(({ slots }) => slots));
  const load = ({ machine }: DrillEngine): number => on(machine).length / slotsOf(machine);
  const onEngine = ({ address }: DrillEngine): number =>
    running.filter(({ engine }) => engine.address === address).length;
  return engines
    .filter(({ machine }) => mayShare(drill, on(machine)))
    .filter(({ machine }) => on(machine).length < slotsOf(machine))
    .filter((engine) => onEngine(engine) < MOST_PER_ENGINE)
    .toSorted((a, b) => load(a) - load(b) || onEngine(a) - onEngine(b))[0];
}

const mayShare = (drill: Drill, others: readonly Running[]): boolean =>
  others.every((other) => (drill.plan.runsAlone ?? other.drill.plan.runsAlone) === undefined);

/**
 * Sorts drills for a parallel run. The longest come first, so that the run does not wait for one long drill
 * at the end. Drills that must run alone come last, because they block a machine until it is empty.
 * @param seconds the expected duration of each drill, by name
 */
export const inStartOrder = (drills: readonly Drill[], seconds: ReadonlyMap<string, number>): Drill[] =>
  drills.toSorted(
    (a, b) =>
      Number(a.plan.runsAlone !== undefined) - Number(b.plan.runsAlone !== undefined) ||
      (seconds.get(b.name) ?? 0) - (seconds.get(a.name) ?? 0),
  );

/**
 * Returns the expected duration of each drill in seconds, by name. A drill that never ran gets the median of
 * the others.
 */
export function expectSeconds(drills: readonly Drill[], history: LastResults): ReadonlyMap<string, number> {
  const known = drills.flatMap(({ name }) => history.get(name)?.result.total ?? []).sort((a, b) => a - b);
  const median = known[known.length >> 1] ?? 1;
  return new Map(drills.map(({ name }) => [name, history.get(name)?.result.total ?? median]));
}
