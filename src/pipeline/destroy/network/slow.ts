// Makes a network bad: packets are late, lost or throttled.
import type { Reversible } from '../../../model/disaster.ts';
import type { Seconds } from '../../../support/clock.ts';
import { DrillError, labFailure, usage } from '../../../support/errors.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure, type Witness } from '../cause.ts';
import { findTargets, namesOf, type Targets } from '../targets.ts';
import { type Pair, witnessPairs } from './probe.ts';
import { addRules, newChain, removeRules } from './rules.ts';

/** Options of `slowNetwork`. */
export interface SlowOptions {
  /** Delay of every packet that the nodes send. Needs netem in the kernel. */
  readonly delay?: Seconds;
  /** Share of packets lost at random in each direction, above 0 and below 1. */
  readonly loss?: number;
  /** Most bytes per second that each node may send. */
  readonly rate?: number;
}

/**
 * Makes the network between these and all other nodes bad. `delay` and `rate` apply to everything that they send. `undo` restores it.
 * @throws DrillError `no-netem`, blaming the lab, if the kernel can't delay packets; `usage` for an option out of range
 */
export async function slowNetwork(
  swarm: Swarm,
  targets: Targets,
  options: SlowOptions,
): Promise<Reversible<Swarm>> {
  const nodes = findTargets(swarm, targets, 'slowNetwork');
  const others = swarm.nodes.filter((node) => !nodes.includes(node));
  requireValid(options, others.length);
  const { delay, loss, rate } = options;
  const chain = newChain();
  const lossRules = others.flatMap(({ address }) =>
    [`-d ${address}`, `-s ${address}`].map(
      (packets) => `${packets} -m statistic --mode random --probability ${loss} -j DROP`,
    ),
  );
  const queue = queueFor(delay, rate);
  const effects: [title: string, look: (node: Node) => Witness[]][] = [];
  if (delay !== undefined)
    effects.push([`${delay * 1000} ms late`, (node) => witnessDelay(node, others, delay)]);
  if (loss !== undefined) effects.push([`${loss * 100} % lost`, (node) => witnessLoss(node, others, loss)]);
  if (rate !== undefined) effects.push([`${rate} bytes/s`, (node) => witnessRate(node, others, rate)]);
  const onEach = (act: (node: Node) => Promise<void>) => () => Promise.all(nodes.map(act));
  return causeFailure({
    name: `slow the network of ${namesOf(nodes)}: ${effects.map(([title]) => title).join(', ')}`,
    survivors: swarm,
    witnesses: effects.flatMap(([, look]) => nodes.flatMap(look)),
    cause: onEach(async (node) => {
      if (queue !== undefined) await addQueue(node, queue);
      if (loss !== undefined) await addRules(node, chain, lossRules);
    }),
    reverse: onEach(async (node) => {
      if (queue !== undefined) await removeQueue(node);
      if (loss !== undefined) await removeRules(node, chain);
    }),
  });
}

function requireValid({ delay, loss, rate }: SlowOptions, others: number): void {
  const hint =
    "In the drill's code, call slowNetwork with a valid `delay` (in seconds), `loss` (a fraction of the packets) or `rate` (in bytes per second).";
  if (delay === undefined && loss === undefined && rate === undefined)
    throw usage('slowNetwork: none of the options `delay`, `loss` and `rate` is set', hint);
  if (delay !== undefined && delay < LEAST_DELAY)
    throw usage(`slowNetwork: expected a delay of at least ${LEAST_DELAY} s, got ${delay}`, hint);
  if (loss !== undefined && !(loss >= LEAST_LOSS && loss < 1))
    throw usage(
      `slowNetwork: expected a \`loss\` of at least ${LEAST_LOSS} and less than 1 (0.2 means 20% of the packets), got ${loss}`,
      hint,
    );
  if (rate !== undefined && !(rate >= LEAST_RATE && rate <= MOST_RATE))
    throw usage(`slowNetwork: expected ${LEAST_RATE} to ${MOST_RATE} bytes a second, got ${rate}`, hint);
  if (others === 0)
    throw usage(
      'slowNetwork: every node would be slowed down, so no unaffected node is left to measure the effect from',
      'Leave at least one node out of the nodes that you slow down.',
    );
}

/** Limits of what can be told apart from a busy machine, and sent within a second. */
const LEAST_DELAY = 0.02;
const LEAST_LOSS = 0.05;
const LEAST_RATE = 10_000;
const MOST_RATE = 2_000_000;

