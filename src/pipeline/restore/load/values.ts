// Copies secrets and configs into a container that no service has started: the swarm hands them out only to tasks.
import { posix } from 'node:path';
import { mountedFilesOf } from '../../verify/baseline/mounted.ts';
import type { ServiceSpec } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { seconds } from '../../../support/clock.ts';
import { isWaitTimeout } from '../../../support/poll.ts';
import { harnessTimeout, scaled } from '../../../support/timeout-scale.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Session } from '../../deploy/session.ts';

const LIMIT = seconds(60);

/** Has a task of a helper on the same node read them, each under the path that it has in the service. */
export async function copyValues(
  { swarm }: Session,
  spec: ServiceSpec,
  container: { readonly node: Node; readonly id: string },
): Promise<void> {
  const paths = mountedFilesOf(spec).map(({ path }) => posix.relative('/', path));
  if (paths.length === 0) return;
  const { engine } = await swarm.manager();
  const { Secrets = [], Configs = [] } = spec.TaskTemplate.ContainerSpec ?? {};
  const name = `${spec.Name}-values`;
  try {
    await engine.services.create({
      Name: name,
      Mode: { Replicated: { Replicas: 1 } },
      TaskTemplate: {
        ContainerSpec: {
          Image: swarm.imageOf('tools'),
          Command: ['sleep', 'infinity'],
          Init: true,
          Secrets,
          Configs,
        },
        Placement: { Constraints: [`node.hostname == ${container.node.name}`] },
      },
    });
    await swarm.converged(scaled(LIMIT), [name]).catch((error: unknown) => {
      // The helper is not the user's.
      throw isWaitTimeout(error) ? harnessTimeout(error.message, { code: error.code }) : error;
    });
    const { node, id } = await swarm.taskContainer(name);
    const argv = ['tar', '--create', '--directory=/', '--', ...paths];
    const { io } = await node.engine.containers.startProcess(id, argv);
    io.end();
    await container.node.engine.containers.writeArchive(container.id, '/', io, { keepOwners: true });
  } finally {
    await ignoreNotFound(engine.services.remove(name));
  }
}
