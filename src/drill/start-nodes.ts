// Starts the empty nodes of a drill.
import { step } from '../support/trace.ts';
import type { LeastSpace } from '../support/space/space-guard.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import { enterPhase } from './phases.ts';
import type { Conditions } from './conditions.ts';
import type { RunContext, Runtime } from './runtime.ts';

/** A runbook may use Swarm commands even if its compose files are those of a Compose project. */
export const needsSwarm = ({ isProject, runbook }: Conditions): boolean =>
  !isProject || runbook !== undefined;

export const startNodes = (runtime: Runtime, site: Site, plan: Conditions): Promise<Swarm> =>
  needsSwarm(plan)
    ? runtime.startSwarm(site, plan.topology, plan.addressPool)
    : runtime.startMachine(site, plan.topology);

/**
 * The provision phase. When a watched drill starts its nodes again, it reuses the site.
 * @param options.beside opens other resources of the drill while the nodes start
 * @param options.data the disk space that the restored data needs. Default: unknown
 * @throws DrillError `disk-full` before any node starts
 */
export async function provision<T>(
  run: RunContext,
  { beside, data }: { readonly beside?: (site: Site) => Promise<T>; readonly data?: LeastSpace | undefined },
): Promise<{ swarm: Swarm; opened: T }> {
  const { journal, runtime, guard } = run;
  const { plan } = run.drill;
  enterPhase(run, 'provision');
  const site = run.site ?? (await step('create the network of the nodes', () => openSite(run)));
  // Reserve the full size of each limited disk: the kernel flushes cached writes to it even after the node is killed.
  const limited = Object.values(plan.topology.limitedDisks ?? {}).reduce((sum, { bytes }) => sum + bytes, 0);
  await guard.require({ ...data, bytes: Math.max(data?.bytes ?? 0, limited) });
  const [swarm, opened] = await Promise.all([startNodes(runtime, site, plan), beside?.(site)]);
  const environment = await step('record the environment', () => runtime.environment(), { harness: true });
  journal.write({ event: 'environment', environment });
  return { swarm, opened: opened as T };
}

async function openSite(run: RunContext): Promise<Site> {
  const { name, plan } = run.drill;
  run.site = await run.runtime.openSite(name, run.scope, plan.engineVersion ?? run.options.engineVersion);
  await run.guard.watch(run.site);
  return run.site;
}

export async function recordTopology(run: RunContext, swarm: Swarm, when: 'before' | 'after'): Promise<void> {
  if (!needsSwarm(run.drill.plan)) return;
  const { topology } = await step('record the topology', () => swarm.inventory(), { harness: true });
  run.journal.write({ event: 'topology', when, nodes: topology });
}
