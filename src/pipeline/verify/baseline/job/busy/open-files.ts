// Observes from the node which files a container has open for writing, and whether it keeps running.
import { posix } from 'node:path';
import { isWithin } from '../../../../../project/mounts/project.ts';
import type { StackContainer } from '../../stack/service-containers.ts';

/** A file or directory that a process uses. */
export interface OpenPath {
  readonly pid: string;
  /** In the container. */
  readonly path: string;
  /** A file that is open for reading and writing, unlike a log; or the working directory of an SQL server. */
  readonly kind: 'file' | 'directory';
}

/** `$1` is the container's first process. A process whose working directory has the file `$2` is an SQL server. */
const LIST = `for process in /proc/[0-9]*; do
  test "$process/root" -ef "/proc/$1/root" || continue
  test -f "$process/cwd/$2" && stat -c '%A %N' "$process/cwd"
  stat -c '%A %N' "$process"/fd/*
done 2>/dev/null; true`;

const LINK = /^lrw\S+ ['"]\/proc\/(\d+)\/(cwd|fd\/\d+)['"] -> ['"](\/.*)['"]$/gm;

/** Returns nothing if the container has stopped since it was inspected. @param runningFile as `whileRunning` names it */
export async function listOpen({ node, inspection }: StackContainer, runningFile = ''): Promise<OpenPath[]> {
  const printed = await node.exec([
    'sh',
    '-c',
    `export LC_ALL=C; ${LIST}`,
    'sh',
    String(inspection.State.Pid),
    runningFile,
  ]);
  return [...printed.matchAll(LINK)].map(([, pid = '', link, path = '']) => ({
    pid,
    path,
    kind: link === 'cwd' ? 'directory' : 'file',
  }));
}

/** Returns the mount that has this path of the container. */
export const mountAt = ({ inspection }: StackContainer, path: string): string | undefined =>
  inspection.Mounts.map(({ Destination }) => Destination)
    .filter((one) => isWithin(path, one))
    .sort((a, b) => b.length - a.length)[0];

/** Returns where a path of the container is on its node. Undefined unless it is in a mount. */
export function hostPathOf(container: StackContainer, path: string): string | undefined {
  const at = mountAt(container, path);
  const mount = container.inspection.Mounts.find(({ Destination }) => Destination === at);
  return mount?.Source ? posix.join(mount.Source, posix.relative(mount.Destination, path)) : undefined;
}

export interface PauseWatch extends Disposable {
  readonly wasPaused: () => boolean;
}

/** The engine keeps too few past events to look for a pause afterwards. */
export async function watchPauses({ node, inspection }: StackContainer): Promise<PauseWatch> {
  const events = await node.engine.events({ container: [inspection.Id], event: ['pause'] });
  let wasPaused = false;
  // An engine that has gone is noticed by the next request.
  events.on('error', () => undefined).on('data', () => (wasPaused = true));
  return { wasPaused: () => wasPaused, [Symbol.dispose]: () => void events.destroy() };
}
