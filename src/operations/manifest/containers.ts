// Finds the containers of the Compose projects and stacks on an engine, and their images.
import type { ContainerSummary } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { PROJECT_LABEL, serviceOf } from '../../lab/swarm/service/containers.ts';
import { STACK_LABEL } from '../../lab/swarm/service/service-spec.ts';
import type { ServiceName, ServiceRecord } from '../../pipeline/verify/production/manifest/format.ts';
import type { LiveContainer } from './live.ts';

/** Returns running containers first. @param projects empty for all */
export async function findContainers(engine: Engine, projects: readonly string[]): Promise<LiveContainer[]> {
  const found: LiveContainer[] = [];
  for (const summary of await engine.containers.list({ all: true })) {
    const name = nameOf(summary);
    if (!name || (projects.length > 0 && !projects.includes(name.project))) continue;
    const inspection = await ignoreNotFound(engine.containers.inspect(summary.Id));
    if (!inspection) continue;
    found.push({
      ...name,
      inspection,
      environment: Object.fromEntries((inspection.Config.Env ?? []).map(splitVariable)),
    });
  }
  const order = ({ inspection: { State, Name } }: LiveContainer): string => `${State.Running ? 0 : 1}${Name}`;
  return found.sort((one, other) => (order(one) < order(other) ? -1 : 1));
}

function nameOf(container: ContainerSummary): ServiceName | undefined {
  const { Labels, State } = container;
  const isTask = 'com.docker.swarm.task.id' in Labels;
  // Swarm never restarts a task. Its successor may be on another node, so its volumes here may be outdated.
  const isCurrent = isTask ? ['running', 'paused'].includes(State) : !['dead', 'removing'].includes(State);
  const [project, fullName] = [Labels[isTask ? STACK_LABEL : PROJECT_LABEL], serviceOf(container)];
  if (!isCurrent || !project || !fullName.startsWith(`${project}_`)) return undefined;
  return { project, service: fullName.slice(project.length + 1) };
}

function splitVariable(variable: string): [string, string] {
  const [name = '', ...value] = variable.split('=');
  return [name, value.join('=')];
}

/** Returns one record for all replicas of a service that have the same image. */
export async function recordServices(
  engine: Engine,
  containers: readonly LiveContainer[],
): Promise<ServiceRecord[]> {
  const records = new Map<string, ServiceRecord>();
  for (const { project, service, inspection } of containers) {
    const key = JSON.stringify([project, service, inspection.Image]);
    if (records.has(key)) continue;
    const image = await ignoreNotFound(engine.images.inspect(inspection.Image));
    const references = [inspection.Config.Image, ...(image?.RepoDigests ?? [])];
    records.set(key, {
      record: 'service',
      project,
      service,
      image: inspection.Config.Image,
      imageId: inspection.Image,
      digests: [...new Set(references.flatMap((reference) => reference.split('@')[1] ?? []))],
      isRunning: inspection.State.Running,
    });
  }
  return [...records.values()];
}
