// Whose the empty folders are that a drill makes for mounts. In production, somebody has given them to the user that the service runs as.
import { runSidecar } from '../../lab/containers/sidecar.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { isOfHost } from '../../project/mounts/data.ts';

/** @param made paths of folders that are new and empty */
export async function giveToUsers(
  node: Node,
  services: readonly ServiceFacts[],
  made: readonly string[],
): Promise<void> {
  for (const service of services) {
    const own = service.mounts
      .filter(({ source, readOnly }) => !readOnly && made.includes(source) && !isOfHost(source))
      .map(({ source }) => source);
    const owner = own.length === 0 ? undefined : await ownerOf(node, service);
    if (owner !== undefined) await node.exec(['chown', owner, ...own]);
  }
}

const NUMBERS = /^\d+(?::\d+)?$/;

/** Returns user and group as numbers; undefined for root, and where the image does not tell them. */
export async function ownerOf(node: Node, service: ServiceFacts): Promise<string | undefined> {
  const [image = ''] = service.image.split('@');
  const user = service.user || (await ignoreNotFound(node.engine.images.inspect(image)))?.Config?.User;
  if (!user || /^(?:root|0)(?::|$)/.test(user)) return undefined;
  if (NUMBERS.test(user)) return user;
  const argv = ['sh', '-c', 'echo "$(id -u):$(id -g)"'];
  const { output } = await runSidecar(node, { image, user, argv }).catch(() => ({ output: '' }));
  return NUMBERS.exec(output.trim())?.[0];
}
