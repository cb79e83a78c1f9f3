// Records what came of messages. The file is next to the ledger: a run's own directory is signed, and nothing can be added to it.
import { appendFile, mkdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { utcNow } from '../../../support/clock.ts';
import { withLock } from '../../../support/lock.mjs';
import { writeAtomically } from '../../../support/write-file.ts';
import type { Message } from './message.ts';
import type { Delivery } from './notify.ts';

export const NOTIFICATIONS_FILE = 'notifications.jsonl';

/** Bytes: some 4,000 messages, several months with three targets. A longer file loses its older half. */
export const LONGEST_FILE = 1 << 20;

/** Appends a line for each target that was sent to. @throws what the file system says */
export async function recordDeliveries(
  reports: string,
  { event, run }: Message,
  deliveries: readonly Delivery[],
): Promise<void> {
  const at = utcNow();
  const lines = deliveries
    .filter(({ result }) => result !== 'skipped')
    .map((delivery) => `${JSON.stringify({ at, event, run, ...delivery })}\n`);
  if (lines.length === 0) return;
  await mkdir(reports, { recursive: true });
  const file = join(reports, NOTIFICATIONS_FILE);
  // Two runs may end at once: neither may replace the file while the other appends to it.
  await withLock(file, async () => {
    await appendFile(file, lines.join(''));
    if ((await stat(file)).size > LONGEST_FILE)
      await writeAtomically(file, keepNewerHalf(await readFile(file)));
  });
}

/** Cuts between two lines. */
const keepNewerHalf = (bytes: Buffer): Buffer =>
  bytes.subarray(bytes.indexOf('\n', bytes.length - LONGEST_FILE / 2) + 1);
