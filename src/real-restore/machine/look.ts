// What is in a volume or at a path of a real machine, and on which disk that is. Looking changes nothing.
import { readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import type { VolumeSpec } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { Machine } from './machine.ts';
import { hasPath, runScript } from './run-script.ts';

export interface Contents {
  readonly hasData: boolean;
  /** Whether anything in it has changed since the time that was asked for. */
  readonly hasChanged: boolean;
  /** 0 if counting them takes too long. */
  readonly bytes: number;
  /** Whether other machines may have the same files, or a part of them is on another disk. */
  readonly isShare: boolean;
}

/** A new disk has an empty lost+found. */
const LOOK = `stat --file-system --format=%T /place
first=$(find /place '(' ! -path /place ! -path /place/lost+found -o -type f -size +0 ')' -printf x -quit)
[ -n "$first" ] || exit 0
{ timeout 10 du --summarize --one-file-system --block-size=1 /place 2>/dev/null || true; } | { read -r bytes _ || true; echo "data \${bytes:-0}"; }
if grep -q ' /place/' /proc/self/mountinfo; then echo mounts; fi
[ -z "$1" ] || find /place -ignore_readdir_race -newerct "@$1" -printf 'changed\\n' -quit`;

const OF_NETWORK = /^(?:nfs|cifs|smb|ceph|fuse|gfs|ocfs|lustre|afs|gpfs)/;

/**
 * Returns undefined if there is no such volume or path.
 * @param options.share the volume as the compose file defines it: its server may have data before the engine knows it
 * @param options.since in seconds since 1970, by the clock of the machine
 */
export async function lookInto(
  machine: Machine,
  source: string,
  { share, since }: { readonly share?: VolumeSpec | undefined; readonly since?: number | undefined },
): Promise<Contents | undefined> {
  const isPath = source.startsWith('/');
  const volume = isPath ? undefined : await ignoreNotFound(machine.engine.volumes.inspect(source));
  const isThere = isPath ? await hasPath(machine, source) : volume !== undefined;
  // A plugin may delete the data with a volume that was only created for a look.
  const mounted = isThere ? source : share?.Driver === 'local' && share;
  if (!mounted) return undefined;
  const printed = await runScript(machine, {
    purpose: `look into ${source}`,
    text: LOOK,
    args: [String(since ?? '')],
    reads: { '/place': mounted },
  });
  const [, bytes] = /^data (\d+)$/m.exec(printed) ?? [];
  const isOfPlugin = volume !== undefined && volume.Driver !== 'local';
  return {
    hasData: bytes !== undefined,
    hasChanged: /^changed$/m.test(printed),
    bytes: Number(bytes ?? 0),
    isShare: share !== undefined || isOfPlugin || OF_NETWORK.test(printed) || /^mounts$/m.test(printed),
  };
}

export interface Disk {
  /** Equal for two folders of one file system. */
  readonly device: string;
  /** In bytes. */
  readonly free: number;
  /** Whether this process is root, and sees the same folder under the same path. */
  readonly isHere: boolean;
}

/** Differs after each start of a machine. */
export const BOOT = '/proc/sys/kernel/random/boot_id';
const DISKS = `for one; do echo "$(stat --format='%d %i' "$one") $(stat --file-system --format='%a %S' "$one") $(cat ${BOOT})"; done`;

/** Returns, by their sources, the disks that these plain volumes and paths are on, or would be. */
export async function findDisks(machine: Machine, sources: readonly string[]): Promise<Map<string, Disk>> {
  if (sources.length === 0) return new Map();
  const nearest = async (path: string): Promise<string> =>
    path === '/' || (await hasPath(machine, path)) ? path : nearest(posix.dirname(path));
  const paths = await Promise.all(
    sources.map(async (one) => (one.startsWith('/') ? nearest(one) : volumesOf(machine))),
  );
  const reads = Object.fromEntries(paths.map((path, index) => [`/disk-${index}`, path]));
  const lines = (
    await runScript(machine, { purpose: 'look at the disks', text: DISKS, args: Object.keys(reads), reads })
  ).split('\n');
  return new Map(
    sources.map((source, index) => {
      const [device = '', inode, blocks, size, boot] = lines[index]?.split(' ') ?? [];
      const isHere = identityHere(paths[index] ?? '') === `${device} ${inode} ${boot}`;
      return [source, { device, free: Number(blocks) * Number(size), isHere }];
    }),
  );
}

const volumesOf = ({ info }: Machine): string => posix.join(info.DockerRootDir, 'volumes');

function identityHere(path: string): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return undefined;
  const found = statSync(path, { bigint: true, throwIfNoEntry: false });
  return found && `${found.dev} ${found.ino} ${readFileSync(BOOT, 'utf8').trim()}`;
}
