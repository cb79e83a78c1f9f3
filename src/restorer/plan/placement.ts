// Which machine gets the data of each service: one that its constraints allow, and that the restore can reach.
import type { Member } from '../../lab/engine/api.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { servicesOf } from '../../pipeline/deploy/session.ts';
import { eligibleNodes } from '../../lab/swarm/service/placement.ts';
import type { Machine } from '../machine/machine.ts';
import { allServices, type RestoreRequest } from './request.ts';
import type { Place } from './places.ts';

export interface Placement {
  /** Those that take part. The first is the manager, or the only one. */
  readonly machines: readonly [Machine, ...Machine[]];
  /** By the full name of a service, where it may run. The first gets its data. */
  readonly allowed: ReadonlyMap<string, readonly Machine[]>;
  /** Services for which there is no such machine yet. */
  readonly homeless: readonly ServiceFacts[];
  /** All that the swarm knows, also lost ones. */
  readonly members: readonly Member[];
}

export const placeAllOn = (machine: Machine, request: RestoreRequest): Placement => ({
  machines: [machine],
  allowed: new Map(servicesOf(request).map(({ fullName }) => [fullName, [machine]])),
  homeless: [],
  members: [],
});

export const membersFor = ({ fullName, constraints }: ServiceFacts, members: readonly Member[]): Member[] =>
  eligibleNodes({ Name: fullName, TaskTemplate: { Placement: { Constraints: constraints } } }, members);

/** Whether its constraints allow the machine. Without a swarm, there is only one. */
export const mayRunOn = ({ name }: Machine, service: ServiceFacts, { members }: Placement): boolean =>
  members.length === 0 ||
  membersFor(service, members).some(({ Description }) => Description.Hostname === name);

export const isReady = ({ Status }: Member): boolean => Status.State === 'ready';

/** @param before by service, the node that an unfinished restore has chosen */
export async function placeInSwarm(
  [manager, ...others]: Placement['machines'],
  {
    request,
    places,
    before,
  }: {
    readonly request: RestoreRequest;
    readonly places: readonly Place[];
    readonly before: Readonly<Record<string, string>>;
  },
): Promise<Placement> {
  const members = await manager.engine.nodes.list();
  const byId = new Map<string, Machine>();
  for (const machine of [manager, ...others]) {
    const { NodeID } = (await machine.engine.info()).Swarm;
    if (!byId.has(NodeID) && members.some((one) => one.ID === NodeID && isReady(one)))
      byId.set(NodeID, machine);
  }
  const asDeployed = (service: ServiceFacts): ServiceFacts => ({
    ...service,
    constraints: [...request.files.constraintsOf(service)],
  });
  const candidatesOf = (service: ServiceFacts): Machine[] =>
    [...byId]
      .filter(([id]) => membersFor(asDeployed(service), members).some(({ ID }) => ID === id))
      .map(([, machine]) => machine);
  const running = await listRunning(manager);
  const allowed = new Map<string, Machine[]>();
  // A service of `leave-out` needs a node only if it alone has restored data.
  const hasOwnData = (name: string): boolean =>
    places.some(
      ({ entries, services }) =>
        entries.length > 0 && services.includes(name) && services.every((one) => request.leftOut.has(one)),
    );
  const placed = allServices(request).filter(
    ({ fullName }) => !request.leftOut.has(fullName) || hasOwnData(fullName),
  );
  // A service that may run anywhere follows the one that it shares its data with.
  for (const service of placed.toSorted((a, b) => candidatesOf(a).length - candidatesOf(b).length)) {
    const { fullName } = service;
    const candidates = candidatesOf(service);
    const sharing = places
      .filter((one) => one.role === 'data' && one.services.includes(fullName))
      .flatMap((one) => one.services);
    const preferred = [
      before[fullName],
      request.files.homeOf?.(service),
      ...sharing.map((other) => allowed.get(other)?.[0]?.name),
      ...running.filter((task) => task.service === fullName).map(({ node }) => byId.get(node)?.name),
    ].flatMap((name) => candidates.filter((machine) => machine.name === name));
    allowed.set(fullName, [...new Set([...preferred, ...candidates])]);
  }
  return {
    machines: [manager, ...[...byId.values()].filter((machine) => machine !== manager)],
    allowed,
    homeless: placed.filter(({ fullName }) => allowed.get(fullName)?.length === 0),
    members,
  };
}

/** Returns the name of the service and the id of the node of each task that runs on a ready node. */
export async function listRunning({
  engine,
}: Pick<Machine, 'engine'>): Promise<{ service: string; node: string }[]> {
  const [services, tasks, members] = await Promise.all([
    engine.services.list(),
    engine.tasks.list(),
    engine.nodes.list(),
  ]);
  return tasks
    .filter(
      ({ Status, NodeID }) =>
        Status.State === 'running' && members.some((one) => one.ID === NodeID && isReady(one)),
    )
    .map(({ ServiceID, NodeID = '' }) => ({
      service: services.find(({ ID }) => ID === ServiceID)?.Spec.Name ?? '',
      node: NodeID,
    }));
}

/** Returns the machines that need the place. */
export function machinesOf(
  { role, services }: Pick<Place, 'role' | 'services'>,
  { allowed, machines }: Placement,
): Machine[] {
  const known = services.filter((service) => allowed.has(service));
  if (known.length === 0) return [machines[0]];
  return [
    ...new Set(
      known.flatMap((service) => allowed.get(service)?.slice(0, role === 'data' ? 1 : undefined) ?? []),
    ),
  ];
}

/** By the full name of a service, the name of the node with its data. */
export const homesOf = ({ allowed }: Placement): Map<string, string> =>
  new Map([...allowed].flatMap(([service, [home]]) => (home ? [[service, home.name]] : [])));
