// Joins a node again that runs but has lost its swarm.
import { finding } from '../../../support/errors.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { relabel } from './relabel.ts';
import { removeMember } from './remove-member.ts';

/**
 * Joins a running node again under a new id, with its old labels. Its volumes stay, its containers end. The member is removed before the
 * node leaves: a swarm of two managers would lose its quorum otherwise.
 * @throws DrillError `not-rejoined` if it still has its old id
 */
export async function rejoinNode(swarm: Swarm, node: Node): Promise<void> {
  const before = (await node.engine.info()).Swarm.NodeID;
  const old = (await swarm.members()).find(({ ID }) => ID === before);
  if (old) await removeMember(swarm, old);
  await step(
    `${node.name} leaves`,
    () => node.exec(['sh', '-c', 'docker swarm leave --force || docker info >/dev/null']),
    operatorCommand(node, 'docker swarm leave --force'),
  );
  await swarm.joinNodes([node]);
  const now = (await node.engine.info()).Swarm.NodeID;
  if (now === before || now === '')
    throw finding(`${node.name}: expected a new node id, got ${now || 'none'}`, { code: 'not-rejoined' });
  await relabel(swarm, { [node.name]: old?.Spec.Labels ?? {} });
}
