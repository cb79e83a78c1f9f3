// One writer of a ledger at a time, also among containers and machines that share its directory.
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { withLock } from '../../../support/lock.mjs';
import { LEDGER_FILE } from '../format/files.ts';

const PAUSE_MS = 25;

/**
 * The kernel's lock is fair, but ends at the network namespace. The lock directory next to the ledger reaches everybody else. That of a
 * killed process expires after 10 s.
 * @param reports an existing directory
 */
export async function withLedgerLock<T>(reports: string, body: () => Promise<T>): Promise<T> {
  const file = join(await realpath(reports), LEDGER_FILE);
  return withLock(file, async () => {
    const release = await lockOnDisk(file);
    return body().finally(() => release?.().catch(() => undefined));
  });
}

/** Returns undefined if no directory can be created: on a full disk, an entry may still fit into the ledger's last block. */
async function lockOnDisk(file: string): Promise<(() => Promise<void>) | undefined> {
  const { lock } = await import('proper-lockfile');
  for (;;)
    try {
      return await lock(file, { realpath: false, onCompromised: () => undefined });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ELOCKED') return undefined;
      await setTimeout(PAUSE_MS);
    }
}
