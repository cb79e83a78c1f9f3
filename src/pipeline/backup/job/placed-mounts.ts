// A script may know its project by production's path, which `place` gives it. The services' bind mounts have to be there too, with their data.
import { posix } from 'node:path';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { isWithin } from '../../../project/mounts/project.ts';

export interface PlacedMount {
  /** As the services mount it. */
  readonly source: string;
  /** As the script knows it. */
  readonly target: string;
}

export const listBindSources = (services: readonly ServiceFacts[]): string[] =>
  services
    .flatMap(({ mounts }) => mounts)
    .flatMap(({ kind, source }) => (kind === 'bind' && !isOfHost(source) ? source : []));

/** @param placed directories of this machine, by their path on the manager */
export function findPlacedMounts(
  placed: Readonly<Record<string, string>>,
  services: readonly ServiceFacts[],
): PlacedMount[] {
  const all = [...new Set(listBindSources(services))];
  return Object.entries(placed).flatMap(([path, from]) => {
    const inside = all.filter((source) => path !== from && isWithin(source, from));
    return inside
      .filter((source) => !inside.some((other) => other !== source && isWithin(source, other)))
      .map((source) => ({ source, target: posix.join(path, posix.relative(from, source)) }));
  });
}

/** On the node, and not in the script's container, so that `docker run -v` finds them as well. */
const MOUNT = `while [ $# -gt 0 ]; do
  if [ -e "$1" ] && [ ! "$1" -ef "$2" ]; then
    if [ -d "$1" ]; then mkdir -p "$2"; else mkdir -p "$(dirname "$2")" && touch "$2"; fi
    mount --bind "$1" "$2"
  fi
  shift 2
done`;

export async function mountPlaced(node: Node, mounts: readonly PlacedMount[]): Promise<void> {
  if (mounts.length > 0)
    await node.exec(['sh', '-ec', MOUNT, 'sh', ...mounts.flatMap(({ source, target }) => [source, target])]);
}
