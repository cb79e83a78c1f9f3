// Fills a disk of limited size, never that of the machine.
import type { Reversible } from '../../model/disaster.ts';
import { DrillError, usage } from '../../support/errors.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { causeFailure } from './cause.ts';
import { findTargets, namesOf, type Targets } from './targets.ts';

const PLACES = { swarm: '/var/lib/docker/swarm', all: '/var/lib/docker' } as const;

/** Options of `fillDisk`. */
export interface FillOptions {
  /** The part that the topology limits. Default `swarm`. */
  readonly part?: keyof typeof PLACES;
  /** Bytes that stay free. Default 0. */
  readonly leave?: number;
}

/** A disk counts as full if this can't be written. */
const TRIED_BYTES = 65_536;

/** Refuses a directory that is not the root of a file system on a loop device: it would be the machine's own disk. */
const IN_LIMITED = `set -eu
case $(findmnt -N 1 -nro SOURCE -M "$1" | tail -n 1) in /dev/loop*) ;; *) echo NOT-LIMITED >&2; exit 1 ;; esac
cd "/proc/1/root$1"
free() { stat -f -c '%a * %S' .; }`;
const LOOK = `echo $(($(free)))
head -c ${TRIED_BYTES} /dev/urandom >drill-attempt && sync drill-attempt && echo writable
rm -f drill-attempt`;
/** Reserves all free blocks but `$2` bytes, in smaller and smaller pieces. */
const FILL = `: >>drill-filler
for piece in 16777216 1048576 65536 4096; do
  while [ $(($(free) - piece)) -ge "$2" ] && fallocate -o "$(stat -c %s drill-filler)" -l $piece drill-filler; do :; done
done
sync drill-filler`;

/** Fills the disk of nodes with one file, which `undo` removes. @throws DrillError `usage` unless the topology limits that part (`limitedDisks`) */
export async function fillDisk(
  swarm: Swarm,
  targets: Targets,
  { part = 'swarm', leave = 0 }: FillOptions = {},
): Promise<Reversible<Swarm>> {
  const nodes = findTargets(swarm, targets, 'fillDisk');
  if (leave >= TRIED_BYTES)
    throw usage(
      `fillDisk: \`leave\` (the number of bytes that stay free) must be less than ${TRIED_BYTES}, got ${leave}`,
      "A disk with that much free space is not full. In the drill's code, pass a smaller `leave` to fillDisk, or omit `leave`.",
    );
  return causeFailure({
    name: `fill ${PLACES[part]} of ${namesOf(nodes)}`,
    survivors: swarm,
    witnesses: nodes.map((node) => ({
      what: `${PLACES[part]} of ${node.name}`,
      id: node.volume,
      async look() {
        const [free, writable] = (await run(node, part, LOOK)).split('\n');
        return { state: writable ? 'has room' : 'no space left on device', detail: `${free} bytes free` };
      },
    })),
    cause: () => Promise.all(nodes.map((node) => run(node, part, FILL, leave))),
    reverse: () => Promise.all(nodes.map((node) => run(node, part, 'rm -f drill-filler'))),
  });
}

/** Runs a script in the node's file system. @throws DrillError `usage` if the size of the part is not limited */
function run(node: Node, part: keyof typeof PLACES, script: string, bytes = 0): Promise<string> {
  const argv = ['sh', '-c', `${IN_LIMITED}\n${script}`, 'sh', PLACES[part], String(bytes)];
  return node.execInHelper({ argv, shares: 'processes' }).catch((cause: unknown) => {
    if (!(cause instanceof DrillError && cause.output?.includes('NOT-LIMITED'))) throw cause;
    throw usage(
      `fillDisk: the directory ${PLACES[part]} of ${node.name} is not on a disk of limited size, so filling it would fill the disk of your machine`,
      `To give this directory a 200 MB disk of its own, add this option to the drill's \`topology\` (in \`backupDrill\`, to \`nodes\`): \`limitedDisks: { '${node.name}': { part: '${part}', bytes: 200e6 } }\``,
    );
  });
}
