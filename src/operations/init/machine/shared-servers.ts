// Groups the projects that share a database server: they are restored together, so they are drilled together.
import { isDeepStrictEqual } from 'node:util';
import { databaseOf, familyOf, runsSql } from '../../../databases/recognise.ts';
import { findConnections } from '../../../project/compose/connections.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { type Elsewhere, findElsewhere } from '../elsewhere.ts';
import type { ReadProject } from './read-found.ts';

export interface Group {
  /** Those with a shared server first: they start first. */
  readonly projects: readonly ReadProject[];
  /** By the full name of a server, the databases that other projects keep in it. */
  readonly databases: ReadonlyMap<string, readonly string[]>;
}

interface Link {
  readonly client: ReadProject;
  readonly owner: ReadProject;
  readonly server: ServiceFacts;
  readonly databases: readonly string[];
}

/** @param projects of one machine @returns each project in exactly one group */
export function groupByServers(projects: readonly ReadProject[]): Group[] {
  const servers = projects.flatMap((owner) =>
    owner.stack.services
      .filter((one) => one.backsUp === undefined && databaseOf(one) !== undefined)
      .map((server) => ({ owner, server, networks: networksOf(server, owner.stack) })),
  );
  const links = projects.flatMap((client) =>
    findLinks(
      client,
      servers.filter(({ owner }) => owner !== client && owner.kind === client.kind),
    ),
  );
  const leaders = new Map<ReadProject, ReadProject>();
  const leaderOf = (one: ReadProject): ReadProject =>
    leaders.has(one) ? leaderOf(leaders.get(one) as ReadProject) : one;
  for (const { client, owner } of links)
    if (leaderOf(client) !== leaderOf(owner)) leaders.set(leaderOf(client), leaderOf(owner));
  return [...Map.groupBy(projects, leaderOf).values()].map((members) => {
    const own = links.filter(({ client }) => members.includes(client));
    const isOwner = (one: ReadProject): number => Number(own.some(({ owner }) => owner === one));
    const byServer = [...Map.groupBy(own, ({ server }) => server.fullName)];
    return {
      projects: members.toSorted((a, b) => isOwner(b) - isOwner(a)),
      databases: new Map(
        byServer.map(([name, all]) => [name, [...new Set(all.flatMap((one) => one.databases))]]),
      ),
    };
  });
}

const networksOf = (service: ServiceFacts, { networks }: StackFacts): string[] =>
  networks.filter(({ name }) => service.networks.includes(name)).map(({ fullName }) => fullName);

type Server = Pick<Link, 'owner' | 'server'> & { readonly networks: readonly string[] };

function findLinks(client: ReadProject, servers: readonly Server[]): Link[] {
  const { stack } = client;
  const own = new Set(stack.services.flatMap(({ name, inProject }) => [name, ...(inProject?.hosts ?? [])]));
  const machines = findElsewhere([stack]).filter(({ network }) => network === undefined);
  return stack.services
    .filter(({ backsUp }) => backsUp === undefined)
    .flatMap((service) => {
      const named = hostsNamedBy(service).filter((host) => !own.has(host));
      const networks = networksOf(service, stack);
      const byName = named.map((host) => ({
        host,
        fitting: servers.filter(
          ({ server, networks: theirs }) =>
            hostsOf(server).includes(host) && theirs.some((one) => networks.includes(one)),
        ),
      }));
      const byPort = machines
        .filter(({ user, host }) => user === service.name && OF_THIS_MACHINE.test(host))
        .map((one) => ({ host: one.host, fitting: servers.filter(({ server }) => publishes(server, one)) }));
      return [...byName, ...byPort].flatMap(({ host, fitting: [only, another] }) =>
        only && !another ? { ...only, client, databases: databasesAt(host, only.server, service) } : [],
      );
    });
}

const hostsOf = ({ name, fullName, inProject }: ServiceFacts): string[] => [
  name,
  fullName,
  ...(inProject?.hosts ?? []),
];

/** The host of each URL, and the value of each variable that is called like an address. */
const hostsNamedBy = ({ environment, run }: ServiceFacts): string[] => [
  ...new Set(
    [
      ...Object.entries(environment).flatMap(([name, value]) =>
        /HOST|SERVER|ADDR|ENDPOINT/i.test(name) ? (/^([\w.-]+)(?::\d+)?$/.exec(value)?.[1] ?? []) : [],
      ),
      ...[run, ...Object.values(environment)].flatMap((text) =>
        [...text.matchAll(/:\/\/(?:[^\s@/]*@)?([\w.-]+)/g)].map(([, host = '']) => host),
      ),
    ].map((host) => host.replace(/^tasks\./, '')),
  ),
];

/** A public name is that of a managed database. */
const OF_THIS_MACHINE = /^(?:localhost|host\.docker\.internal|(?:10|127|172|192\.168)\.[\d.]+)$/;

/** Without a port, the client uses the server's usual one. */
const publishes = (server: ServiceFacts, { port, database }: Elsewhere): boolean =>
  runsSql(server) &&
  server.ports.some(({ published, target }) =>
    port === undefined
      ? published === target && familyOf(server.database) === familyOf(database)
      : published === port,
  );

const databasesAt = (host: string, server: ServiceFacts, client: ServiceFacts): string[] =>
  findConnections({ ...server, fullName: host }, [client]).flatMap(({ databases }) => databases);

/** A drill has one `env` and one `folder`. Whether that leaves each project as it is. */
export async function fitsOneDrill({ projects }: Group): Promise<boolean> {
  if (projects.length === 1) return true;
  if (
    projects.some(({ folder }) => folder !== undefined) ||
    new Set(projects.map(({ stack }) => stack.name)).size < projects.length
  )
    return false;
  const env = Object.assign({}, ...projects.map((one) => one.env)) as ReadProject['env'];
  const settingsOf = ({ name, project, services }: StackFacts): unknown => [name, project?.config, services];
  const same = projects.map(async ({ read }) =>
    isDeepStrictEqual(...((await Promise.all([read({}), read(env)])).map(settingsOf) as [unknown, unknown])),
  );
  return (await Promise.all(same.map((one) => one.catch(() => false)))).every(Boolean);
}

/** Gives each service and volume its full name if another project of the drill uses the same short one. */
export function withUniqueNames(stack: StackFacts, all: readonly StackFacts[]): StackFacts {
  const taken = all
    .filter((one) => one !== stack)
    .flatMap(({ services, volumes }) => [...services, ...volumes]);
  const unique = <T extends { readonly name: string; readonly fullName: string }>(one: T): T =>
    taken.some(({ name, fullName }) => name === one.name && fullName !== one.fullName)
      ? { ...one, name: one.fullName }
      : one;
  const volumeNames = new Map(stack.volumes.map((one) => [one.name, unique(one).name]));
  const services = stack.services.map((service) => ({
    ...unique(service),
    mounts: service.mounts.map((one) =>
      one.kind === 'volume' ? { ...one, source: volumeNames.get(one.source) ?? one.source } : one,
    ),
  }));
  return { ...stack, services, volumes: stack.volumes.map(unique) };
}
