// What an operator does before `restore --only` if the application is no longer deployed.
import { listOwn } from '../../../pipeline/deploy/containers.ts';
import { deploymentOf } from '../../../pipeline/deploy/deployment.ts';
import { externalNetworksOf, type ReadValue } from '../../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { createVolumes } from '../../../pipeline/deploy/project/project-deployment.ts';
import { folderOf, nodeOfProjects } from '../../../pipeline/deploy/project/run-compose.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { holdServices } from '../../../pipeline/deploy/deploy.ts';
import { step, type StepOptions, withoutFacts } from '../../../support/trace.ts';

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
