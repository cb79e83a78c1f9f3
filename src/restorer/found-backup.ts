// The backup that a restore has found, and the session that restores it.
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { Session } from '../pipeline/deploy/session.ts';
import type { FoundManifests } from '../pipeline/locate/manifests/judge.ts';
import type { ReadDrill } from '../pipeline/plan/read-drill.ts';
import type { FoundInStores } from '../pipeline/restore/restore-stacks.ts';
import type { BroughtAlong } from '../pipeline/scripts/brought-along.ts';
import { addedVolumes, copiesOf } from '../project/drill-file/targets.ts';

export interface FoundBackup extends FoundInStores {
  /** The files and values of `runbook.place`. Empty without a runbook. */
  readonly broughtAlong: BroughtAlong;
  /** Runs while the nodes start. */
  readonly manifestSearch?: Promise<FoundManifests>;
}

export const sessionOn = (
  { stacks, env, leftOut, allowed, nodes, targets }: ReadDrill,
  {
    swarm,
    found,
  }: { readonly swarm: Swarm; readonly found: Pick<FoundBackup, 'stored' | 'ofProject' | 'missingEntries'> },
): Session => ({
  stacks,
  env,
  leftOut,
  allowed,
  nodes,
  swarm,
  addedVolumes: addedVolumes(targets),
  copied: targets.flatMap(copiesOf),
  ofProject: found.ofProject,
  missingEntries: found.missingEntries,
  restoredFiles: found.stored.flatMap(({ target, mounted }) => (mounted ? target.name : [])),
});
