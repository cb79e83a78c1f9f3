// The process that makes a private folder and removes it. Nothing interrupts it but SIGKILL.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename, resolve } from 'node:path';
import { ownerIn } from './private-places.ts';

/**
 * `remove` also ends the programs that still work with the folder, such as the gpg-agent that GPG started: they name it in their arguments.
 * The folder's name comes as a line of the input, so that this shell does not name it there itself. An agent that is just starting is seen in
 * the next turn.
 */
const REMOVE = `
trap '' HUP INT QUIT TERM PIPE ALRM USR1 USR2 TSTP TTIN TTOU
export LC_ALL=C
IFS= read -r folder || exit 64
name=\${folder##*/}
case $name in *[!0-9A-Za-z.-]*) exit 64 ;; swarm-drill-?*) ;; *) exit 64 ;; esac
case $folder in /*) ;; *) exit 64 ;; esac
users() { printf '%s\\n' "$folder" | grep -lsF -f - /proc/[0-9]*/cmdline; }
remove() {
  turn=0
  while found=$(users); [ -n "$found" ] || [ -e "$folder" ]; do
    turn=$((turn + 1))
    [ "$turn" -lt 100 ] || exit 1
    [ "$turn" -lt 3 ] || sleep 0.1
    for one in $found; do
      one=\${one%/cmdline}
      kill -KILL "\${one#/proc/}"
    done
    if [ -d "$folder/private-keys-v1.d" ]; then
      [ -d /proc/self ] || gpgconf --homedir "$folder" --kill all
      gpgconf --homedir "$folder" --remove-socketdir
    fi
    rm -rf -- "$folder"
  done
}`;

const KEEP = `${REMOVE}
umask 077
mkdir -- "$folder" 2>&1 || exit 1
exec >/dev/null 2>&1
while IFS= read -r _; do :; done
remove`;

/**
 * Starts a shell in a session of its own, which neither Ctrl-C nor the end of a drill's process group reaches.
 * @throws Error unless the last part of the path is a name that only this program gives
 */
function startShell(script: string, path: string) {
  if (path !== resolve(path) || path.includes('\n') || ownerIn(basename(path)) === undefined)
    throw new Error(`${path}: not a temporary folder`);
  const shell = spawn('sh', ['-c', script], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  // Somebody may kill it.
  shell.stdin.on('error', () => undefined);
  shell.stdin.write(`${path}\n`);
  return shell;
}

/** Makes the folder, and removes it at the end of its input. The end of its output says that the folder is there, or why not. @throws as `startShell` */
export const startKeeper = (path: string) => startShell(KEEP, path);

/**
 * Ends the programs that name the folder in their arguments, and removes it.
 * @throws as `startShell`
 */
export async function removeFolder(path: string): Promise<void> {
  const shell = startShell(`${REMOVE}\nexec >/dev/null 2>&1\nremove`, path);
  shell.stdin.end();
  await once(shell, 'exit');
}
