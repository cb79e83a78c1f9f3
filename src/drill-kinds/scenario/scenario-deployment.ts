// The deployment of a TypeScript drill. Its swarm may have the services already, and Swarm must be able to
// move them as in production.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { runsSql } from '../../databases/recognise.ts';
import type { WaitOptions } from '../../support/poll.ts';
import { step } from '../../support/trace.ts';
import { startLabel } from '../../lab/swarm/service/hold.ts';
import { listStarted } from '../../pipeline/deploy/containers.ts';
import { constrainServices } from '../../pipeline/deploy/deploy.ts';
import { deploymentOf } from '../../pipeline/deploy/deployment.ts';
import { createBindSources } from '../../pipeline/deploy/host-files.ts';
import { awaitContainers, awaitServers } from '../../pipeline/deploy/running.ts';
import {
  type Deployment,
  servicesOf,
  servicesToStart,
  type Session,
  START_LIMIT,
} from '../../pipeline/deploy/session.ts';
import { removeStrayVolumes } from '../../pipeline/deploy/strays.ts';

/** @param options.isDeployed whether the swarm has the services, so that only their bind mounts have to be created */
export function scenarioDeployment(session: Session, { isDeployed = false } = {}): Deployment {
  const { swarm, stacks, ofProject = [], restoredFiles: restored = [] } = session;
  const usual = deploymentOf(session);
  return {
    ...usual,
    async deploy(values) {
      if (isDeployed) {
        await Promise.all(
          swarm.nodes.flatMap((node) =>
            stacks.map((stack) => createBindSources(node, stack, { ofProject, restored })),
          ),
        );
        return [];
      }
      for (const { name, labels } of session.nodes.nodes) await swarm.label(name, labels);
      const differences = await usual.deploy(values);
      const { engine } = await swarm.manager();
      for (const name of session.leftOut) await ignoreNotFound(engine.services.remove(name));
      return differences;
    },
    async hold() {
      await constrainServices(session, true);
      await usual.hold();
    },
  };
}

/**
 * Stops the services that a restored or surviving swarm has, and removes their volumes from nodes that did
 * not have the data.
 * @returns whether there were any
 */
export async function holdExisting(session: Session): Promise<boolean> {
  const { swarm } = session;
  const started = await listStarted(swarm);
  if (!servicesOf(session).some(({ fullName }) => started.has(fullName))) return false;
  await constrainServices(session, true);
  const labels = await step('replace lost members', () => swarm.removeLostMembers());
  for (const [node, own] of Object.entries(labels)) {
    const others = Object.entries(own).filter(([key]) => !key.startsWith(startLabel('')));
    await swarm.label(node, Object.fromEntries(others));
  }
  await deploymentOf(session).hold();
  await removeStrayVolumes(session);
  return true;
}

/**
 * Waits for the released services, and then removes the constraints that held them back.
 * @param forServers how long databases may take
 */
export async function settle(session: Session, forServers: WaitOptions): Promise<void> {
  const services = servicesToStart(session);
  await awaitContainers(session.swarm, services, { limit: START_LIMIT });
  await awaitServers(session.swarm, services.filter(runsSql), forServers);
  // A task that Swarm had moved creates its volume once its network is ready, even if the task is already shutting
  // down. That can take half a minute, so look for stray volumes again.
  await removeStrayVolumes(session);
  await constrainServices(session, false);
}
