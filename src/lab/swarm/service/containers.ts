// Which containers belong to a service, whether Swarm or `docker compose` has started them.
import type { ContainerSummary, Labels } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';

/** Swarm sets it on each task. In a lab, the containers of projects and runbooks get it, too. */
export const SERVICE_LABEL = 'com.docker.swarm.service.name';
export const PROJECT_LABEL = 'com.docker.compose.project';

/** Returns the full name of the container's service, such as `shop_db`; an empty text if it has none. */
export function serviceOf({ Labels: labels }: { readonly Labels: Labels }): string {
  // An image that Compose has built passes the other two labels on to each of its containers.
  const isOfProject = labels['com.docker.compose.oneoff'] === 'False';
  const inProject = isOfProject ? `${labels[PROJECT_LABEL]}_${labels['com.docker.compose.service']}` : '';
  return labels[SERVICE_LABEL] ?? inProject;
}

/** Returns the newest first, also if they have ended. @param service full name. Default: those of all services */
export async function listOfService({ containers }: Engine, service?: string): Promise<ContainerSummary[]> {
  const all = await containers.list({ all: true });
  return all.filter((one) => (service === undefined ? serviceOf(one) !== '' : serviceOf(one) === service));
}
