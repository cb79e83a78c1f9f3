// Takes nodes out of their role, as an administrator might by mistake.
import type { Reversible } from '../../../model/disaster.ts';
import type { MemberSpec } from '../../../lab/engine/api.ts';
import { seconds } from '../../../support/clock.ts';
import { editMember } from '../../../lab/swarm/membership.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure } from '../cause.ts';
import { findTargets, namesOf, type Targets } from '../targets.ts';

/** Role changes take the swarm some seconds. */
const ROLE_LIMIT = seconds(40);

/** Turns managers into workers. `undo` promotes them again. @throws DrillError `wait-timeout` if the swarm refuses, as for its last manager */
export async function demoteManagers(swarm: Swarm, targets: Targets): Promise<Reversible<Swarm>> {
  const nodes = findTargets(swarm, targets, 'demoteManagers');
  return causeFailure({
    name: `demote ${namesOf(nodes)}`,
    survivors: swarm,
    witnesses: nodes.map((node) => ({
      what: `role of ${node.name}`,
      id: node.name,
      look: async () => ({
        state: (await node.engine.info()).Swarm.ControlAvailable ? 'manager' : 'worker',
      }),
    })),
    // In sequence: raft changes one member at a time.
    cause: () => updateAll(swarm, nodes, { Role: 'worker' }),
    reverse: () => updateAll(swarm, nodes, { Role: 'manager' }),
    limit: ROLE_LIMIT,
  });
}

/** Drains nodes: their tasks move elsewhere if possible. `undo` activates the nodes again. */
export async function drainNodes(swarm: Swarm, targets: Targets): Promise<Reversible<Swarm>> {
  const nodes = findTargets(swarm, targets, 'drainNodes');
  return causeFailure({
    name: `drain ${namesOf(nodes)}`,
    survivors: swarm,
    witnesses: nodes.map((node) => ({
      what: `availability of ${node.name}`,
      id: node.name,
      async look() {
        const { NodeID } = (await node.engine.info()).Swarm;
        const { Availability } = (await (await swarm.manager()).engine.nodes.inspect(NodeID)).Spec;
        const tasks = await node.engine.containers.list({
          filters: { label: ['com.docker.swarm.task.id'] },
        });
        // Not drained until the last task has ended.
        const state = tasks.length > 0 ? 'active' : Availability;
        return { state, detail: `${tasks.length} tasks run` };
      },
    })),
    cause: () => updateAll(swarm, nodes, { Availability: 'drain' }),
    reverse: () => updateAll(swarm, nodes, { Availability: 'active' }),
    limit: ROLE_LIMIT,
  });
}

async function updateAll(swarm: Swarm, nodes: readonly Node[], change: Partial<MemberSpec>): Promise<void> {
  for (const node of nodes) {
    const { NodeID } = (await node.engine.info()).Swarm;
    await editMember(swarm, NodeID, (spec) => ({ ...spec, ...change }), ROLE_LIMIT);
  }
}
