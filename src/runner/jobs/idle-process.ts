// The process for a drill, before it is told which one. Loading its modules takes a second, which the first one does while the lab opens.
import { type ChildProcess, spawn } from 'node:child_process';
import { siblingModule } from '../../support/project.ts';

/** Has a process load the modules for drills of stored backups. */
export const FOR_STORED = '--for-stored';

/** @param main the module that runs in it. Default: one that runs a drill once. */
export const startIdleProcess = (
  main = siblingModule(import.meta, 'drill-main'),
  args: readonly string[] = [],
): ChildProcess =>
  spawn(process.execPath, [main, ...args], {
    // The last one is the lifeline: it ends when this process does.
    stdio: ['ignore', 'pipe', 'pipe', 'ipc', 'pipe'],
    // A process group per drill: a Ctrl-C of the terminal is for the program, which then stops the drills.
    detached: true,
  });

export interface ProcessAhead extends Disposable {
  /** Returns the process once, unless it has ended. One that nobody takes is killed on disposal. */
  take(): ChildProcess | undefined;
}

export function startAhead({ isForStored = false } = {}): ProcessAhead {
  let idle: ChildProcess | undefined = startIdleProcess(undefined, isForStored ? [FOR_STORED] : []);
  // The drill then starts another one, and reports why that fails.
  for (const end of ['error', 'exit']) idle.once(end, () => (idle = undefined));
  return {
    take() {
      const taken = idle;
      idle = undefined;
      return taken;
    },
    [Symbol.dispose]: () => void idle?.kill('SIGKILL'),
  };
}
