// Copies the named volumes and the bind mounts of a node, and puts them on a new node before any service starts there.
import { join } from 'node:path';
import {
  createDefined,
  definitionOf,
  type VolumeDefinition,
} from '../../../lab/containers/volume-definition.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { fromRoot, pack, unpack } from './node-files.ts';

export interface CopiedMounts {
  readonly node: string;
  readonly volumes: readonly { readonly name: string; readonly definition: VolumeDefinition }[];
  /** On the node: those of the volumes and of the writable bind mounts. */
  readonly paths: readonly string[];
}

export const isAnonymous = (volume: string): boolean => /^[\da-f]{64}$/.test(volume);

const tarOf = (directory: string, { name }: Node): string => join(directory, `${name}.tar`);

/** @param since when the fixtures began, on the node's clock. Of a read-only bind mount, only newer files are copied */
export async function saveMounts(
  session: Session,
  node: Node,
  { directory, since }: { readonly directory: string; readonly since: string },
): Promise<CopiedMounts> {
  // The files of a tmpfs volume would be written below its mount point, where no service sees them.
  const volumes = (await node.engine.volumes.list()).filter(
    ({ Name, Options }) => !isAnonymous(Name) && Options?.['type'] !== 'tmpfs',
  );
  const binds = servicesOf(session)
    .flatMap(({ mounts }) => mounts)
    .filter(({ kind, source }) => kind === 'bind' && !isOfHost(source));
  const sourcesOf = (isReadOnly: boolean): string[] => [
    ...new Set(binds.flatMap(({ source, readOnly }) => (readOnly === isReadOnly ? source : []))),
  ];
  const paths = [...volumes.map(({ Mountpoint }) => Mountpoint), ...sourcesOf(false)];
  const list = [
    findIn(paths, '-print0'),
    findIn(sourcesOf(true), `${commandLine(['-newerct', since])} -print0`),
  ];
  // A bind mount may be inside another one.
  await pack({ node, pid: 1 }, `{ ${list.join('; ')}; } | LC_ALL=C sort -zu`, tarOf(directory, node));
  return {
    node: node.name,
    volumes: volumes.map((volume) => ({ name: volume.Name, definition: definitionOf(volume) })),
    paths,
  };
}

/** Replaces what the deployment has put there, such as the project's files and an empty backup repository. */
export async function restoreMounts(
  { swarm }: Session,
  copied: CopiedMounts,
  directory: string,
): Promise<void> {
  const node = swarm.node(copied.node);
  for (const { name, definition } of copied.volumes) await createDefined({ node, name }, definition);
  const empty = findIn(copied.paths, '-mindepth 1 ! -type d -delete');
  await unpack({ node, pid: 1 }, empty, tarOf(directory, node));
}

const findIn = (paths: readonly string[], expression: string): string =>
  `for path in ${commandLine(paths.map(fromRoot))}; do [ ! -e "$path" ] || find "$path" ${expression}; done`;
