// Stops nodes, or makes them stop answering. Their disks stay.
import type { Reversible } from '../../../model/disaster.ts';
import { seconds, type Seconds } from '../../../support/clock.ts';
import type { Node, StoppedNode } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure, type Witness } from '../cause.ts';
import { namesOf, splitTargets, type Targets } from '../targets.ts';

/** Options of `stopNodes`. */
export interface StopOptions {
  /** Time for the containers of a node to end before they are killed. Default 20 s. */
  readonly grace?: Seconds;
}

/** Shuts nodes down cleanly. `undo` starts them again. */
export const stopNodes = (
  swarm: Swarm,
  targets: Targets,
  { grace = seconds(20) }: StopOptions = {},
): Promise<Reversible<Swarm>> => switchOff(swarm, targets, 'stop', (node) => node.stop(grace));

/** Kills every process of nodes. Unlike after `cutPower`, their unsynced writes survive. `undo` starts them again. */
export const killNodes = (swarm: Swarm, targets: Targets): Promise<Reversible<Swarm>> =>
  switchOff(swarm, targets, 'kill', (node) => node.kill());

async function switchOff(
  swarm: Swarm,
  targets: Targets,
  verb: 'stop' | 'kill',
  end: (node: Node) => Promise<StoppedNode>,
): Promise<Reversible<Swarm>> {
  const { nodes, others } = splitTargets(swarm, targets, `${verb}Nodes`);
  const stopped = new Map<string, StoppedNode>();
  return causeFailure({
    name: `${verb} ${namesOf(nodes)}`,
    survivors: others,
    witnesses: nodes.map(witnessContainer),
    cause: () => Promise.all(nodes.map(async (node) => stopped.set(node.name, await end(node)))),
    reverse: () =>
      Promise.all(
        [...stopped.values()].map(async (node) => {
          const started = await node.start();
          swarm.replace(started);
          others.replace(started);
        }),
      ),
  });
}

/** Freezes nodes like a hypervisor: no process runs, including tasks, and connections stay open. `undo` lets them continue. */
export async function freezeNodes(swarm: Swarm, targets: Targets): Promise<Reversible<Swarm>> {
  const { nodes, others } = splitTargets(swarm, targets, 'freezeNodes');
  return causeFailure({
    name: `freeze ${namesOf(nodes)}`,
    survivors: others,
    witnesses: nodes.map((node) => ({
      what: `processes of ${node.name}`,
      id: node.id,
      async look() {
        const { running, all } = await countRunning(node);
        return running > 0
          ? { state: 'running', detail: `${running} of ${all} threads ran` }
          : { state: 'frozen', detail: `none of ${all} threads ran` };
      },
    })),
    cause: () => Promise.all(nodes.map((node) => node.freeze())),
    reverse: () =>
      Promise.all(
        nodes.map(async (node) => {
          if ((await node.containerState()) === 'paused') await node.thaw();
          others.replace(node);
        }),
      ),
  });
}

export const witnessContainer = (node: Node): Witness => ({
  what: `container of ${node.name}`,
  id: node.id,
  look: async () => ({ state: await node.containerState() }),
});

/** Prints how often the kernel has switched to each thread but the shell's own, and again after a second. */
const LOOK = `look() { set -- /proc/[0-9]*/task/*/status; grep -s ctxt_switches "$@" | grep -v "^/proc/$$/"; }
look; sleep 1; echo; look`;

/** Counts all threads of the node and its tasks, and those that the kernel ran within a second. */
async function countRunning(node: Node) {
  const output = await node.execInHelper({ argv: ['sh', '-c', LOOK], shares: 'processes' });
  const [before = '', after = ''] = output.split('\n\n');
  const then = new Set(before.split('\n'));
  const now = after.trim().split('\n');
  const threadsIn = (lines: readonly string[]) => new Set(lines.map((line) => line.split(':')[0])).size;
  return { running: threadsIn(now.filter((line) => !then.has(line))), all: threadsIn(now) };
}
