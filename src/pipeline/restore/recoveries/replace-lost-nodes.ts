// Replaces lost nodes of a running swarm.
import { count } from '../../../support/count.ts';
import { step } from '../../../support/trace.ts';
import type { Member } from '../../../lab/engine/api.ts';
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
  const lost = await findLostMembers(swarm);
  const labels = Object.fromEntries(
    lost.map(({ Description, Spec }) => [Description.Hostname, Spec.Labels ?? {}]),
  );
  const [replacements] = await Promise.all([
    step(`start ${count(lost.length, 'replacement node')}`, () =>
      swarm.site.startNodes(
        lost.map(({ Description, Spec }) => ({ name: Description.Hostname, role: Spec.Role })),
      ),
    ),
    step('remove the lost members', () => removeMembers(swarm, lost)),
  ]);
  await step('join the replacement nodes', () => swarm.joinNodes(replacements));
  if (moveLabels) await relabel(swarm, labels);
  return labels;
}

/** Compares ids, because a replacement has the name of the lost node. */
export async function findLostMembers(swarm: Swarm): Promise<Member[]> {
  const alive = await memberIds(swarm.nodes);
  return (await swarm.members()).filter(({ ID }) => !alive.has(ID));
}

/** Removes them in sequence: raft changes one member at a time. */
export async function removeMembers(swarm: Swarm, members: readonly Member[]): Promise<void> {
  for (const member of members) await removeMember(swarm, member);
}
