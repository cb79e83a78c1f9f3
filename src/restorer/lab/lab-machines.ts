// The nodes of a lab as the machines of a restore.
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { nodeOfProjects } from '../../pipeline/deploy/project/run-compose.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { ToolImages } from '../machine/helper-images.ts';
import { type Machine, subjectOf, withLabel } from '../machine/machine.ts';

/** Returns those that run, a manager first. @throws DrillError `no-manager` */
export async function openLabMachines(session: Session): Promise<[Machine, ...Machine[]]> {
  const { swarm } = session;
  const first = orchestratorOf(session).hasNodes ? await swarm.manager() : nodeOfProjects(swarm);
  const others = swarm.nodes
    .filter((node) => node !== first)
    .map(async (node) => ((await node.containerState()) === 'running' ? machineOf(session, node) : []));
  const [machine, ...rest] = await Promise.all([machineOf(session, first), ...others]);
  return [machine, ...rest.flat()];
}

async function machineOf(session: Session, node: Node): Promise<Machine> {
  const subject = subjectOf(session);
  return {
    name: node.name,
    address: 'the lab',
    host: '',
    // Advice with a command for this node must not reach the engine of whoever copies it.
    selector: `DOCKER_HOST=ssh://${node.name}.invalid `,
    engine: withLabel(node.engine, subject),
    info: await node.engine.info(),
    subject,
    images: imagesOfLab(session.swarm),
    hasOwnCli: true,
    directoryOf: async (source) => directoryInLab(session.swarm, node, source),
    [Symbol.asyncDispose]: async () => {},
  };
}

/** In production, the command runs on the first node, and reaches the others over ssh. So only there does a backup tool write by itself. */
export const directoryInLab = (swarm: Swarm, node: Node, source: string): string | undefined =>
  node.name === swarm.nodes[0]?.name ? swarm.localDirectory(node, source) : undefined;

/** Each node starts with them. */
const imagesOfLab = (swarm: Swarm): ToolImages => ({
  areNeeded: false,
  shell: async () => swarm.imageOf('tools'),
  provide: async () => swarm.lab.images,
  copyFrom: async () => {},
  leave: async () => {},
  remove: async () => {},
});
