// What is in a volume or at a path of a real machine, and on which disk that is. Looking changes nothing.
import { readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import type { VolumeSpec } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Machine } from './machine.ts';
import { hasPath, runScript } from './run-script.ts';

export interface Contents {
  /** Whether anything is there, apart from the paths that stay. */
  readonly hasData: boolean;
  /** Device and inode of the directory, or of the directory with the file. */
  readonly identity: string;
  /** The tokens with which restores have marked that directory. */
  readonly tokens: readonly string[];
  /** The last change of anything in it, in seconds since 1970. Infinity unless it was asked for. */
  readonly changedAt: number;
  /** The first of its files, by relative path, with their sizes. */
  readonly files: ReadonlyMap<string, number>;
  /** 0 if counting them takes too long. */
  readonly bytes: number;
  /** Whether other machines may have the same files. */
  readonly isShare: boolean;
  /** Whether it is the top of a file system, from which nothing can be renamed away. */
  readonly isMountPoint: boolean;
  /** Relative paths in it at which other file systems are mounted. */
  readonly mounts: readonly string[];
}

/** Prints `<key> <value>` records. $1: how many files to list. $2: whether to find the last change. The others: tests for paths that stay. */
export const LOOK = String.raw`most=$1 dated=$2; shift 2
marked=/place; [ ! -e /parent ] || marked=/parent
stat --file-system --printf='type %T\0' /place
stat --printf='identity %d:%i\0' $marked
awk '$5 == "/place" && $4 == "/" { print "top " } $5 ~ "^/place/" { print "mount " substr($5, 8) }' /proc/self/mountinfo | tr '\n' '\0'
kept=("$@")
list() { find /place -xdev -ignore_readdir_race '(' -path /place/lost+found "${'$'}{kept[@]}" ')' -prune -o "$@"; }
first=$(list '(' ! -path /place -o -type f ')' -printf x -quit) || [ -n "$first" ]
[ -n "$first" ] || exit 0
printf 'bytes %s\0' "$(timeout 10 du --summarize --one-file-system --block-size=1 /place 2>/dev/null | cut -f 1)"
list ! -type d -printf 'file %s %P\0' | head --zero-terminated --lines="$most" || [ $? = 141 ]
[ -n "$dated" ] || exit 0
tar --create --file=- --xattrs --no-recursion $marked 2>/dev/null | grep -aoE 'user\.swarm-drill\.[0-9a-f]+' | sed 's/.*\./token /' | tr '\n' '\0' || true
list -path /place -type d -printf '%T@\n' -o -printf '%C@\n' | awk '$1 > last { last = $1 } END { printf "changed %s", last }'`;

const OF_NETWORK = /^(?:nfs|cifs|smb|ceph|fuse|gfs|ocfs|lustre|afs|gpfs)/;

interface LookOptions {
  readonly isFile: boolean;
  /** Relative paths to leave out. */
  readonly keep: readonly string[];
  /** The volume as the compose file defines it: its server may have data before the engine knows it. */
  readonly share: VolumeSpec | undefined;
  readonly mostFiles: number;
  /** Whether to read `tokens` and `changedAt`, for which all files have to be listed. */
  readonly isDated: boolean;
}

/** Returns a pattern of `find -path` that matches only this path. */
export const literalPattern = (path: string): string => path.replaceAll(/[\\*?[]/g, '\\$&');

/** Returns undefined if there is no such volume or path. */
export async function lookInto(
  machine: Machine,
  source: string,
  { isFile, keep, share, mostFiles, isDated }: LookOptions,
): Promise<Contents | undefined> {
  const isThere = source.startsWith('/')
    ? await hasPath(machine, source)
    : (await ignoreNotFound(machine.engine.volumes.inspect(source))) !== undefined;
  // A plugin may delete the data with a volume that was only created for a look.
  const mounted = isThere ? source : share?.Driver === 'local' && share;
  if (!mounted) return undefined;
  const printed = await runScript(machine, {
    purpose: `look into ${source}`,
    text: LOOK,
    args: [
      ...[String(mostFiles), isDated ? 'yes' : ''],
      ...keep.flatMap((path) => ['-o', '-path', `/place/${literalPattern(path)}`]),
    ],
    reads: { '/place': mounted, ...(isFile && { '/parent': posix.dirname(source) }) },
  });
  const records = printed.split('\0');
  const valuesOf = (key: string): string[] =>
    records.flatMap((record) => (record.startsWith(`${key} `) ? record.slice(key.length + 1) : []));
  return {
    hasData: valuesOf('bytes').length > 0,
    identity: valuesOf('identity')[0] ?? '',
    tokens: valuesOf('token'),
    changedAt: Number(valuesOf('changed')[0] ?? Infinity),
    files: new Map(valuesOf('file').map((one) => [one.slice(one.indexOf(' ') + 1), Number.parseInt(one)])),
    bytes: Number(valuesOf('bytes')[0] ?? 0),
    isShare: share !== undefined || OF_NETWORK.test(valuesOf('type')[0] ?? ''),
    isMountPoint: valuesOf('top').length > 0,
    mounts: valuesOf('mount')
      .map((path) => path.replaceAll('\\040', ' '))
      .filter((path) => !keep.some((kept) => isWithin(path, kept))),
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

/** As a source, it stands for the disk with the engine's volumes. */
export const ENGINE_DISK = '';

/** Returns, by their sources, the disks that these plain volumes and paths are on, or would be. */
export async function findDisks(machine: Machine, sources: readonly string[]): Promise<Map<string, Disk>> {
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
