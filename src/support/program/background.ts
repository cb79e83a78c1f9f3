// Work whose programs give way to all others. A dump is loaded by one processor, and waits for every program that feeds it.
import { AsyncLocalStorage } from 'node:async_hooks';
import { readdirSync } from 'node:fs';
import { constants, setPriority } from 'node:os';

const background = new AsyncLocalStorage<true>();

export const inBackground = <T>(work: () => T): T => background.run(true, work);
export const isInBackground = (): boolean => background.getStore() === true;

/** In ms. A program has started its first threads by then, and later ones inherit from those. */
const STARTED = 200;

/** Lowers the priority of a program that was started in the background. Linux has one for each thread. */
export function giveWay(child: {
  readonly pid?: number | undefined;
  readonly exitCode: number | null;
}): void {
  if (!isInBackground() || process.platform !== 'linux') return;
  const lower = (): void => {
    if (child.exitCode !== null) return;
    try {
      for (const thread of readdirSync(`/proc/${child.pid}/task`))
        setPriority(Number(thread), constants.priority.PRIORITY_BELOW_NORMAL);
    } catch {
      // It has ended, or has a lower priority already.
    }
  };
  setTimeout(lower, STARTED).unref();
}
