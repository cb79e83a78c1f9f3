// Copies what the fixtures have changed in a container itself: in its writable layer, its anonymous volumes and its tmpfs mounts.
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { isDataDirectory } from '../../../databases/recognise.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import {
  inspectContainers,
  isRunning,
  type StackContainer,
} from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { isAnonymous } from './mounts.ts';
import { type FileSystem, fromRoot, pack, unpack } from './node-files.ts';

export interface CopiedContainer {
  /** Its key in `listRunning`. */
  readonly key: string;
  /** The files of its image that it has deleted. */
  readonly deleted: readonly string[];
}

/** The `Kind` of a change that has deleted a path. */
const DELETED = 2;

/** Returns the running containers, by a key that is the same in every drill: `shop_web.1`. */
export async function listRunning(session: Session): Promise<Map<string, StackContainer>> {
  const running = (await inspectContainers(session)).filter(isRunning);
  // The name has the number of a replica, but the random ID of a global service's node.
  const placeOf = ({ service, node, inspection }: StackContainer): string =>
    service.mode === 'global' ? node.name : inspection.Name;
  const sorted = running.toSorted((a, b) => placeOf(a).localeCompare(placeOf(b)));
  return new Map(
    Map.groupBy(sorted, ({ service }) => service.fullName)
      .entries()
      .flatMap(([name, all]) => all.map((one, index) => [`${name}.${index + 1}`, one] as const)),
  );
}

const filesOf = ({ node, inspection }: StackContainer): FileSystem => ({ node, pid: inspection.State.Pid });

/** Omits the files of a database server, which can't be replaced while it runs. */
function listChanged({ service, inspection: { Mounts, HostConfig } }: StackContainer, since: string): string {
  const tmpfs = Object.keys(HostConfig.Tmpfs ?? {});
  const own = Mounts.flatMap(({ Type, Name = '', Destination }) =>
    Type === 'tmpfs' || isAnonymous(Name) ? Destination : [],
  );
  const mounted = ['/proc', '/sys', '/dev', ...tmpfs, ...Mounts.map(({ Destination }) => Destination)];
  const find = (root: string): string => {
    const others = mounted.filter((path) => path !== root);
    const pruned = others.flatMap((path) => ['-path', fromRoot(path), '-prune', '-o']);
    return commandLine(['find', fromRoot(root), '-xdev', ...pruned, '-newerct', since, '-print0']);
  };
  const roots = new Set([...own, ...tmpfs].filter((path) => !isDataDirectory(service, path)));
  return ['/', ...roots].map(find).join('\n');
}

/** Returns nothing for a container without changes. @param since when the fixtures began, on the nodes' clock */
export async function saveContainer(
  [key, container]: readonly [string, StackContainer],
  { directory, since }: { readonly directory: string; readonly since: string },
): Promise<CopiedContainer[]> {
  const { node, inspection } = container;
  const tar = join(directory, `${key}.tar`);
  const [changes] = await Promise.all([
    node.engine.containers.changes(inspection.Id),
    pack(filesOf(container), listChanged(container, since), tar),
  ]);
  // A deletion changes the directory, so the tar is not empty then.
  const [firstByte] = await buffer(createReadStream(tar, { end: 0 }));
  const deleted = changes.flatMap(({ Kind, Path }) => (Kind === DELETED ? Path : []));
  return firstByte === 0 ? [] : [{ key, deleted }];
}

export const restoreContainer = (
  container: StackContainer,
  { key, deleted }: CopiedContainer,
  directory: string,
): Promise<void> =>
  unpack(
    filesOf(container),
    commandLine(['rm', '-rf', ...deleted.map(fromRoot)]),
    join(directory, `${key}.tar`),
  );
