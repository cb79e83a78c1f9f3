// Replaces the destroyed nodes of a swarm of which some survive.
import { initialiseSwarm } from '../../../lab/swarm/membership.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { putFoldersOnDisk } from '../../../pipeline/deploy/folders-on-disk.ts';
import { copyFiles, createBindSources } from '../../../pipeline/deploy/host-files.ts';
import type { PlannedNode } from '../../../pipeline/deploy/nodes.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { forceNewCluster } from '../../../pipeline/restore/recoveries/force-new-cluster.ts';
import { findLostMembers, removeMembers } from '../../../pipeline/restore/recoveries/replace-lost-nodes.ts';
import { sessionOn } from '../../../restorer/found-backup.ts';
import { minutes } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import { step } from '../../../support/trace.ts';
import { groupsOf, joinGroups, targetsOnDisks } from '../layout.ts';
import type { JobDrill } from '../read-job.ts';
import type { TakenBackup } from '../take-backup.ts';
import type { Commands } from './commands.ts';

/** No service starts on the new nodes yet. */
export async function replaceNodes(session: Session, drill: JobDrill, commands: Commands): Promise<void> {
  const { swarm, nodes } = session;
  const isRunning = ({ name }: PlannedNode): boolean => swarm.nodes.some((node) => node.name === name);
  const lost = nodes.nodes.filter((one) => !isRunning(one));
  if (lost.length === 0) return;
  commands.replacing(lost);
  if (swarm.managers.length === 0)
    return step(
      'start a new swarm',
      () => createSwarm(session, lost),
      commands.newSwarm(nodes.nodes.filter(isRunning)),
    );
  const hasQuorum = swarm.managers.length * 2 > nodes.topology.managers;
  if (hasQuorum)
    await step('wait for a leader', () =>
      waitUntil('a leader', async () => ({ done: await swarm.members() }), { limit: minutes(2) }),
    );
  else await step('recover from the lost quorum', () => forceNewCluster(swarm), commands.forceCluster());
  const [started] = await Promise.all([
    startNodes(session, lost),
    step(
      'remove the lost members',
      async () => removeMembers(swarm, await findLostMembers(swarm)),
      commands.removeLost(servicesWithDataOn(drill, lost), hasQuorum),
    ),
  ]);
  const join = async (): Promise<void> => {
    await swarm.joinNodes(started);
    for (const { name, labels } of lost) await swarm.label(name, labels);
  };
  await step('join the replacement nodes', join, commands.join());
}

const startNodes = ({ swarm }: Session, lost: readonly PlannedNode[]): Promise<Node[]> =>
  step('start the replacement nodes', () =>
    swarm.site.startNodes(lost.map(({ name, role }) => ({ name, role }))),
  );

/** Returns full names. A job is left out, because it runs again when it is changed. */
function servicesWithDataOn({ read, layout }: JobDrill, lost: readonly PlannedNode[]): string[] {
  const names = targetsOnDisks(
    layout,
    lost.map(({ name }) => name),
  );
  const { targets } = joinGroups(groupsOf(layout, names, 'restore'));
  const users = read.targets.flatMap(({ name, services }) => (targets.includes(name) ? services : []));
  return servicesOf(read).flatMap(({ fullName, mode }) =>
    users.includes(fullName) && !mode.endsWith('job') ? fullName : [],
  );
}

/** The swarm's state is lost with its managers. The workers keep their volumes. */
async function createSwarm(session: Session, lost: readonly PlannedNode[]): Promise<void> {
  const { swarm, nodes } = session;
  const { workers } = swarm;
  const leave = (node: Node): Promise<string> =>
    step(`${node.name} leaves the lost swarm`, () => node.exec(['docker', 'swarm', 'leave', '--force']));
  const [started] = await Promise.all([startNodes(session, lost), ...workers.map(leave)]);
  const manager = started.find(({ role }) => role === 'manager') as Node;
  await step('initialise a new swarm', () => initialiseSwarm(manager));
  swarm.replace(manager);
  await step('join the nodes', () =>
    swarm.joinNodes([...started.filter((one) => one !== manager), ...workers]),
  );
  for (const { name, labels } of nodes.nodes) await swarm.label(name, labels);
}

/**
 * Gives new nodes the files that the original ones got: those of the project, and those for reaching the
 * lab's storage servers.
 */
export async function prepareReplacements(
  session: Session,
  added: readonly Node[],
  { read, found }: TakenBackup,
): Promise<void> {
  const { ofProject = [], restoredFiles: restored = [] } = sessionOn(read, { swarm: session.swarm, found });
  await putFoldersOnDisk(session);
  for (const node of added) {
    for (const stack of session.stacks) await createBindSources(node, stack, { ofProject, restored });
    const texts = Object.entries(session.reach?.texts ?? {});
    await copyFiles(
      node,
      texts.map(([path, text]) => ({ path, from: '', text, mode: 0o755 })),
    );
  }
}
