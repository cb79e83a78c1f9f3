// Deletes what is in the directories of a node, such as the sources of bind mounts.
import { isConflict, isNotFound } from '../../lab/engine/errors.ts';
import { completedOutput } from '../../lab/engine/process.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { Aftermath } from '../../model/disaster.ts';
import { causeFailure } from './cause.ts';

/** A file is truncated: a service can't start without one that it mounts. */
const DELETE =
  'for path; do if test -d "$path"; then find "$path/" -mindepth 1 -maxdepth 1 -exec rm -rf {} +; else : >"$path"; fi; done';
/** A service that starts again creates files of the same names, so the proof is when each was created. */
const LOOK =
  'if test -d "$0"; then find "$0/" -mindepth 1 -maxdepth 1 -exec stat -c "%n %i %w" {} + | sort; else cat "$0"; fi | cksum';

/** Removes the containers that mount the directories, and deletes everything in them. */
export const emptyDirectories = (
  swarm: Swarm,
  node: Node,
  paths: readonly string[],
): Promise<Aftermath<Swarm>> =>
  causeFailure({
    name: `empty ${paths.join(', ')} on ${node.name}`,
    survivors: swarm,
    witnesses: paths.map((path) => ({
      what: `${path} on ${node.name}`,
      id: path,
      look: async () => ({ state: describe(await look(node, path)) }),
    })),
    async cause() {
      const { containers } = node.engine;
      for (const { Id } of await containers.list({ filters: { volume: paths } }))
        await containers.remove(Id, { keepVolumes: true }).catch((error: unknown) => {
          // The engine may still be removing the container of `look`.
          if (!isNotFound(error) && !isConflict(error)) throw error;
        });
      await node.exec(['sh', '-euc', DELETE, 'sh', ...paths]);
    },
  });

/** BusyBox's `stat` knows no time of creation, so this runs in the tools image. */
async function look(node: Node, path: string): Promise<string> {
  const argv = ['sh', '-c', LOOK, '/data'];
  const running = await node.startTool({ argv, volumes: { [path]: '/data:ro' } });
  return completedOutput(running, { argv, where: node.name });
}

function describe(printed: string): string {
  const [checksum, bytes] = printed.trim().split(' ');
  return bytes === '0' ? 'empty' : `has entries with the checksum ${checksum}`;
}
