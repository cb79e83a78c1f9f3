// Which runs of a ledger were written by a release that keeps passwords and rows out of its reasons. The reasons of all others are filtered
// before they are shown.
import type { LedgerEntry } from '../../records/evidence/format/ledger.ts';

/** Returns the directories of those runs. @param entries oldest first */
export function listHarmlessRuns(entries: readonly LedgerEntry[]): ReadonlySet<string> {
  const harmless = new Set<string>();
  for (const entry of entries) {
    if (entry.event !== 'start' && entry.event !== 'merge') continue;
    const hasHarmlessParts =
      entry.event === 'merge' && entry.of.length > 0 && entry.of.every((part) => harmless.has(part));
    if (entry.onlyHarmless ?? hasHarmlessParts) harmless.add(entry.directory);
  }
  return harmless;
}
