// Starts the empty nodes of a drill.
import { step } from '../support/trace.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import { enterPhase } from './phases.ts';
import type { Conditions } from './conditions.ts';
import type { RunContext, Runtime } from './runtime.ts';

/** A runbook may use a swarm, whatever its compose files are. */
export const needsSwarm = ({ isProject, runbook }: Conditions): boolean =>
  !isProject || runbook !== undefined;

export const startNodes = (runtime: Runtime, site: Site, plan: Conditions): Promise<Swarm> =>
  needsSwarm(plan) ? runtime.startSwarm(site, plan.topology, plan.addressPool) : runtime.startMachine(site);

/**
 * The provision phase. The site stays open when a watched drill starts its nodes again.
 * @param beside opens what else the drill needs, while the nodes start
 */
export async function provision<T>(
  run: RunContext,
  beside?: (site: Site) => Promise<T>,
): Promise<{ swarm: Swarm; opened: T }> {
  const { journal, runtime } = run;
  const { name, plan } = run.drill;
  enterPhase(run, 'provision');
  const site = (run.site ??= await step('create the network of the nodes', () =>
    runtime.openSite(name, run.scope, plan.engineVersion ?? run.options.engineVersion),
  ));
  const [swarm, opened] = await Promise.all([startNodes(runtime, site, plan), beside?.(site)]);
  const environment = await step('record the environment', () => runtime.environment(), { harness: true });
  journal.write({ event: 'environment', environment });
  return { swarm, opened: opened as T };
}

export async function recordTopology(run: RunContext, swarm: Swarm, when: 'before' | 'after'): Promise<void> {
  if (!needsSwarm(run.drill.plan)) return;
  const { topology } = await step('record the topology', () => swarm.inventory(), { harness: true });
  run.journal.write({ event: 'topology', when, nodes: topology });
}
