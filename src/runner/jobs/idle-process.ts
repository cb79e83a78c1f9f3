// Starts a drill's process before its drill is assigned. Loading the modules takes a second, which then
// overlaps with opening the lab.
import { type ChildProcess, spawn } from 'node:child_process';
import { siblingModule } from '../../support/project.ts';

/** Makes the process preload the modules for drills of stored backups. */
export const FOR_STORED = '--for-stored';

/** @param main the module that runs in it. Default: one that runs a drill once. */
export const startIdleProcess = (
  main = siblingModule(import.meta, 'drill-main'),
  args: readonly string[] = [],
): ChildProcess =>
  spawn(process.execPath, [main, ...args], {
    // Descriptor 4 is the lifeline, which closes when this process ends: see lifeline.ts.
    stdio: ['ignore', 'pipe', 'pipe', 'ipc', 'pipe'],
    // Each drill gets its own process group, so Ctrl-C reaches only the parent, which then stops the drills.
    detached: true,
  });

export interface ProcessAhead extends Disposable {
  /** Returns the process once, unless it has ended. One that nobody takes is killed on disposal. */
  take(): ChildProcess | undefined;
}

export function startAhead({ isForStored = false } = {}): ProcessAhead {
  let idle: ChildProcess | undefined = startIdleProcess(undefined, isForStored ? [FOR_STORED] : []);
  // If it dies early, the drill starts another process, and reports the error if that one fails too.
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
