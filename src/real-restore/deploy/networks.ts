// Creates the external networks that a machine lacks.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { externalNetworksOf } from '../../own-backup/deploy/externals.ts';
import { areProjects } from '../../own-backup/deploy/session.ts';
import { providedNetworks } from '../plan/networks.ts';
import type { Plan } from '../plan/plan.ts';

export async function createNetworks({ job, placement }: Plan): Promise<void> {
  const { networks } = placement.machines[0].engine;
  // Stacks get theirs together with their external secrets.
  const plain = areProjects(job)
    ? externalNetworksOf(job.stacks).map((Name) => ({ Name, Driver: 'bridge' }))
    : [];
  for (const spec of [...providedNetworks(job), ...plain])
    if (!(await ignoreNotFound(networks.inspect(spec.Name)))) await networks.create(spec);
}
