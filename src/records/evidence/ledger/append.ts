// Adds an entry to the ledger: one writer at a time, on disk before it returns. Half a line that a crash left behind is cut off first,
// and the new entry says so.
import { type FileHandle, mkdir, open, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { utcNow } from '../../../support/clock.ts';
import { hintOf, reasonOf } from '../../../support/errors.ts';
import { sha256 } from '../../../support/sha256.ts';
import { syncDirectory } from '../../../support/write-file.ts';
import { LEDGER_FILE } from '../format/files.ts';
import { canonicalJson } from '../format/json.ts';
import type { SigningKey } from '../format/keys.ts';
import { LedgerEntry, type NewEntry } from '../format/ledger.ts';
import { parseLedger } from '../../history/ledger.ts';
import { withLedgerLock } from './lock.ts';
import { requireSignedEntries, writeSignedHead } from './signed-head.ts';

/**
 * Appends `entry` to the ledger of `reports`, and signs the new head if there is a key.
 * @returns the entry as written
 * @throws DrillError `ledger-changed` if signed entries are missing; nothing is written then
 * @throws what the file system says, e.g. ENOSPC; the ledger has no part of the entry then, or half of it, which the next one cuts off
 */
export async function appendEntry(reports: string, entry: NewEntry, key?: SigningKey): Promise<LedgerEntry> {
  await mkdir(reports, { recursive: true });
  const directory = await realpath(reports);
  const file = join(directory, LEDGER_FILE);
  return withLedgerLock(directory, async () => {
    await using handle = await open(file, 'a+');
    const bytes = await handle.readFile();
    const end = bytes.lastIndexOf('\n') + 1;
    const torn = bytes.subarray(end);
    const text = bytes.toString('utf8', 0, end);
    await requireSignedEntries(directory, text);
    const { lines, head } = parseLedger(text);
    const whole = LedgerEntry.parse({
      at: utcNow(),
      ...entry,
      entry: lines + 1,
      previous: head,
      ...(torn.length > 0 && { torn: sha256(torn) }),
    });
    const line = canonicalJson(whole);
    await writeAt(handle, end, `${line}\n`);
    if (lines === 0) await syncDirectory(directory);
    if (key)
      await writeSignedHead(directory, { entries: whole.entry, head: sha256(line), at: whole.at }, key);
    return whole;
  });
}

/** The same, for a run that goes on without it. @returns why it is not in the ledger, and what to do; nothing if it is */
export const tryAppend = (reports: string, entry: NewEntry, key?: SigningKey): Promise<readonly string[]> =>
  appendEntry(reports, entry, key).then(
    () => [],
    (error: unknown) => [
      `this run is not in the ledger: ${join(reports, LEDGER_FILE)} can't be written: ${reasonOf(error)}\n` +
        `what to do: ${hintOf(error) ?? 'Free disk space or make the directory writable.'} The run continues, and its report will say that the run is not in the ledger.`,
    ],
  );

/** Writes `line` at `end`, in place of what is there. A line that did not fit is removed again. */
async function writeAt(handle: FileHandle, end: number, line: string): Promise<void> {
  await handle.truncate(end);
  try {
    await handle.writeFile(line);
    await handle.sync();
  } catch (error) {
    await handle.truncate(end).catch(() => undefined);
    throw error;
  }
}
