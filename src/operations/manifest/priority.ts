// Lets production's processes go first. Child processes inherit both priorities. Only the BFQ and CFQ schedulers honour that of I/O.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { setPriority } from 'node:os';

const THREADS = '/proc/self/task';

/** Neither is the idle class, in which a busy host would never finish its manifest. */
export function lowerPriority(): void {
  // Linux keeps priorities per thread.
  const ids = existsSync(THREADS) ? readdirSync(THREADS) : [String(process.pid)];
  spawnSync('ionice', ['-c', '2', '-n', '7', '-p', ...ids], { stdio: 'ignore' });
  try {
    for (const id of ids) setPriority(Number(id), 10);
  } catch {
    // It is already lower.
  }
}