/** Holds the packets of one answer; a larger queue would delay them instead. */
const BURST = 16_384;

/** Arguments for `tc qdisc`; undefined if no queue is needed. */
function queueFor(delay: Seconds | undefined, rate: number | undefined): string | undefined {
  if (delay !== undefined)
    return `netem delay ${Math.round(delay * 1000)}ms limit 10000${rate === undefined ? '' : ` rate ${rate * 8}bit`}`;
  return rate === undefined ? undefined : `tbf rate ${rate * 8}bit burst ${BURST} latency 300ms`;
}

/** Changes the queue of the device with the address `$1`. */
const TC = `set -eu
device=$(ip -oneline -family inet address show to "$1" | sed 's/^[0-9]*: *\\([^ ]*\\).*/\\1/')
shift
exec tc qdisc "$1" dev "$device" root $2`;

const tc = (node: Node, verb: 'replace' | 'delete', queue = ''): Promise<string> =>
  node.execInHelper({ argv: ['sh', '-c', TC, 'tc', node.address, verb, queue], shares: 'network' });

async function addQueue(node: Node, queue: string): Promise<void> {
  try {
    await tc(node, 'replace', queue);
  } catch (cause) {
    if (!(cause instanceof DrillError && /qdisc kind is unknown/.test(cause.output ?? ''))) throw cause;
    const kind = queue.split(' ')[0] ?? '';
    throw labFailure(
      `${node.name} cannot delay or throttle packets: the kernel of its host lacks the module sch_${kind}`,
      {
        code: `no-${kind}`,
        node: node.name,
        cause,
        hint: `On the machine with the Docker engine, install the kernel module sch_${kind} (on Ubuntu, the package \`linux-modules-extra-$(uname -r)\`). Then run \`modprobe sch_${kind}\`. The \`loss\` option of slowNetwork works without this module.`,
      },
    );
  }
}

/** A node that does not run, or was started again, has no queue. */
async function removeQueue(node: Node): Promise<void> {
  if (['gone', 'exited'].includes(await node.containerState())) return;
  await tc(node, 'delete').catch((error: unknown) => {
    if (!(error instanceof DrillError && /handle of zero|No such file/.test(error.output ?? ''))) throw error;
  });
}

function witnessDelay(node: Node, others: readonly Node[], delay: Seconds): Witness[] {
  // A busy machine adds far less.
  const threshold = (delay * 1000) / 2;
  return witnessPairs(
    'round trip',
    others.map((other) => [node, other]),
    ({ roundTrip }) => ({
      state: `${roundTrip === null || roundTrip > threshold ? 'over' : 'under'} ${threshold} ms`,
      detail: roundTrip === null ? 'no answer' : `${roundTrip.toFixed(1)} ms`,
    }),
    { duration: 1 + 3 * delay },
  );
}

/** Enough packets are sent to lose this many. */
const EXPECTED_LOSSES = 40;

function witnessLoss(node: Node, others: readonly Node[], loss: number): Witness[] {
  const count = Math.ceil(EXPECTED_LOSSES / loss);
  return witnessPairs(
    'packets',
    others.flatMap((other): Pair[] => [
      [node, other],
      [other, node],
    ]),
    ({ arrived }) => ({
      // Chance gets below half of the expected losses once in 10,000 measurements.
      state: count - arrived > (count * loss) / 2 ? 'packets are lost' : 'packets arrive',
      detail: `${arrived} of ${count}`,
    }),
    { count, duration: 2 },
  );
}

/** Largest datagram in bytes that is not fragmented. */
const DATAGRAM = 1400;
/** Seconds. In the first half of them, so many times the rate is sent: a throttled node gets little more than half of that through. */
const RATE_DURATION = 2;
const EXCESS = 4;

function witnessRate(node: Node, others: readonly Node[], rate: number): Witness[] {
  const count = Math.max(60, Math.ceil((EXCESS * rate * (RATE_DURATION / 2)) / DATAGRAM));
  return witnessPairs(
    'rate',
    others.slice(0, 1).map((other) => [node, other]),
    ({ arrived }) => ({
      state: arrived < count * 0.75 ? 'throttled' : 'not throttled',
      detail: `${arrived} of ${count} datagrams`,
    }),
    { count, size: DATAGRAM, duration: RATE_DURATION },
  );
}
