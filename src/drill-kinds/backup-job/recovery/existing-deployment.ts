// Stops, starts and deploys the services of an application that has partly survived.
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { serviceOf } from '../../../lab/swarm/service/containers.ts';
import { updateByForce } from '../../../lab/swarm/service/edit-service.ts';
import { listOwn } from '../../../pipeline/deploy/containers.ts';
import { deploymentOf } from '../../../pipeline/deploy/deployment.ts';
import { externalNetworksOf, type ReadValue } from '../../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { createVolumes } from '../../../pipeline/deploy/project/project-deployment.ts';
import { folderOf, nodeOfProjects } from '../../../pipeline/deploy/project/run-compose.ts';
import { type Deployment, servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { holdServices } from '../../../pipeline/deploy/deploy.ts';
import type { AffectedServices } from '../../../project/drill-file/affected-services.ts';
import { seconds } from '../../../support/clock.ts';
import { step, type StepOptions, withoutFacts } from '../../../support/trace.ts';

/** @param session with only the affected services */
export const existingDeployment = (session: Session, affected: AffectedServices): Deployment => ({
  ...deploymentOf(session),
  deploy: async () => [],
  hold: () =>
    orchestratorOf(session).reusesContainers ? stopContainers(session, affected) : holdTasks(session),
});

/** Stops the affected containers, which keeps their anonymous volumes. Removes only those in `replaced`. */
async function stopContainers(session: Session, { stopped, replaced }: AffectedServices): Promise<void> {
  const { engine } = nodeOfProjects(session.swarm);
  const all = (await listOwn(engine)).filter((one) => stopped.has(serviceOf(one)));
  await Promise.all(
    all.map((one) =>
      ignoreNotFound(
        replaced.has(serviceOf(one))
          ? engine.containers.remove(one.Id)
          : engine.containers.stop(one.Id, { grace: seconds(10) }),
      ),
    ),
  );
}

/**
 * Swarm replaces a killed task only if its restart policy allows that. A real restore always starts the
 * service, so services with a limited policy get a forced update.
 */
async function holdTasks(session: Session): Promise<void> {
  const { swarm } = session;
  await holdServices(session);
  const names = new Set(
    servicesOf(session).flatMap(({ fullName, mode }) => (mode.endsWith('job') ? [] : fullName)),
  );
  for (const { Spec } of await (await swarm.manager()).engine.services.list()) {
    const { Condition = 'any', MaxAttempts = 0 } = Spec.TaskTemplate.RestartPolicy ?? {};
    if (names.has(Spec.Name) && (Condition !== 'any' || MaxAttempts > 0))
      await updateByForce(swarm, Spec.Name);
  }
}

/** Deploys the stacks if they are gone, with every service held back. @param typed gets the external objects and networks that are missing @returns whether they were gone */
export async function deployAgain(
  session: Session,
  externals: readonly ReadValue[],
  typed: (...missing: [readonly ReadValue[], readonly string[]]) => StepOptions,
): Promise<boolean> {
  const { swarm, stacks } = session;
  // The files of the project are still on the nodes, and the application may have changed them.
  const again = { ...session, ofProject: [] };
  if (!orchestratorOf(session).hasNodes) {
    const { engine } = nodeOfProjects(swarm);
    await createVolumes(session);
    if ((await listOwn(engine)).length > 0) return false;
    // The compose files are still there after `docker compose down`, but not on a new machine.
    const hasFiles = await nodeOfProjects(swarm)
      .exec(['test', '-d', ...stacks.slice(0, 1).map(folderOf)])
      .then(
        () => true,
        () => false,
      );
    if (!hasFiles) await withoutFacts(() => deploymentOf(again).deploy(externals));
    return true;
  }
  const { engine } = await swarm.manager();
  const deployed = (await engine.services.list()).map(({ Spec }) => Spec.Name);
  if (servicesOf(session).every(({ fullName }) => deployed.includes(fullName))) return false;
  const [secrets, configs, networks] = await Promise.all([
    engine.secrets.list(),
    engine.configs.list(),
    engine.networks.list({}),
  ]);
  const there = { secret: secrets, config: configs };
  const lost = externals.filter(({ kind, name }) => !there[kind].some(({ Spec }) => Spec.Name === name));
  const hasNetworks = externalNetworksOf(stacks).every((name) => networks.some(({ Name }) => Name === name));
  await step(
    'deploy the stacks again',
    () =>
      withoutFacts(async () => {
        await holdServices(session);
        await deploymentOf(again).deploy(lost, hasNetworks ? [] : stacks);
      }),
    typed(lost, hasNetworks ? [] : externalNetworksOf(stacks)),
  );
  return true;
}
