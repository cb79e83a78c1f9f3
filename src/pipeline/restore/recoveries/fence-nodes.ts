// Stops the remains of an old cluster: otherwise an old and a restored manager with the same identity would both accept writes.
import { unreachableReason } from '../../../lab/engine/connect.ts';
import { finding } from '../../../support/errors.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import type { Node, StoppedNode } from '../../../lab/swarm/node/node.ts';

/** Stops nodes for good before a restore takes over their identity. @throws DrillError `not-fenced` if an engine still answers */
export async function fenceNodes(nodes: readonly Node[]): Promise<StoppedNode[]> {
  const stopped = await Promise.all(
    nodes.map((node) =>
      step(
        `fence ${node.name}`,
        () => node.stop(),
        // Disabled as well, so that they stay stopped after a reboot.
        operatorCommand(node, 'systemctl disable --now docker.socket docker'),
      ),
    ),
  );
  const reasons = await Promise.all(nodes.map(({ engine }) => unreachableReason(engine)));
  const alive = nodes.filter((_, index) => reasons[index] === undefined).map(({ name }) => name);
  if (alive.length > 0)
    throw finding(`${alive.join(', ')}: the Docker engine still answers after the node was stopped`, {
      code: 'not-fenced',
      hint: "Check that the drill's code does not start the node again while `recoveries.fenceNodes` is stopping it. Then run the drill again.",
    });
  return stopped;
}
