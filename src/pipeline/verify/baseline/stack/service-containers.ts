// Finds the containers of the stacks' services, whether Swarm, Compose or a runbook started them.
import type { ContainerInspection } from '../../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../../lab/engine/errors.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import { listOfService, serviceOf } from '../../../../lab/swarm/service/containers.ts';
import { TASK_ANSWER_LIMIT } from '../../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { servicesOf, type Session } from '../../../deploy/session.ts';

export interface StackContainer {
  readonly node: Node;
  readonly service: ServiceFacts;
  readonly inspection: ContainerInspection;
}

export const isRunning = ({ inspection }: StackContainer): boolean => inspection.State.Running;

/** Includes stopped containers. On each node, the newest comes first. */
export async function inspectContainers(
  session: Session,
  services: readonly ServiceFacts[] = servicesOf(session),
): Promise<StackContainer[]> {
  const onNode = async (node: Node): Promise<StackContainer[]> => {
    const found: StackContainer[] = [];
    // A node that is down runs nothing.
    for (const one of await listOfService(node.engine.withLimit(TASK_ANSWER_LIMIT)).catch(() => [])) {
      const service = services.find(({ fullName }) => fullName === serviceOf(one));
      const inspection = service && (await ignoreNotFound(node.engine.containers.inspect(one.Id)));
      if (service && inspection) found.push({ node, service, inspection });
    }
    return found;
  };
  return (await Promise.all(session.swarm.nodes.map(onNode))).flat();
}

/** Whether a container of the service that ran before no longer does. */
export const hasLostTask = (
  service: ServiceFacts,
  before: readonly StackContainer[],
  then: readonly StackContainer[],
): boolean =>
  before.some(
    (one) =>
      one.service === service &&
      isRunning(one) &&
      !then.some((other) => isRunning(other) && other.inspection.Id === one.inspection.Id),
  );
