// Changes a data root by the same commands on this host and in a container.
import type { DataRoot } from './manager.ts';

type Changes = Pick<DataRoot, 'write' | 'makeDirectory' | 'move' | 'remove'>;

/** What is written before everything is there: only what is complete gets its name. */
export const unfinished = (path: string): string => `${path}.part`;

/** A mount point can't be renamed, and with a link the contents would leave their disk: it stays, and its contents are exchanged. */
const FUNCTIONS = `
is_fixed() { [ -L "$1" ] || mountpoint -q "$1"; }
remove() { if is_fixed "$1"; then find "$1/" -mindepth 1 -delete; else rm -rf "$1"; fi; }
# With owners, modes and times, and on the disk.
copy() { cp -a "$1/." "$2"; sync -f "$2"; }
move() {
  # The source loses its name before it is deleted: half of it must not pass for the whole.
  if is_fixed "$2"; then copy "$1" "$2"; mv -T "$1" "$1.part"; sync "\${1%/*}"; set -- "$1.part"
  elif is_fixed "$1"; then mkdir -m 700 "$2.part"; copy "$1" "$2.part"; mv -T "$2.part" "$2"
  else mv -T "$1" "$2"; return
  fi
  remove "$1"
}
`;

/** @param sh runs a script with the paths of these names in the data root as its arguments */
export function changesBy(
  sh: (script: string, names: readonly string[], input?: string) => Promise<unknown>,
): Changes {
  const run = async (command: string, names: readonly string[], input?: string): Promise<void> => {
    // A new name is on the disk only when its directory was synced.
    await sh(`${FUNCTIONS}${command}; sync "\${1%/*}"`, names, input);
  };
  return {
    write: (name, text) => run('umask 077; cat >"$1.part"; sync "$1.part"; mv "$1.part" "$1"', [name], text),
    makeDirectory: (name) => run('mkdir -m 700 "$1"', [name]),
    move: (from, to) => run('move "$1" "$2"', [from, to]),
    remove: (name) => run('remove "$1"', [name]),
  };
}
