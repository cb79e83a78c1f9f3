// Replaces lost nodes of a running swarm.
import { count } from '../../../support/count.ts';
import { step } from '../../../support/trace.ts';
import { memberIds } from '../../../lab/swarm/membership.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { relabel, type NodeLabels } from './relabel.ts';
import { removeMember } from './remove-member.ts';

/** Options of `replaceLostNodes`. */
export interface ReplaceOptions {
  /**
   * Whether each replacement gets the labels of the lost node. Default true. If a service waits for a label and its data is not in place
   * yet, set this to false, and use `relabel` later.
   */
  readonly moveLabels?: boolean;
}

/**
 * Removes all lost nodes, and joins new ones with the same names, addresses and roles.
 * @returns the labels of the lost nodes, by name
 * @throws DrillError `no-manager` if no manager answers; `wait-timeout` if the swarm accepts no change, as without a quorum
 */
export async function replaceLostNodes(
  swarm: Swarm,
  { moveLabels = true }: ReplaceOptions = {},
): Promise<NodeLabels> {
  const alive = await memberIds(swarm.nodes);
  // By id, because a replacement has the name of the lost node.
  const lost = (await swarm.members()).filter(({ ID }) => !alive.has(ID));
  const labels = Object.fromEntries(
    lost.map(({ Description, Spec }) => [Description.Hostname, Spec.Labels ?? {}]),
  );
  const [replacements] = await Promise.all([
    step(`start ${count(lost.length, 'replacement node')}`, () =>
      swarm.site.startNodes(
        lost.map(({ Description, Spec }) => ({ name: Description.Hostname, role: Spec.Role })),
      ),
    ),
    step('remove the lost members', async () => {
      // In sequence: raft changes one member at a time.
      for (const member of lost) await removeMember(swarm, member);
    }),
  ]);
  await step('join the replacement nodes', () => swarm.joinNodes(replacements));
  if (moveLabels) await relabel(swarm, labels);
  return labels;
}
