// What the main process of a container may do with a volume that it mounts: a check as root would see a restore with the wrong owner
// as readable and writable.
import { completedOutput } from '../../../../lab/engine/process.ts';
import { RECORDS_DIRECTORY } from '../../../../model/own-writes.ts';
import type { ServiceContainer } from './service-containers.ts';

/**
 * Run by root, with a command as arguments that runs another one as the user: root may do anything. Links are left out, since their own
 * permissions mean nothing. Paths are absolute, because the user may have no access to the volume itself, and in no arguments, where
 * each user of the machine could read them.
 */
const LOOK = `
stat --format='%u:%g %04a' /volume
"$@" sh -c 'if [ -w /volume ] && [ -x /volume ]; then echo writable; fi'
find /volume -mindepth 1 -path /volume/${RECORDS_DIRECTORY} -prune -o ! -type l -print0 | "$@" python3 -I -S -c 'import os, sys
entries = unreadable = unwritable = 0
rest = b""
while chunk := sys.stdin.buffer.read(1 << 16):
    *paths, rest = (rest + chunk).split(bytes(1))
    for path in paths:
        entries += 1
        unreadable += not os.access(path, os.R_OK)
        unwritable += not os.access(path, os.W_OK)
print(entries, "entries")
print(unreadable, "unreadable")
print(unwritable, "unwritable")'`;

/** Facts of one volume, from the point of view of one user. */
export interface VolumeFacts {
  /** Of the root directory, as numbers: `999:999`. */
  readonly owner: string;
  /** Of the root directory, in octal. */
  readonly mode: string;
  /** Whether the user may create files in the root directory. */
  readonly isWritable: boolean;
  /** Files and directories, without the root directory and without symbolic links. */
  readonly entries: number;
  /** How many of the entries the user can't read. */
  readonly unreadable: number;
  /** How many of the entries the user can't write. */
  readonly unwritable: number;
}

/** Returns user, group and supplementary groups of the container's main process, which may have dropped those of its image. */
export async function readProcessUser({
  node,
  inspection,
}: Pick<ServiceContainer, 'node' | 'inspection'>): Promise<readonly string[]> {
  return userOf(await node.exec(['cat', `/proc/${inspection.State.Pid}/status`]));
}

function userOf(status: string): string[] {
  // Real, effective, saved and of the file system: what it may do depends on the second one.
  const effective = (name: string): string =>
    new RegExp(`^${name}:\\s+\\d+\\s+(\\d+)`, 'm').exec(status)?.[1] ?? '0';
  const groups = /^Groups:(.*)$/m.exec(status)?.[1]?.trim() ?? '';
  return [effective('Uid'), effective('Gid'), ...groups.split(/\s+/).filter(Boolean)];
}

/** Returns the same for the processes that the main process has started, such as workers. Those of `docker exec` have another parent. */
export async function readWorkerUsers({
  node,
  inspection,
}: Pick<ServiceContainer, 'node' | 'inspection'>): Promise<(readonly string[])[]> {
  // A process may end while it is read.
  const all = await node.exec(['sh', '-c', 'cat /proc/[0-9]*/status 2>/dev/null; true']);
  const processes = all.split(/^(?=Name:)/m).map((status) => ({
    pid: Number(/^Pid:\s+(\d+)/m.exec(status)?.[1]),
    parent: Number(/^PPid:\s+(\d+)/m.exec(status)?.[1]),
    user: userOf(status),
  }));
  const usersBelow = (parent: number): string[][] =>
    processes.filter((one) => one.parent === parent).flatMap(({ pid, user }) => [user, ...usersBelow(pid)]);
  return [...new Map(usersBelow(inspection.State.Pid).map((user) => [user.join(), user])).values()];
}

/** Looks into a volume on the container's node. @throws DrillError `command-failed` */
export async function readVolumeFacts(
  { node }: Pick<ServiceContainer, 'node'>,
  volume: string,
  [uid, gid, ...groups]: readonly string[],
): Promise<VolumeFacts> {
  const inGroups = groups.length > 0 ? `--groups=${groups.join(',')}` : '--clear-groups';
  const asUser = ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, inGroups];
  const argv = ['bash', '-euo', 'pipefail', '-c', LOOK, 'look', ...asUser];
  // Nothing is written, but a read-only mount would answer that no one may write.
  const looking = await node.startTool({ argv, volumes: { [volume]: '/volume' } });
  const found = await completedOutput(looking, { argv, where: node.name });
  const [owner = '', mode = ''] = found.split(/\s/);
  const count = (what: string): number => Number(new RegExp(`(\\d+) ${what}$`, 'm').exec(found)?.[1] ?? 0);
  return {
    owner,
    mode,
    isWritable: /^writable$/m.test(found),
    entries: count('entries'),
    unreadable: count('unreadable'),
    unwritable: count('unwritable'),
  };
}
