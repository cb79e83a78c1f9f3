// Rebuilds a swarm without a backup of its state: from stacks in git, a sealed file of secrets, and backups of volumes.
import type { Kept } from '../../../lab/vault/vault.ts';
import { step } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Site } from '../../../lab/swarm/site.ts';
import { Swarm } from '../../../lab/swarm/swarm.ts';
import type { Topology } from '../../../lab/swarm/name-nodes.ts';
import { relabel, type NodeLabels } from './relabel.ts';

type RestoresInto<Target> = Pick<Kept<Target, unknown>, 'restoreInto'>;

/** What an operator keeps outside of the swarm. */
export interface DeclaredSources<Secrets> {
  readonly topology: Topology;
  /** By node name. */
  readonly labels: NodeLabels;
  readonly stacks: readonly RestoresInto<{ readonly swarm: Swarm; readonly secrets: Secrets }>[];
  readonly secrets: Secrets;
  /** Backups of volumes, with full names and target nodes. */
  readonly volumes: readonly {
    readonly name: string;
    readonly on: string;
    readonly kept: RestoresInto<{ readonly swarm: Swarm; readonly node: Node; readonly name: string }>;
  }[];
}

/**
 * Starts a new swarm, restores the volumes and deploys the stacks. Labels are set last, so that no service starts before its data is there.
 * Cluster id, root certificate and join tokens are new.
 * @throws DrillError as the restores do; `wait-timeout` if a service does not start
 */
export async function rebuildFromSources<Secrets>(
  site: Site,
  { topology, labels, stacks, secrets, volumes }: DeclaredSources<Secrets>,
): Promise<Swarm> {
  const swarm = await step('start a new swarm', () => Swarm.start(site, topology));
  for (const { name, on, kept } of volumes) await kept.restoreInto({ swarm, node: swarm.node(on), name });
  for (const stack of stacks) await stack.restoreInto({ swarm, secrets });
  await relabel(swarm, labels);
  await swarm.converged();
  return swarm;
}
