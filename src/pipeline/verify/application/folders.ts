// Which volumes and folders have restored files of the application.
import { posix } from 'node:path';
import { asWritten } from '../../../project/compose/names.ts';
import { databaseOf, embeddedDatabaseAt, isDataDirectory } from '../../../databases/recognise.ts';
import { readLives } from '../../deploy/lives.ts';
import { homeOf, servicesOf, type Session } from '../../deploy/session.ts';
import { nameInDrill } from '../../locate/origins/missing-entries.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Folder, SkippedFolder } from './application.ts';

/** A volume or a path of a node, in the container of a service. */
interface Mount {
  readonly service: ServiceFacts;
  readonly node: Node;
  /** Full name of the volume, or the path on the node. */
  readonly source: string;
  readonly target: string;
}

export interface FoundFolders {
  readonly folders: readonly Folder[];
  /** Restored too, but left to the checks of a database. */
  readonly skipped: readonly SkippedFolder[];
}

/** Returns those that entries of `restore` have filled. */
export async function findRestoredFolders(
  session: Session,
  stored: readonly StoredTarget[],
): Promise<FoundFolders> {
  const { swarm, stacks } = session;
  const [stack] = stacks;
  const folders = stored.flatMap(({ target, item, part, mounted }) => {
    if (target.kind !== 'files' || (mounted && !isDatabaseAlone(target.source))) return [];
    const { name, services } = target;
    // The folder of a file that is mounted alone has nothing on the node but what is mounted.
    const source = mounted ? posix.dirname(target.source) : target.source;
    return {
      name: stack && name.startsWith('/') ? nameInDrill({ name, isOfProject: false, stack }, stacks) : name,
      entry: name,
      volume: { swarm, node: homeOf(session, services), name: source },
      copiedAt: item.changedAt,
      listed: part?.lacksFiles ? item.inParts?.files : undefined,
    };
  });
  return withoutServers(folders, await listMounts(session));
}

const isDatabaseAlone = (path: string): boolean =>
  embeddedDatabaseAt(path) !== undefined && posix.dirname(path).split('/').length > 2;

/** Returns those that the services mount: nobody knows which of them a runbook has filled. */
export async function findMountedFolders(session: Session, copiedAt: Date): Promise<FoundFolders> {
  const mounts = await listMounts(session);
  const folders = [...Map.groupBy(mounts, ({ source }) => source)].map(async ([source, users]) => {
    const [{ node, service, target }] = users as [Mount];
    if (source.startsWith('/') && (isOfHost(source) || !(await isDirectory(node, source)))) return [];
    const isAnonymous = /^[\da-f]{64}$/.test(source);
    return {
      name: isAnonymous ? `${service.name}:${target}` : asWritten(source, session.stacks),
      entry: undefined,
      volume: { swarm: session.swarm, node, name: source },
      copiedAt,
    };
  });
  return withoutServers((await Promise.all(folders)).flat(), mounts);
}

const isDirectory = async (node: Node, path: string): Promise<boolean> =>
  (await node.exec(['sh', '-c', 'test -d "$0" && echo yes; true', path])).trim() === 'yes';

export async function listMounts(session: Session): Promise<Mount[]> {
  const ofServices = servicesOf(session).map(async (service) => {
    const { running, lastEnded } = await readLives(session.swarm, service.fullName);
    const container = running ?? lastEnded;
    return (container?.inspection.Mounts ?? [])
      .filter(({ Type }) => Type === 'volume' || Type === 'bind')
      .map(({ Name, Source, Destination }) => ({
        service,
        node: container?.node as Node,
        source: Name || Source,
        target: Destination,
      }));
  });
  return (await Promise.all(ofServices)).flat();
}

/** A server fills its files with zeros before it needs them, and says itself whether it can use them. */
function withoutServers(folders: readonly Omit<Folder, 'except'>[], mounts: readonly Mount[]): FoundFolders {
  const ofServers = [...Map.groupBy(mounts, ({ source }) => source)]
    .filter(
      ([, users]) =>
        users.some(({ service, target }) => isDataDirectory(service, target)) ||
        users.every(({ service }) => databaseOf(service) !== undefined),
    )
    .map(([source]) => source);
  const own = folders.filter(
    ({ volume }, index) =>
      !ofServers.includes(volume.name) &&
      folders.findIndex((one) => one.volume.name === volume.name) === index,
  );
  const others = [...ofServers, ...own.map(({ volume }) => volume.name)];
  const skipped = folders.flatMap(({ name, volume }) => {
    const users = mounts.filter(({ source }) => source === volume.name && ofServers.includes(source));
    const user = users.find(({ service }) => databaseOf(service) !== undefined) ?? users[0];
    return user ? { name, service: user.service.name } : [];
  });
  const withExceptions = own.map((folder) => {
    const { name: source } = folder.volume;
    const inner = others.filter((other) => other !== source && isWithin(other, source));
    const except = [...inner.map((other) => posix.relative(source, other)), ...mountedOver(source, mounts)];
    return { ...folder, except };
  });
  return { folders: withExceptions, skipped };
}

/** Returns the paths in a volume where a service mounts something else: the engine makes an empty folder there. */
const mountedOver = (source: string, mounts: readonly Mount[]): string[] =>
  mounts
    .filter((outer) => outer.source === source)
    .flatMap((outer) =>
      mounts
        .filter(
          (inner) =>
            inner.service === outer.service &&
            inner.target !== outer.target &&
            isWithin(inner.target, outer.target),
        )
        .map((inner) => posix.relative(outer.target, inner.target)),
    );
