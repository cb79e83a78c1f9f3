// Lists the data of the running, seeded stacks: every mount on each node, and every database. The list outlives the nodes.
import { runsSql } from '../../../../databases/recognise.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import type { Session } from '../../../deploy/session.ts';
import { isNetworkVolume } from '../../../deploy/shared-storage.ts';
import { type DataMount, type Declarations, listDataMounts } from '../stack/data-mounts.ts';
import type { Logins } from '../../../deploy/logins.ts';
import { findUsers, readLogins } from '../stack/logins.ts';
import { inspectContainers, isRunning, type StackContainer } from '../stack/service-containers.ts';
import { withServer } from './connect.ts';
import { locateInUse, plannedNode } from '../stack/locate-mount.ts';
import { hasFilesToCompare, type SelectedServer, selectServers } from './select-data.ts';

export interface DataSet {
  readonly mounts: readonly Mount[];
  readonly servers: readonly Server[];
  /** The restored data is read before the services start. */
  readonly logins: Logins;
}

export interface Mount extends DataMount {
  /** The nodes on which the application has a copy. */
  readonly nodes: readonly string[];
}

export interface Server extends Omit<SelectedServer, 'targets'> {
  /** A server without SQL has one, with an empty name. */
  readonly databases: readonly { readonly name: string; readonly hasTarget: boolean }[];
  /** The users that services name. */
  readonly users: readonly string[];
}

export async function findDataSet(
  session: Session,
  { withAccounts = true, ...options }: Declarations & { readonly withAccounts?: boolean },
): Promise<DataSet> {
  const selected = selectServers(session, options.targets);
  const hasAccounts = withAccounts && selected.some(({ service }) => runsSql(service));
  const logins = hasAccounts ? await readLogins(session) : { passwords: new Map(), words: new Set<string>() };
  const [containers, servers] = await Promise.all([
    inspectContainers(session),
    Promise.all(selected.map((server) => withDatabases(session, server, logins))),
  ]);
  const volumePaths = ({ fullName }: ServiceFacts): string[] =>
    containers
      .filter((one) => one.service.fullName === fullName && isRunning(one))
      .flatMap(({ inspection }) => inspection.Mounts.filter(({ Name, RW }) => Name !== undefined && RW))
      .map(({ Destination }) => Destination);
  const mounts = listDataMounts(session, { ...options, volumePaths }).filter(hasFilesToCompare);
  return {
    mounts: mounts.map((mount) => ({ ...mount, nodes: nodesOf(session, mount, containers) })),
    servers,
    logins,
  };
}

function nodesOf(session: Session, mount: DataMount, containers: readonly StackContainer[]): string[] {
  const copies = locateInUse(session, mount, containers);
  const nodes = copies.length > 0 ? copies.map(({ node }) => node) : [plannedNode(session, mount)];
  const names = [...new Set(nodes.map(({ name }) => name))];
  return isNetworkVolume(session.stacks, mount.source) ? names.slice(0, 1) : names;
}

/** Returns the part of the data that is in these mounts and servers or, unless `isIn`, the rest. */
export const selectData = (
  data: DataSet,
  { mounts, servers }: { readonly mounts: readonly DataMount[]; readonly servers: readonly string[] },
  isIn: boolean,
): DataSet => ({
  ...data,
  mounts: data.mounts.filter(({ source }) => mounts.some((one) => one.source === source) === isIn),
  servers: data.servers.filter(({ service }) => servers.includes(service.fullName) === isIn),
});

async function withDatabases(
  { swarm }: Session,
  { targets, ...server }: SelectedServer,
  logins: Logins,
): Promise<Server> {
  const { service, excluded } = server;
  if (!runsSql(service))
    return { ...server, databases: [{ name: '', hasTarget: targets.length > 0 }], users: [] };
  return withServer(swarm, service, 'list the databases', async (source) => {
    const loaded = targets.flatMap((one) =>
      one.kind === 'dump' ? [one.databaseName ?? source.defaultDatabase] : [],
    );
    const names = (await source.listDatabases()).filter((name) => !excluded.includes(name));
    const isWhole = targets.length > loaded.length;
    const databases = names.map((name) => ({
      name,
      hasTarget: loaded.includes(name) || (isWhole && names.length === 1),
    }));
    const users = logins.words.size > 0 ? findUsers(await source.readAccounts(), logins) : [];
    return { ...server, databases, users };
  });
}
