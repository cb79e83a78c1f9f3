// Starts the empty nodes that a stored backup is restored on.
import type { Site } from '../swarm/site.ts';
import type { Swarm } from '../swarm/swarm.ts';
import type { Conditions } from './plan.ts';
import type { Runtime } from './runtime.ts';

/** A runbook may use a swarm, whatever its compose files are. */
export const needsSwarm = ({ isProject, runbook }: Conditions): boolean =>
  !isProject || runbook !== undefined;

export const startNodes = (runtime: Runtime, site: Site, plan: Conditions): Promise<Swarm> =>
  needsSwarm(plan) ? runtime.startSwarm(site, plan.topology, plan.addressPool) : runtime.startMachine(site);
