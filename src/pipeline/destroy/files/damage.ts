// Damages files on the disk of a node, whether it runs or not.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reversible } from '../../../model/disaster.ts';
import { usage } from '../../../support/errors.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure } from '../cause.ts';
import { findTarget } from '../targets.ts';

const SCRIPT = readFileSync(join(import.meta.dirname, 'damage.py'), 'utf8');

const DATA_ROOT = '/var/lib/docker';

/** Options of `corruptFiles`. */
export interface CorruptOptions {
  /** Paths below `/var/lib/docker`, also with wildcards: `/var/lib/docker/swarm/raft/wal-v3-encrypted/*.wal`. */
  readonly files: string | readonly string[];
  /** Offset of the damage in bytes; negative from the end. Default 0. */
  readonly at?: number;
  /** How many bytes are inverted. Default 16. */
  readonly bytes?: number;
}

/** Options of `truncateFiles`. */
export interface TruncateOptions {
  /** As for `corruptFiles`. */
  readonly files: string | readonly string[];
  /** Bytes to keep, or a share such as `50%`. */
  readonly to: number | `${number}%`;
}

/**
 * Inverts bytes in files of a node. `undo` restores the old contents; don't use it on files that a running engine writes.
 * @throws DrillError `usage` for a path elsewhere; `command-failed` if no file matches or one is too short
 */
export const corruptFiles = (
  swarm: Swarm,
  target: Node | string,
  { files, at = 0, bytes = 16 }: CorruptOptions,
): Promise<Reversible<Swarm>> => damage(swarm, target, files, ['corrupt', `${at},${bytes}`]);

/** Cuts off the end of files, as a power cut or a full disk does. Otherwise like `corruptFiles`. */
export const truncateFiles = (
  swarm: Swarm,
  target: Node | string,
  { files, to }: TruncateOptions,
): Promise<Reversible<Swarm>> => damage(swarm, target, files, ['truncate', String(to)]);

async function damage(
  swarm: Swarm,
  target: Node | string,
  files: string | readonly string[],
  action: readonly [verb: string, setting: string],
): Promise<Reversible<Swarm>> {
  const node = findTarget(swarm, target);
  const patterns = [files].flat().map((path) => belowDataRoot(path));
  const { path: disk } = swarm.site.volumeHelper(node.volume);
  // In the helper container, which is removed with the drill.
  const copies = `/tmp/copies-${randomBytes(4).toString('hex')}`;
  const run = async (...argv: readonly string[]) => {
    const program = ['python3', '-c', SCRIPT, copies, disk, ...argv];
    return JSON.parse(await swarm.site.execInVolumeHelper(node.volume, program)) as Readonly<
      Record<string, string>
    >;
  };
  const paths = Object.keys(await run('look', ...patterns));
  return causeFailure({
    name: `${action[0]} ${[files].flat().join(', ')} on ${node.name}`,
    survivors: swarm,
    witnesses: paths.map((path) => ({
      what: `${DATA_ROOT}${path} on ${node.name}`,
      id: path,
      look: async () => ({ state: `SHA-256 ${(await run('look', path))[path]?.slice(0, 16)}` }),
    })),
    cause: () => run(...action, ...paths),
    reverse: () => run('restore', ...paths),
  });
}

/** @returns the path on the disk */
function belowDataRoot(path: string): string {
  if (path.startsWith(`${DATA_ROOT}/`) && !path.split('/').includes('..'))
    return path.slice(DATA_ROOT.length);
  throw usage(
    `corruptFiles and truncateFiles can damage only files in ${DATA_ROOT} on a node, but you passed "${path}"`,
    `In the drill's code, set \`files\` to an absolute path inside ${DATA_ROOT}, without ".." in it.`,
  );
}
