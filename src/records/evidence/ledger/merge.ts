// Brings a machine's ledger together with the one that several machines share. Entries that only this machine has are appended again, with
// their times, on top of what all have: the chain of hashes has one line, and what was shared stays as it is.
import { mkdir, readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { DrillError } from '../../../support/errors.ts';
import { sha256 } from '../../../support/sha256.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { LEDGER_FILE, LEDGER_HEAD_FILE } from '../format/files.ts';
import { canonicalJson } from '../format/json.ts';
import type { SigningKey } from '../format/keys.ts';
import type { LedgerEntry } from '../format/ledger.ts';
import { parseEntry, readLedgerText, wholeLines } from '../../history/ledger.ts';
import { withLedgerLock } from './lock.ts';
import { requireSignedEntries, writeSignedHead } from './signed-head.ts';

/**
 * @param reports the directory of all runs: its ledger continues the shared one afterwards
 * @param shared a directory with the shared ledger and its signed head
 * @param key signs the head again if entries were appended
 * @returns whether this machine has entries that are not shared yet
 * @throws DrillError `ledger-changed` if shared entries are missing or one of this machine's can't be read; nothing is written then
 */
export async function mergeLedger(reports: string, shared: string, key?: SigningKey): Promise<boolean> {
  await mkdir(reports, { recursive: true });
  const directory = await realpath(reports);
  return withLedgerLock(directory, async () => {
    await requireSignedEntries(shared);
    const theirs = wholeLines(await readLedgerText(shared));
    const ours = wholeLines(await readLedgerText(directory));
    if (theirs.every((line, index) => line === ours[index])) return ours.length > theirs.length;
    const own = linesOnlyIn(ours, theirs);
    const lines = [...theirs];
    for (const entry of own)
      lines.push(canonicalJson({ ...entry, entry: lines.length + 1, previous: sha256(lines.at(-1) ?? '') }));
    await writeAtomically(join(directory, LEDGER_FILE), `${lines.join('\n')}\n`);
    const last = own.at(-1);
    if (key && last)
      await writeSignedHead(
        directory,
        { entries: lines.length, head: sha256(lines.at(-1) ?? ''), at: last.at },
        key,
      );
    else {
      const head = await readFile(join(shared, LEDGER_HEAD_FILE)).catch(() => undefined);
      if (head) await writeAtomically(join(directory, LEDGER_HEAD_FILE), head);
    }
    return own.length > 0;
  });
}

/** Returns the entries of the ledger in `reports` that the shared one lacks: none if it is an earlier state of that. */
export async function listUnshared(reports: string, shared: string): Promise<LedgerEntry[]> {
  const [ours, theirs] = [await readLedgerText(reports), await readLedgerText(shared)].map(wholeLines);
  return linesOnlyIn(ours ?? [], theirs ?? []);
}

/** Returns the entries after the last line that both have, but for those that were appended again before. */
function linesOnlyIn(ours: readonly string[], theirs: readonly string[]): LedgerEntry[] {
  const first = ours.findIndex((line, index) => line !== theirs[index]);
  const known = new Set(theirs.map((line) => contentOf(parseEntry(line))));
  return (first < 0 ? [] : ours.slice(first))
    .map((line, index) => {
      const entry = parseEntry(line);
      if (entry) return entry;
      throw new DrillError(`entry ${first + index + 1} of the local ledger can't be read`, {
        code: 'ledger-changed',
      });
    })
    .filter((entry) => !known.has(contentOf(entry)));
}

/** What stays of an entry wherever it is. */
const contentOf = (entry: LedgerEntry | undefined): string =>
  canonicalJson({ ...entry, entry: 0, previous: '' });
