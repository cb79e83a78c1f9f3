// A node of a drill's site as a manager: what a drill backs up and restores goes through the same code as the commands.
import { connect } from '../../lab/engine/connect.ts';
import type { Node, StoppedNode } from '../../lab/swarm/node/node.ts';
import { GREETING_LIMIT } from '../../lab/swarm/peers.ts';
import type { Site } from '../../lab/swarm/site.ts';
import { containerManager } from './container.ts';
import { containerDataRoot } from './container-data-root.ts';
import { localDataRoot } from './local-data-root.ts';
import type { DataRoot, Manager } from './manager.ts';

const DATA_ROOT = '/var/lib/docker';

export function siteManager(site: Site, node: Node | StoppedNode): Manager {
  const engine = connect(site.lab.host);
  return {
    ...containerManager(engine, node.id, { name: node.name, root: dataRootOf(site, node.volume) }),
    // A restore looks for other managers before it starts the node, whose own container can't connect to any of them.
    dial: (address, port) => site.dial(address, port, GREETING_LIMIT),
  };
}

function dataRootOf(site: Site, volume: string): DataRoot {
  const isAt = async (path: string): Promise<boolean> => path === DATA_ROOT;
  const local = site.localDisk(volume);
  if (local !== undefined) return { ...localDataRoot(local), path: DATA_ROOT, isAt };
  const { container: helper, path: mountedAt } = site.volumeHelper(volume);
  const paths = { path: DATA_ROOT, localPath: undefined };
  return containerDataRoot({ engine: connect(site.lab.host), helper, mountedAt }, paths);
}
