// What a drill of an earlier run is called later: a drill says its old name, and the start of each run with it has that.
import type { LedgerEntry } from './ledger.ts';

interface Rename {
  readonly from: string;
  readonly to: string;
  /** Start of the first run with the new name, UTC. */
  readonly since: string;
  /** Of that run. */
  readonly directory: string;
}

/** Returns them in the order of their times. */
export function listRenames(entries: readonly LedgerEntry[]): Rename[] {
  const found = new Map<string, Rename>();
  for (const entry of entries)
    for (const [to, from] of Object.entries(entry.event === 'start' ? (entry.formerly ?? {}) : {})) {
      const key = JSON.stringify([from, to]);
      // Later runs only repeat it, and another drill may have the old name by then.
      if (!found.has(key)) found.set(key, { from, to, since: entry.at, directory: entry.directory });
    }
  return [...found.values()].sort((a, b) => a.since.localeCompare(b.since));
}

/**
 * Returns the name at the time `until` of a drill that ran at the time `at`.
 * @param until UTC. Default: the present
 */
export const laterName = (renames: readonly Rename[], drill: string, at: string, until = '9'): string =>
  renames.reduce(
    (name, { from, to, since }) => (name === from && at < since && since <= until ? to : name),
    drill,
  );
