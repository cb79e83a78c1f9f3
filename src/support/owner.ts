// Identifies a process, so that another one can tell later whether it still runs: its id alone may be reused.
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { sha256 } from './sha256.ts';

/** Returns undefined for a process that has ended or is hidden, and where /proc is missing. */
function look(pid: number) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return {
      /** E.g. `S`; `Z` when it has ended and its parent has not asked for its exit code. */
      state: fields[0],
      /** In clock ticks since boot: unique together with the pid. */
      began: fields[19],
    };
  } catch {
    return undefined;
  }
}

/** A hash, because the machine's id is confidential and owners are published in the ledger. It is the same wherever the file is missing. */
function digestOf(read: () => string): string {
  try {
    return sha256(`swarm-drill ${read()}`).slice(0, 8);
  } catch {
    return '0';
  }
}

// A host name does not say which processes are visible: containers and cloned machines share one.
const NAMESPACE = digestOf(() => readlinkSync('/proc/self/ns/pid'));
const BOOT = digestOf(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'));
const MACHINE = digestOf(() => readFileSync('/etc/machine-id', 'utf8'));

const HOST = `${hostname()}@${NAMESPACE}-${BOOT}-${MACHINE}`;

/** Names a process of this PID namespace, for a label or an entry of the ledger. */
export const ownerOf = (pid: number): string => `${HOST}:${pid}:${look(pid)?.began ?? ''}`;

/** Whether the process can be looked for: only its own PID namespace knows whether it runs. */
export function isVisible(owner: string): boolean {
  // An owner without ids is identified by its host name alone.
  const [host, ids] = owner.replace(/:.*/, '').split('@');
  const [namespace = NAMESPACE, boot = BOOT, machine] = ids?.split('-') ?? [];
  // A container with the host's processes lacks the machine's id, and a reboot changes the boot id.
  return host === hostname() && namespace === NAMESPACE && (boot === BOOT || machine === MACHINE);
}

/** Whether the process that `owner` names still runs. One that is not visible counts as alive, and so does one that can't be looked at. */
export function ownerIsAlive(owner: string): boolean {
  if (!isVisible(owner)) return true;
  const [, pid, start = ''] = owner.split(':');
  const seen = look(Number(pid));
  if (seen) return seen.began === start && seen.state !== 'Z';
  try {
    process.kill(Number(pid), 0);
    return true;
  } catch (error) {
    // A process of another user, which a systemd unit with ProtectProc does not see in /proc.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Whether a run on another host or in another container is alive can't be seen from here; after this time it is over. */
const LONGEST_RUN_MS = 24 * 3_600_000;

/** Whether what this process left may be removed. @param since when it was made, in ms since 1970; NaN if unknown */
export const ownerIsGone = (owner: string, since: number): boolean =>
  isVisible(owner) ? !ownerIsAlive(owner) : Date.now() - since > LONGEST_RUN_MS;

/** Without the boot, so that files which a crash has left on a disk are still known as ours. */
const SHORT_HOST = sha256(`${hostname()} ${NAMESPACE}`).slice(0, 8);

/** Names a process in the name of a local file. It is short, because the path of a socket has at most 107 characters. */
export const tagOf = (pid: number): string => `${SHORT_HOST}-${pid}-${look(pid)?.began ?? ''}`;

/** The reverse of `tagOf`: returns an owner as `ownerOf` does. */
export function ownerOfTag(tag: string): string {
  const [host, ...process] = tag.split('-');
  return [host === SHORT_HOST ? HOST : `@${host}`, ...process].join(':');
}
