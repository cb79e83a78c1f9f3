// Lists what a volume has without reading any file: next to the volume, where sort and comm compare it with an earlier list.
import type { Readable } from 'node:stream';
import type { Aspect } from '../../model/aspect.ts';
import { outputOrThrow, type SidecarResult } from './sidecar.ts';
import { runAsRoot, type Volume } from './volume.ts';

/** Types of entry, as `find` has them, that a method may lose as a whole. */
const TYPES: Partial<Record<Aspect, string>> = {
  'symbolic links': 'l',
  FIFOs: 'p',
  sockets: 's',
  devices: 'b,c',
};

/** Where the input is when the volume is listed. */
export const INPUT = '/tmp/input';

interface ListOptions<T> {
  /** Aspects that the method loses: types of entry that are left out. */
  readonly loses: readonly Aspect[];
  /** Whether an entry that was written again is another one. */
  readonly hasIdentity: boolean;
  /** Is read to its end first. */
  readonly input?: Readable;
  readonly read: (output: Readable) => Promise<T>;
}

/**
 * Prints `PATH//TYPE SIZE OWNER,MODE` and a NUL for each entry; no path has two slashes. The size and the time of a directory change with what
 * is in it, which has its own entries.
 */
function find({ loses, hasIdentity }: Pick<ListOptions<unknown>, 'loses' | 'hasIdentity'>): string[] {
  const leftOut = loses.flatMap((aspect) => TYPES[aspect] ?? []).flatMap((type) => ['!', '-type', type]);
  const [ofDirectory, ofOthers] = hasIdentity ? ['/%i', '/%i.%C@'] : ['', ''];
  const print = (facts: string, identity = ''): string => `%p//${facts} %U:%G,%04m${identity}\\0`;
  const others = ['-o', '-printf', print('%y %s', ofOthers)];
  return ['find', '.', ...leftOut, '(', '-type', 'd', '-printf', print('d 0', ofDirectory), ...others, ')'];
}

/** What vanishes meanwhile is not in the list. If a directory is moved that find is in, it fails, and begins again. */
const LIST = `set -o pipefail; cat >${INPUT}; cd /volume
  for try in 1 2 3; do
    { "$@" 2>/tmp/errors || [ -s /tmp/errors ]; } | sort -z >/tmp/now || exit
    grep -q '^find: failed .*: No such file' /tmp/errors || break
  done
  ! grep -vE "^find: '.*: (No such file or|Not a) directory$" /tmp/errors >&2 || exit`;

/** Runs a script that finds the list in `/tmp/now`. @param options `read` consumes what it prints @throws DrillError `volume-unreadable` */
export async function listVolume<T>(
  volume: Volume,
  script: string,
  { input, read, ...options }: ListOptions<T>,
): Promise<SidecarResult<T>> {
  const argv = ['bash', '-c', `${LIST}\n${script}`, 'bash', ...find(options)];
  const ended = await runAsRoot(volume, '/volume:ro', argv, { read, ...(input && { input }) });
  outputOrThrow('find', volume.node, 'volume-unreadable', ended);
  return ended;
}
