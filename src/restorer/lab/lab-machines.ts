// The nodes of a lab as the machines of a restore.
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { findFolderOnDisk } from '../../pipeline/deploy/folders-on-disk.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { nodeOfProjects } from '../../pipeline/deploy/project/run-compose.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { ToolImages } from '../machine/helper-images.ts';
import { findDirectory, type Machine, subjectOf, withLabel } from '../machine/machine.ts';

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
  const { swarm } = session;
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
    images: imagesOfLab(swarm),
    hasOwnCli: true,
    directoryOf: async (source) =>
      isFirst(swarm, node)
        ? (swarm.localDirectory(node, source) ?? findFolderOnDisk(swarm, node, source))
        : undefined,
    async accessFromHere(source) {
      // The embedded engine has its own root directory.
      if (!isFirst(swarm, node) || !swarm.lab.address?.startsWith('unix://')) return undefined;
      const directory = await findDirectory(node.engine, source);
      return directory === undefined ? undefined : node.accessBeside(directory);
    },
    [Symbol.asyncDispose]: async () => {},
  };
}

/** In production, the command runs on the first node, and reaches the others over ssh. So only there does a backup tool write by itself. */
const isFirst = (swarm: Swarm, node: Node): boolean => node.name === swarm.nodes[0]?.name;

/** Whether a backup tool is sure to write into it by itself, after any failure. */
export const isWrittenDirectly = (swarm: Swarm, node: Node, source: string): boolean =>
  isFirst(swarm, node) && swarm.localDirectory(node, source) !== undefined;

/** Each node starts with them. */
const imagesOfLab = (swarm: Swarm): ToolImages => ({
  areNeeded: false,
  shell: async () => swarm.imageOf('tools'),
  provide: async () => swarm.lab.images,
  copyFrom: async () => {},
  leave: async () => {},
  remove: async () => {},
});
