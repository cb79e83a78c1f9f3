// Projects on a real engine: started in the order of a drill, by the user's Compose, so that `docker compose` in their folders knows them afterwards.
import type { Start } from '../../databases/archiving.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { fieldsOf, textOf } from '../../project/compose/raw.ts';
import { externalNetworksOf } from '../../pipeline/deploy/externals.ts';
import { overlayOf } from '../../pipeline/deploy/overlay.ts';
import { projectDeployment } from '../../pipeline/deploy/project/project-deployment.ts';
import type { ComposeUp, Session } from '../../pipeline/deploy/session.ts';
import { DrillError } from '../../support/errors.ts';
import { type RestoreRequest, stackOf } from '../plan/request.ts';
import type { RestorePlan } from '../plan/plan.ts';
import { startedServices } from '../plan/services.ts';
import { createNetworks } from './networks.ts';
import { notLoading, type RealDeployment } from './real-deployment.ts';

export function realProjects(plan: RestorePlan, session: Session): RealDeployment {
  const { request, survey } = plan;
  const [machine] = plan.placement.machines;
  const { engine } = machine;
  const starts = new Map<ServiceFacts, Start>();
  const up = async (stack: StackFacts, words: readonly string[], without?: string): Promise<void> => {
    const there = (await engine.volumes.list()).map(({ Name }) => Name);
    const services = stack.services.filter(({ fullName }) => !request.files.removed?.has(fullName));
    const overlay = overlayOf(
      { ...stack, services },
      session.addedVolumes,
      (volume) => volume !== without && there.includes(volume),
    );
    for (const [service, start] of starts)
      if (stack.services.includes(service))
        Object.assign((overlay.services[service.name] ??= { volumes: [] }), start);
    const isNeeded = Object.keys(overlay.services).length > 0;
    // Compose would also start a backup job that a service depends on.
    await request.files.compose(
      { request, machine, stack },
      ['up', '--no-deps', '--no-build', '--pull', 'never', ...words],
      isNeeded ? overlay : undefined,
    );
  };
  const composeUp: ComposeUp = (stack, mode, services) =>
    up(stack, [mode, '--no-recreate', ...namesOf(withDependencies(request, services))]).then(
      () => undefined,
      (error: unknown) => {
        if (error instanceof DrillError && error.code === 'command-failed') return error.output ?? '';
        throw error;
      },
    );
  const asInDrill = projectDeployment({ ...session, composeUp });
  return {
    ...asInDrill,
    composeUp,
    async deploy() {
      await createNetworks(
        plan,
        externalNetworksOf(request.stacks).map((Name) => ({ Name, Driver: 'bridge' })),
      );
      return [];
    },
    describeChanges: async () => [],
    async changeStart(service, change) {
      const own = fieldsOf(fieldsOf(stackOf(service, request).project?.config['services'])[service.name]);
      const wordsOf = (field: unknown): string[] | undefined =>
        Array.isArray(field) ? field.map(textOf) : undefined;
      const start = await change({
        entrypoint: wordsOf(own['entrypoint']),
        command: wordsOf(own['command']),
      });
      if (start) starts.set(service, start);
    },
    hold: () => projectDeployment({ ...session, leftOut: notLoading(request, survey) }).hold(),
    discard: async () => {},
    unmount(server, volume) {
      // Compose may recreate each service that is named here. With `--only`, some still have the user's container, which was not saved.
      const replaced = withDependencies(request, [server]).filter(({ fullName }) =>
        survey.scope.replaced.has(fullName),
      );
      return up(stackOf(server, request), ['--no-start', ...namesOf(replaced)], volume);
    },
    settle: async () => {},
  };
}

const namesOf = (services: readonly ServiceFacts[]): string[] => services.map(({ name }) => name);

/** Adds the services that start before them. */
function withDependencies(request: RestoreRequest, services: readonly ServiceFacts[]): ServiceFacts[] {
  const wanted = services
    .flatMap((one) => [one, ...(one.inProject?.startsAfter ?? [])])
    .map(({ fullName }) => fullName);
  return startedServices(request).filter(
    ({ fullName }) => wanted.includes(fullName) && !request.files.removed?.has(fullName),
  );
}
