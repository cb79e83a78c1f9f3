// Which ports of a kept drill are opened: those that are published, those that a proxy's label names, and those that somebody asks for.
import type { ContainerSummary, Labels, ServiceInspection } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import type { LabPort, ServiceContainer } from '../../lab/forward/relays.ts';
import { serviceOf } from '../../lab/swarm/service/containers.ts';
import { portsOfProxy } from '../../pipeline/verify/expect/proposal.ts';
import { usage } from '../../support/errors.ts';

interface Running {
  readonly node: Engine;
  readonly container: ContainerSummary;
}

/** Returns the containers that belong to a service or project. */
async function listRunning(nodes: readonly Engine[]): Promise<Running[]> {
  const lists = nodes.map(async (node) =>
    (await node.containers.list()).map((container) => ({ node, container })),
  );
  return (await Promise.all(lists))
    .flat()
    .filter(({ container }) => container.State === 'running' && serviceOf(container) !== '');
}

/** @throws if the service does not run */
export async function findContainer(nodes: readonly Engine[], service: string): Promise<ServiceContainer> {
  const found = (await listRunning(nodes)).find(({ container }) => serviceOf(container) === service);
  if (!found) throw new Error('the service does not run');
  return { node: found.node, id: found.container.Id };
}

/** @param asked each `service:port` @throws DrillError `usage` for a service that does not run, and if there is no port at all */
export async function findPorts(nodes: readonly Engine[], asked: readonly string[]): Promise<LabPort[]> {
  const [running, inSwarm] = await Promise.all([listRunning(nodes), listServices(nodes)]);
  const names = [...new Set(running.map(({ container }) => serviceOf(container)))].sort();
  const found = [
    ...inSwarm.flatMap(({ node, service }) => publishedBySwarm(node, service)),
    ...running.flatMap(publishedByContainer),
    ...inSwarm.flatMap(({ service: { Spec } }) => behindProxy(Spec.Name, Spec.Labels)),
    ...running.flatMap(({ container }) => behindProxy(serviceOf(container), container.Labels)),
  ];
  // Replicas have the same ports, and a published port needs no second way.
  const ports = [...found, ...asked.map((one) => findAsked(one, names))].filter(
    (one, index, all) => !all.slice(0, index).some((earlier) => isSame(earlier, one)),
  );
  if (ports.length > 0)
    return ports.sort((a, b) => a.service.localeCompare(b.service) || a.target - b.target);
  throw usage(
    names.length === 0 ? 'no service runs in the lab' : 'no service publishes a port',
    names.length === 0
      ? "Read the drill's report to see why no service is running."
      : `To open an unpublished port, add the service name and the port inside the container to the command, such as web:8080. Running services: ${names.join(', ')}.`,
  );
}

const isSame = (earlier: LabPort, one: LabPort): boolean =>
  earlier.service === one.service &&
  earlier.target === one.target &&
  (one.published === undefined || one.published.port === earlier.published?.port);

/** Asks the first node that manages a swarm; none does if a drill has left it without a quorum. */
async function listServices(
  nodes: readonly Engine[],
): Promise<{ node: Engine; service: ServiceInspection }[]> {
  for (const node of nodes) {
    const services = await node.services.list().catch(() => undefined);
    if (services) return services.map((service) => ({ node, service }));
  }
  return [];
}

/** Each node has the ports of the routing mesh. */
const publishedBySwarm = (node: Engine, { Spec, Endpoint }: ServiceInspection): LabPort[] =>
  (Endpoint?.Ports ?? []).flatMap(({ Protocol = 'tcp', PublishMode, PublishedPort: port, TargetPort }) =>
    Protocol === 'tcp' && PublishMode !== 'host' && port !== undefined
      ? { service: Spec.Name, target: TargetPort, published: { node, host: '127.0.0.1', port } }
      : [],
  );

const publishedByContainer = ({ node, container }: Running): LabPort[] =>
  container.Ports.filter(({ Type, PublicPort }) => Type === 'tcp' && PublicPort > 0).map(
    ({ IP, PublicPort, PrivatePort }) => ({
      service: serviceOf(container),
      target: PrivatePort,
      published: { node, host: ['0.0.0.0', '::'].includes(IP) ? '127.0.0.1' : IP, port: PublicPort },
    }),
  );

const behindProxy = (service: string, labels: Labels = {}): LabPort[] =>
  portsOfProxy(labels)
    .map(Number)
    .filter(isPort)
    .map((target) => ({ service, target }));

const isPort = (number: number): boolean => Number.isInteger(number) && number > 0 && number < 65_536;

/** @param names full names of the services that run; the compose file has them without the stack's */
function findAsked(asked: string, names: readonly string[]): LabPort {
  const [, name = '', port = ''] = /^([^:]+):(\d+)$/.exec(asked) ?? [];
  if (!isPort(Number(port)))
    throw usage(
      `expected service:port, got "${asked}"`,
      'Write the service name, a colon and the port inside the container, such as web:8080.',
    );
  const meant = names.includes(name) ? [name] : names.filter((one) => one.endsWith(`_${name}`));
  const [service, ...others] = meant;
  if (service !== undefined && others.length === 0) return { service, target: Number(port) };
  throw usage(
    `${service === undefined ? 'no running service is' : 'several running services are'} called "${name}"`,
    `Pass one of these services: ${(service === undefined ? names : meant).join(', ')}.`,
  );
}
