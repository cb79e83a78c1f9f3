// Ends the programs that this process has started when it ends, also by SIGKILL: a restic that went on would write into the next restore.
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';

/** Each line of its input has the ids of all that run. */
const KEEP = `trap '' HUP INT TERM
while read -r line; do running=$line; done
[ -z "$running" ] || kill $running`;

const running = new Set<number>();
let keeper: ChildProcess | undefined;

/** For all that `runProgram` and `streamProgram` start from now on. */
export function endChildrenWithThisProcess(): void {
  keeper ??= spawn('sh', ['-c', KEEP], { cwd: '/', detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  keeper.unref();
  (keeper.stdin as Socket).on('error', () => undefined).unref();
}

export function noteChild(child: Pick<ChildProcess, 'pid' | 'once'>): void {
  const { pid } = child;
  if (!keeper || pid === undefined) return;
  const tell = (): void => void keeper?.stdin?.write(`${[...running].join(' ')}\n`);
  running.add(pid);
  tell();
  child.once('exit', () => {
    running.delete(pid);
    tell();
  });
}

/** Kills the group of a detached program when this process ends: `docker` passes no signal on to a Compose that is busy. */
export function endGroupWithThisProcess(leader: Pick<ChildProcess, 'pid' | 'once'>): void {
  if (leader.pid === undefined) return;
  const { stdin } = spawn('/bin/sh', ['-c', 'read -r _ || kill -s KILL -- "-$0"', String(leader.pid)], {
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  stdin.on('error', () => undefined);
  leader.once('exit', () => stdin.end('\n'));
}
