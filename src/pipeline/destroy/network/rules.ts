// Adds firewall rules to the network of a node, in one chain. They last until its container stops.
import { randomBytes } from 'node:crypto';
import type { Node } from '../../../lab/swarm/node/node.ts';

/**
 * Creates the chain `$1`, with a rule for each line of input. The table `mangle` sees all packets that a node sends, receives or forwards,
 * before addresses are translated. Kernels without nftables need iptables-legacy.
 */
const ADD = `set -eu
iptables=iptables
iptables -t mangle -nL >/dev/null 2>&1 || iptables=iptables-legacy
$iptables -w -t mangle -N "$1"
while read -r rule; do $iptables -w -t mangle -A "$1" $rule; done
$iptables -w -t mangle -I PREROUTING -j "$1"
$iptables -w -t mangle -I POSTROUTING -j "$1"`;

/** Succeeds if the chain does not exist. */
const REMOVE = `set -eu
for iptables in iptables iptables-legacy; do
  $iptables -w -t mangle -nL "$1" >/dev/null 2>&1 || continue
  $iptables -w -t mangle -D PREROUTING -j "$1" || true
  $iptables -w -t mangle -D POSTROUTING -j "$1" || true
  $iptables -w -t mangle -F "$1"
  $iptables -w -t mangle -X "$1"
done`;

export const newChain = (): string => `swarm-drill-${randomBytes(4).toString('hex')}`;

/** @param rules for `iptables`, e.g. `-s 10.0.0.1 -j DROP` */
export async function addRules(node: Node, chain: string, rules: readonly string[]): Promise<void> {
  const argv = ['sh', '-c', ADD, 'rules', chain];
  await node.execInHelper({ argv, shares: 'network', input: `${rules.join('\n')}\n` });
}

/** A node that does not run has no rules. */
export async function removeRules(node: Node, chain: string): Promise<void> {
  if (['gone', 'exited'].includes(await node.containerState())) return;
  await node.execInHelper({ argv: ['sh', '-c', REMOVE, 'rules', chain], shares: 'network' });
}
