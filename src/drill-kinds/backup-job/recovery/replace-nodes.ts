// Replaces the destroyed nodes of a swarm of which some survive.
import { initialiseSwarm } from '../../../lab/swarm/membership.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { putFoldersOnDisk } from '../../../pipeline/deploy/database-folders.ts';
import { copyFiles, createBindSources } from '../../../pipeline/deploy/host-files.ts';
import type { PlannedNode } from '../../../pipeline/deploy/nodes.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import { forceNewCluster } from '../../../pipeline/restore/recoveries/force-new-cluster.ts';
import { replaceLostNodes } from '../../../pipeline/restore/recoveries/replace-lost-nodes.ts';
import { minutes } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import { operatorCommand, step } from '../../../support/trace.ts';
import { sessionOn } from '../../../pipeline/restore/restorer/restore-backup.ts';
import type { TakenBackup } from '../take-backup.ts';

/** No service starts on the new nodes yet. */
export async function replaceNodes(session: Session): Promise<void> {
  const { swarm, nodes } = session;
  const lost = nodes.nodes.filter(({ name }) => !swarm.nodes.some((node) => node.name === name));
  if (lost.length === 0) return;
  if (swarm.managers.length === 0) return createSwarm(session, lost);
  if (swarm.managers.length * 2 <= nodes.topology.managers)
    await step('recover from the lost quorum', () => forceNewCluster(swarm));
  else
    await step('wait for a leader', () =>
      waitUntil('a leader', async () => ({ done: await swarm.members() }), { limit: minutes(2) }),
    );
  await replaceLostNodes(swarm, { moveLabels: false });
  for (const { name, labels } of lost) await swarm.label(name, labels);
}

/** The swarm's state is lost with its managers. The workers keep their volumes. */
async function createSwarm({ swarm, nodes }: Session, lost: readonly PlannedNode[]): Promise<void> {
  const { workers } = swarm;
  const leave = (node: Node): Promise<string> =>
    step(
      `${node.name} leaves the lost swarm`,
      () => node.exec(['docker', 'swarm', 'leave', '--force']),
      operatorCommand(node, 'docker swarm leave --force'),
    );
  const [started] = await Promise.all([
    step('start the replacement nodes', () =>
      swarm.site.startNodes(lost.map(({ name, role }) => ({ name, role }))),
    ),
    ...workers.map(leave),
  ]);
  const manager = started.find(({ role }) => role === 'manager') as Node;
  await step(
    'initialise a new swarm',
    () => initialiseSwarm(manager),
    operatorCommand(manager, `docker swarm init --advertise-addr ${manager.address}`),
  );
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
      texts.map(([path, text]) => ({ path, from: '', text })),
    );
  }
}
