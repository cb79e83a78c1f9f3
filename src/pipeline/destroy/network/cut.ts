// Cuts the network between nodes. They keep running, and their consoles stay reachable.
import type { Reversible } from '../../../model/disaster.ts';
import { usage } from '../../../support/errors.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure } from '../cause.ts';
import { findTargets, namesOf, splitTargets, type Targets } from '../targets.ts';
import { type Pair, witnessPairs } from './probe.ts';
import { addRules, newChain, removeRules } from './rules.ts';

/** Options of `cutNetwork`. */
export interface CutOptions {
  /** The other side. Default: all other nodes. */
  readonly from?: Targets;
  /** `outgoing` drops what they send to the other side, `incoming` what they would receive from it. Default `both`. */
  readonly direction?: 'both' | 'outgoing' | 'incoming';
}

/**
 * Drops all packets between two groups of nodes, even on open connections. `undo` lets them pass again.
 * @throws DrillError `usage` unless both sides have nodes, and share none
 */
export async function cutNetwork(
  swarm: Swarm,
  targets: Targets,
  { from, direction = 'both' }: CutOptions = {},
): Promise<Reversible<Swarm>> {
  const { nodes: these, others } = splitTargets(swarm, targets, 'cutNetwork');
  const those = from === undefined ? others.nodes : findTargets(swarm, from, 'cutNetwork');
  if (those.length === 0)
    throw usage(
      `cutNetwork: you passed every node of the swarm (${namesOf(these)}), so no node is left on the other side of the cut`,
      'Leave at least one node out of the nodes that you cut off.',
    );
  const shared = these.filter((node) => those.includes(node));
  if (shared.length > 0)
    throw usage(
      `cutNetwork: ${namesOf(shared)} cannot be on both sides of the cut`,
      `The option \`from\` of cutNetwork lists the nodes on the other side of the cut. In the drill's code, remove ${namesOf(shared)} from that option.`,
    );
  const chain = newChain();
  const rules = those.flatMap(({ address }) => [
    ...(direction === 'incoming' ? [] : [`-d ${address} -j DROP`]),
    ...(direction === 'outgoing' ? [] : [`-s ${address} -j DROP`]),
  ]);
  const pairs = these.flatMap((here) =>
    those.flatMap((there): Pair[] => [
      ...(direction === 'incoming' ? [] : [[here, there] as const]),
      ...(direction === 'outgoing' ? [] : [[there, here] as const]),
    ]),
  );
  return causeFailure({
    name: `cut ${namesOf(these)} off from ${namesOf(those)}${direction === 'both' ? '' : `, ${direction} only`}`,
    survivors: swarm,
    witnesses: witnessPairs('network', pairs, ({ arrived }) => ({
      state: arrived > 0 ? 'datagrams arrive' : 'no datagram arrives',
    })),
    cause: () => Promise.all(these.map((node) => addRules(node, chain, rules))),
    reverse: () => Promise.all(these.map((node) => removeRules(node, chain))),
  });
}
