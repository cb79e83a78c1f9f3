// Measures what arrives between nodes, in each direction, with programs in their networks. The nodes themselves need not answer.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Sighting, Witness } from '../cause.ts';

const SCRIPT = readFileSync(join(import.meta.dirname, 'probe.py'), 'utf8');

interface Arrival {
  /** How many datagrams. */
  readonly arrived: number;
  /** Median in ms; null if no answer came. */
  readonly roundTrip: number | null;
}

interface ProbeOptions {
  /** Datagrams from each node to each other. Default 20. */
  readonly count?: number;
  /** Bytes of each. Default 64. */
  readonly size?: number;
  /** Seconds, half of them for sending. Default 1. */
  readonly duration?: number;
}

/** From one node to another. */
export type Pair = readonly [from: Node, to: Node];

/** Returns a witness for what arrives between each pair of nodes. They share their measurements. @param what e.g. `packets` */
export function witnessPairs(
  what: string,
  pairs: readonly Pair[],
  judge: (arrival: Arrival) => Sighting,
  options: ProbeOptions = {},
): Witness[] {
  const nodes = [...new Set(pairs.flat())];
  let current: ReturnType<typeof measure> | undefined;
  const share = () => (current ??= measureInTurn(nodes, options).finally(() => (current = undefined)));
  return pairs.map(([from, to]) => ({
    what: `${what} from ${from.name} to ${to.name}`,
    id: `${from.address} to ${to.address}`,
    look: async () => judge((await share())(from, to)),
  }));
}

let last: Promise<unknown> = Promise.resolve();

/** One at a time, since all use the same port. */
function measureInTurn(nodes: readonly Node[], options: ProbeOptions): ReturnType<typeof measure> {
  const measured = last.then(() => measure(nodes, options));
  last = measured.catch(() => undefined);
  return measured;
}

/** @returns what arrived at one node from another */
async function measure(nodes: readonly Node[], { count = 20, size = 64, duration = 1 }: ProbeOptions) {
  const probes = await Promise.all(
    nodes.map(async (node) => {
      const peers = nodes.filter((peer) => peer !== node).map(({ address }) => address);
      const argv = ['python3', '-c', SCRIPT, String(count), String(size), String(duration), ...peers];
      const input = new PassThrough();
      const running = await node.startHelper({ argv, shares: 'network', input });
      // It prints a line when it is ready.
      await Promise.race([once(running.io, 'readable'), running.exitCode()]);
      return { node, input, running };
    }),
  );
  for (const { input } of probes) input.end('go\n');
  const measured = new Map<Node, Readonly<Record<string, Arrival>>>();
  await Promise.all(
    probes.map(async ({ node, running }) => {
      const output = await text(running.io);
      const exitCode = await running.exitCode();
      if (exitCode !== 0)
        throw new Error(`${node.name}: the network probe exited with ${exitCode}: ${running.stderr()}`);
      measured.set(node, JSON.parse(output.slice(output.indexOf('\n'))) as Readonly<Record<string, Arrival>>);
    }),
  );
  return (from: Node, to: Node): Arrival =>
    measured.get(to)?.[from.address] ?? { arrived: 0, roundTrip: null };
}
