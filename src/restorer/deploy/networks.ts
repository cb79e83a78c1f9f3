// Creates the external networks that a machine lacks.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { NetworkSpec } from '../../lab/engine/api.ts';
import type { RestorePlan } from '../plan/plan.ts';

export async function createNetworks(
  { placement }: RestorePlan,
  specs: readonly NetworkSpec[],
): Promise<void> {
  const { networks } = placement.machines[0].engine;
  for (const spec of specs)
    if (!(await ignoreNotFound(networks.inspect(spec.Name)))) await networks.create(spec);
}
