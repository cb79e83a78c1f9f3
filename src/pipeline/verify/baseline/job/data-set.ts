// Lists the data of the running, seeded stacks: every mount on each node, and every database. The list outlives the nodes.
import { runsSql } from '../../../../databases/recognise.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { homeOf, type Session } from '../../../deploy/session.ts';
import { inspectContainers, isRunning, type StackContainer } from '../stack/service-containers.ts';
import { withServer } from './connect.ts';
import { locateInContainers } from './locate.ts';
import {
  type SelectedMount,
  type SelectedServer,
  selectMounts,
  type SelectOptions,
  selectServers,
} from './select-data.ts';

export interface DataSet {
  readonly mounts: readonly Mount[];
  readonly servers: readonly Server[];
}

export interface Mount extends SelectedMount {
  /** The nodes on which the application has a copy. */
  readonly nodes: readonly string[];
}

export interface Server extends Omit<SelectedServer, 'targets'> {
  /** A server without SQL has one, with an empty name. */
  readonly databases: readonly { readonly name: string; readonly hasTarget: boolean }[];
}

export async function findDataSet(session: Session, options: SelectOptions): Promise<DataSet> {
  const [containers, servers] = await Promise.all([
    inspectContainers(session),
    Promise.all(selectServers(session, options.targets).map((server) => withDatabases(session, server))),
  ]);
  const volumePaths = ({ fullName }: ServiceFacts): string[] =>
    containers
      .filter((one) => one.service.fullName === fullName && isRunning(one))
      .flatMap(({ inspection }) => inspection.Mounts.filter(({ Name, RW }) => Name !== undefined && RW))
      .map(({ Destination }) => Destination);
  const mounts = selectMounts(session, options, volumePaths);
  return {
    mounts: mounts.map((mount) => ({ ...mount, nodes: nodesOf(session, mount, containers) })),
    servers,
  };
}

function nodesOf(session: Session, mount: SelectedMount, containers: readonly StackContainer[]): string[] {
  const home = homeOf(session, [mount.service]).name;
  const using = (some: readonly StackContainer[]): string[] =>
    session.swarm.nodes.filter((node) => locateInContainers(node, mount, some)).map(({ name }) => name);
  const nodes = [using(containers.filter(isRunning)), using(containers)].find((all) => all.length > 0) ?? [
    home,
  ];
  if (!isNetworkVolume(session, mount)) return nodes;
  return nodes.includes(home) ? [home] : nodes.slice(0, 1);
}

/** Production has one copy of such a volume. Only the lab has one on each node. */
const isNetworkVolume = ({ stacks }: Session, { source }: SelectedMount): boolean =>
  stacks
    .flatMap(({ volumes }) => volumes.filter(({ fullName }) => fullName === source))
    .some(
      ({ driver = 'local', driverOptions }) =>
        driver !== 'local' || /:|^\/\//.test(driverOptions['device'] ?? ''),
    );

async function withDatabases({ swarm }: Session, { targets, ...server }: SelectedServer): Promise<Server> {
  const { service, excluded } = server;
  if (!runsSql(service)) return { ...server, databases: [{ name: '', hasTarget: targets.length > 0 }] };
  const databases = await withServer(swarm, service, 'list the databases', async (source) => {
    const loaded = targets.flatMap((one) =>
      one.kind === 'dump' ? [one.databaseName ?? source.defaultDatabase] : [],
    );
    const names = (await source.listDatabases()).filter((name) => !excluded.includes(name));
    const isWhole = targets.length > loaded.length;
    return names.map((name) => ({
      name,
      hasTarget: loaded.includes(name) || (isWhole && names.length === 1),
    }));
  });
  return { ...server, databases };
}
