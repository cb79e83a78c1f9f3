// The compose files as the lab has changed them, and what a new machine has before a restore begins.
import { posix } from 'node:path';
import type { Node } from '../../lab/swarm/node/node.ts';
import { deployStack, isPinnedInLab } from '../../pipeline/deploy/deploy.ts';
import { createBindSources } from '../../pipeline/deploy/host-files.ts';
import { copyObjectFiles } from '../../pipeline/deploy/project/project-deployment.ts';
import { runCompose } from '../../pipeline/deploy/project/run-compose.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { labFailure } from '../../support/errors.ts';
import type { ComposeFiles } from '../deploy/compose-files.ts';

export const filesInLab = (session: Session): ComposeFiles => ({
  hasLocalVolumes: true,
  areProvidedFor: true,
  removed: session.leftOut,
  constraintsOf: (service) => constraintsInLab(session, service),
  // A global service is not pinned, and the checks look for its data on this node.
  homeOf: ({ fullName }) => session.nodes.homes.get(fullName),
  deployStack: ({ stack }, overlay) => deployStack(session, stack, overlay),
  async compose({ stack }, words, overlay) {
    const output = await runCompose(session.swarm, stack, words, overlay);
    if (output !== undefined) throw labFailure('docker compose failed', { code: 'command-failed', output });
  },
});

/** The lab has chosen a node for each service with mounts, and has no node for a constraint that names one of production. */
function constraintsInLab(session: Session, service: ServiceFacts): string[] {
  const { fullName, constraints } = service;
  const home = session.nodes.homes.get(fullName);
  if (home === undefined) return [];
  if (isPinnedInLab(session, service)) return [`node.hostname == ${home}`];
  return constraints.filter((one) => !session.nodes.dropped.get(fullName)?.includes(one));
}

/** Gives empty nodes what an operator brings to a new machine: a clone of the project, and the paths of the host that services mount. */
export async function provideClone(session: Session, stored: readonly StoredTarget[]): Promise<void> {
  const { swarm, stacks, ofProject = [], restoredFiles = [] } = session;
  const targets = stored.map(({ target }) => target);
  const copied = targets.flatMap((one) => (one.kind === 'files' ? one.source : []));
  // The backup may bring these, also as files.
  const inner = stacks
    .flatMap(({ services }) => services.flatMap(({ mounts }) => mounts.map(({ source }) => source)))
    .filter((source) => copied.some((outer) => source !== outer && isWithin(source, outer)));
  const restored = [
    ...restoredFiles,
    ...inner,
    ...targets.flatMap((one) =>
      one.kind === 'dump' && one.file ? posix.join(one.file.volume, one.file.path) : [],
    ),
    ...stacks.flatMap(({ backedUp }) => backedUp?.files.map(({ path }) => path) ?? []),
  ];
  const provide = async (node: Node): Promise<void> => {
    for (const stack of stacks) {
      await createBindSources(node, stack, { ofProject, restored });
      // The restore puts back those of the backup.
      if (stack.project && !stack.backedUp) await copyObjectFiles(node, stack);
    }
  };
  await Promise.all(swarm.nodes.map(provide));
}
