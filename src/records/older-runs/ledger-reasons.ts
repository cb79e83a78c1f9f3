// The reasons in a ledger, as they may be shown. The first releases wrote passwords and rows into them.
import type { DrillResult, LedgerEntry } from '../evidence/format/ledger.ts';
import { NOTHING_STARTED } from '../../formats/released-words.ts';
import { listHarmlessRuns } from '../../formats/runs/harmless-runs.ts';

export interface ShownReasons {
  /** @param directory of the run, as the ledger names it @param path where its files are; they need not exist */
  readonly ofResult: (directory: string, path: string, result: DrillResult) => string;
  /** Why the files of a run were removed. */
  readonly ofRemoval: (directory: string, reason: string) => string;
}

const AS_RECORDED: ShownReasons = {
  ofResult: (_directory, _path, { reason }) => reason,
  ofRemoval: (_directory, reason) => reason,
};

/**
 * The filter takes long to load, so it is loaded only for a ledger that needs it.
 * @param failed ids of the runs with a drill that did not recover, if `entries` lacks their ends
 */
export async function loadShownReasons(
  entries: readonly LedgerEntry[],
  failed: readonly string[],
): Promise<ShownReasons> {
  const harmless = listHarmlessRuns(entries);
  const harmlessIds = new Set(
    entries.flatMap((entry) => (entry.event === 'start' && entry.onlyHarmless ? entry.run : [])),
  );
  const quotesOthers = (entry: LedgerEntry): boolean =>
    entry.event === 'removed'
      ? entry.reason.startsWith(NOTHING_STARTED)
      : entry.event === 'end' || entry.event === 'merge';
  const needsFilter =
    failed.some((run) => !harmlessIds.has(run)) ||
    entries.some((entry) => quotesOthers(entry) && !harmless.has(entry.directory));
  return needsFilter ? (await import('./secrets.ts')).filterReasons(entries) : AS_RECORDED;
}
