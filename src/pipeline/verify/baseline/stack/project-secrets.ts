// Reads the secrets and configs of Compose projects, which are plain files in containers.
import { buffer } from 'node:stream/consumers';
import { ignoreNotFound } from '../../../../lab/engine/errors.ts';
import { eachEntry } from '../../../../support/program/tar-entries.ts';
import { secretDigest } from '../../../../support/sha256.ts';
import type { Objects } from '../../../../lab/swarm/inventory.ts';
import { servicesToStart, type Session } from '../../../deploy/session.ts';
import { WHY_UNREAD } from '../wording.ts';
import { inspectContainers, type StackContainer } from './service-containers.ts';

/** Returns keyed digests by path and service, as `readMountedFiles` does for a swarm. */
export async function readProjectSecrets(session: Session): Promise<Objects> {
  const services = servicesToStart(session).filter(
    ({ secrets, configs }) => secrets.length + configs.length > 0,
  );
  const containers = await inspectContainers(session, services);
  const digests: Record<string, string> = {};
  for (const service of services) {
    const container = containers.find((one) => one.service === service);
    for (const { target: path } of service.objectMounts)
      digests[`${path} in ${service.fullName}`] = container
        ? await readDigest(container, path)
        : WHY_UNREAD.noContainer;
  }
  return digests;
}

/** Copies the file out of the container, which may have stopped or may have no `cat`. */
async function readDigest({ node, inspection }: StackContainer, path: string): Promise<string> {
  const tar = await ignoreNotFound(node.engine.containers.readArchive(inspection.Id, path));
  if (!tar) return WHY_UNREAD.missing;
  const parts: Buffer[] = [];
  await eachEntry(tar, async (_, content) => void parts.push(await buffer(content)));
  return secretDigest(Buffer.concat(parts));
}
