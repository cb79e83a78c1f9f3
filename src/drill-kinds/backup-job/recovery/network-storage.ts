// Lets network storage survive the loss of a node. The lab simulates it with a local volume, so it copies
// that volume from the disk of a destroyed node to the node that replaces it.
import { listVolumeUsers } from '../../../lab/containers/volume.ts';
import type { Labels } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Site } from '../../../lab/swarm/site.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import { isNetworkVolume } from '../../../pipeline/deploy/shared-storage.ts';
import { labFailure } from '../../../support/errors.ts';
import { currentSignal } from '../../../support/trace.ts';

/** A node's copy of a volume that is on network storage in production. */
export interface Share {
  readonly node: string;
  readonly name: string;
  readonly labels: Labels;
}

/** Arranges that a node's shares are copied just before its disk is removed, so that they include its last write. */
export async function keepShares({ swarm, stacks }: Session): Promise<Share[]> {
  const { site } = swarm;
  const names = stacks
    .flatMap(({ volumes }) => volumes.map(({ fullName }) => fullName))
    .filter((name) => isNetworkVolume(stacks, name));
  const shares: Share[] = [];
  for (const node of swarm.nodes)
    for (const name of new Set(names)) {
      const volume = await ignoreNotFound(node.engine.volumes.inspect(name));
      if (!volume) continue;
      const share = { node: node.name, name, labels: volume.Labels ?? {} };
      node.beforeDiskRemoval(() => copy(site, node, share, onDisk(site, node, share), saved(share)));
      shares.push(share);
    }
  return shares;
}

/** Gives a new node the shares of the node that it replaces. */
export async function attachShares({ swarm }: Session, node: Node, shares: readonly Share[]): Promise<void> {
  const { site } = swarm;
  const { containers, volumes } = node.engine;
  for (const share of shares.filter((one) => one.node === node.name)) {
    const { name, labels } = share;
    await volumes.create({ Name: name, Labels: labels });
    // The user's `recover` may have started tasks on the empty volume. Remove them, and Swarm starts new ones.
    for (const { Id } of await listVolumeUsers({ node, name })) await ignoreNotFound(containers.remove(Id));
    await copy(site, node, share, saved(share), onDisk(site, node, share));
  }
}

/** Both are paths in the node's volume helper. */
const saved = ({ node, name }: Share): string => `/tmp/shares/${node}/${name}`;
const onDisk = (site: Site, { volume }: Node, { name }: Share): string =>
  `${site.volumeHelper(volume).path}/volumes/${name}/_data`;

const COPY = 'mkdir -p "$2"; find "$2" -mindepth 1 -delete; cp --archive --no-target-directory "$1" "$2"';

async function copy(
  site: Site,
  { volume }: Node,
  { node, name }: Share,
  from: string,
  to: string,
): Promise<void> {
  await site.execInVolumeHelper(volume, ['sh', '-euc', COPY, 'sh', from, to]).catch((cause: unknown) => {
    currentSignal().throwIfAborted();
    throw labFailure(`the lab could not keep ${name}, which is network storage, after the loss of ${node}`, {
      code: 'share-not-kept',
      cause,
      hint: 'It cannot do that if the failure has removed the volume, or if `limitedDisks` limits the whole disk of that node.',
    });
  });
}
