// The running containers of services, with names that are the same in every swarm.
import type { ContainerInspection } from '../../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../../lab/engine/errors.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { taskFacts, type TaskFacts } from '../rendered-template.ts';

export interface ServiceContainer {
  readonly node: Node;
  /** `<service>.<slot>`, or `<service>.<node>` of a global service. */
  readonly task: string;
  readonly service: string;
  readonly facts: TaskFacts;
  readonly inspection: ContainerInspection;
}

/** Lists the running containers of all services, on the nodes that answer. */
export async function listServiceContainers({ nodes }: Swarm): Promise<ServiceContainer[]> {
  const filters = { label: ['com.docker.swarm.task.id'], status: ['running'] };
  const hosts = nodes.map(({ name }) => name);
  const lists = await Promise.all(
    nodes.map(async (node) => {
      const { containers } = node.engine;
      // A node that does not answer runs no task that could be looked at: the check of the tasks reports it.
      const found = await containers.list({ filters }).catch(() => []);
      const inspected = await Promise.all(
        found.map(async ({ Id, Labels }) => {
          const inspection = await ignoreNotFound(containers.inspect(Id));
          // It has ended since.
          if (!inspection) return [];
          const facts = taskFacts(Labels, hosts);
          const slot = facts['Task.Slot'] === facts['Node.ID'] ? node.name : facts['Task.Slot'];
          const service = facts['Service.Name'];
          return { node, service, task: `${service}.${slot}`, facts, inspection };
        }),
      );
      return inspected.flat();
    }),
  );
  return lists.flat().sort((a, b) => a.task.localeCompare(b.task, 'en', { numeric: true }));
}
