// The two ways in which the services of a drill run: as stacks on a swarm, or as projects of `docker compose` on one node.
import { deployStacks, describeStackChanges, holdServices, releaseServices } from './deploy.ts';
import { createExternals } from './externals.ts';
import { orchestratorOf } from './orchestrator.ts';
import { projectDeployment } from './project/project-deployment.ts';
import type { Deployment, Session } from './session.ts';

export const deploymentOf = (session: Session): Deployment =>
  session.deployment ??
  { project: projectDeployment, stack: stackDeployment }[orchestratorOf(session).unit](session);

const stackDeployment = (session: Session): Deployment => ({
  async deploy(values, lacking = session.stacks) {
    await createExternals(session.swarm, lacking, values);
    return deployStacks(session);
  },
  describeChanges: async () => describeStackChanges(session),
  // A swarm starts them by itself.
  release: (_limit, services) => releaseServices(session, services),
  hold: () => holdServices(session),
});
