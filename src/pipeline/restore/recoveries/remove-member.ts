// Removes a node from the swarm with `docker node demote` and `docker node rm --force`.
import type { Member } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import { editMember } from '../../../lab/swarm/membership.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';

/** Demotes a manager first, so that it no longer counts for the quorum. Uses the id, because a replacement may have the same name. */
export async function removeMember(swarm: Swarm, { ID }: Pick<Member, 'ID'>): Promise<void> {
  const manager = await swarm.manager();
  const { Spec, ManagerStatus, Description } = await manager.engine.nodes.inspect(ID);
  const { Hostname } = Description;
  const staying = (await nameOtherManager(manager, ID)) ?? manager;
  // Without this status, a forced new cluster has taken it out of raft: the command would fail, and is not needed.
  if (Spec.Role === 'manager' && ManagerStatus)
    await step(
      `demote ${Hostname}`,
      () => editMember(swarm, ID, (spec) => ({ ...spec, Role: 'worker' })),
      operatorCommand(staying, `docker node demote ${ID} && ${untilOutOfRaft(ID)}`),
    );
  await step(
    `remove ${Hostname}`,
    () =>
      waitUntil(`the removal of ${Hostname}`, async () => {
        const { nodes } = (await swarm.manager()).engine;
        // An earlier request may have removed it, and lost its answer when the leader changed.
        const member = await ignoreNotFound(nodes.inspect(ID));
        // Docker would remove it now, too. It could then no longer vote on its own leaving, and two managers would lose their quorum.
        if (member?.ManagerStatus) return { notYet: 'it is still a member of raft' };
        if (member) await nodes.remove(ID);
        return { done: true };
      }),
    operatorCommand(staying, `docker node rm --force ${ID}`),
  );
}

/** A manager can't remove itself. Returns undefined if `manager` is not the member that leaves. */
async function nameOtherManager({ engine }: Node, leaving: string): Promise<Pick<Node, 'name'> | undefined> {
  if ((await engine.info()).Swarm.NodeID !== leaving) return undefined;
  const other = (await engine.nodes.list()).find(
    ({ ID, ManagerStatus }) => ID !== leaving && ManagerStatus?.Reachability === 'reachable',
  );
  return other && { name: other.Description.Hostname };
}

/** Also waits while the managers elect a leader, and don't answer. */
const untilOutOfRaft = (id: string): string =>
  `until docker node inspect --format '{{json .ManagerStatus}}' ${id} | grep -qx null; do sleep 1; done`;
