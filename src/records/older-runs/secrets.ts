// Applies the filter to a run of an older release: to its journals, and to the texts that the ledger and the statement repeat of them.
// Nothing is written here.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { LedgerEntry } from '../evidence/format/ledger.ts';
import type { ShownReasons } from './ledger-reasons.ts';
import { parseJournal } from '../../formats/journal/reader.ts';
import { buildReadableReport } from '../../pipeline/report/readable-report.ts';
import type { Report, Run } from '../../pipeline/report/schema.ts';
import { JOURNAL_FILE } from '../../pipeline/report/write.ts';
import { type CleanedJournal, cleanJournal } from '../../formats/journal/secrets.ts';
import { replacing } from '../../formats/journal/secret-texts.ts';
import { buildRun } from '../../pipeline/report/run.ts';
import { upgradeRun } from '../../formats/journal/upgrade.ts';
import { listHarmlessRuns } from '../../formats/runs/harmless-runs.ts';
import { shownRemoval, shownWithoutJournal } from '../../formats/runs/shown-reasons.ts';

/** Returns the journals of a run that the filter applies to, by the directory of the drill. */
export const cleanJournals = (run: string): ReadonlyMap<string, CleanedJournal> =>
  new Map(
    globSync(`*/${JOURNAL_FILE}`, { cwd: run })
      .sort()
      .flatMap((file) => {
        const cleaned = cleanJournal(readFileSync(join(run, file), 'utf8'));
        return cleaned ? [[dirname(file), cleaned] as const] : [];
      }),
  );

/** @param journal its text @param name of the drill */
export function reportOf(journal: string, name: string): Report {
  const { events, damagedLines } = parseJournal(journal);
  return buildReadableReport(events, { name, damagedLines });
}

/** Returns a run without the passwords and rows of its journals; undefined if they have none. @param path of its files */
export function filterRun(path: string, run: Run): Run | undefined {
  const journals = cleanJournals(path);
  const drills = run.drills.map((drill) => {
    const journal = journals.get(drill.name);
    return journal?.found.length ? reportOf(journal.text, drill.name) : drill;
  });
  return drills.every((drill, index) => drill === run.drills[index])
    ? undefined
    : upgradeRun(buildRun(drills));
}

/** @param entries of a ledger, oldest first */
export function filterReasons(entries: readonly LedgerEntry[]): ShownReasons {
  const harmless = listHarmlessRuns(entries);
  const started = new Set(entries.flatMap(({ event, directory }) => (event === 'start' ? directory : [])));
  return {
    ofResult: (directory, path, result) =>
      harmless.has(directory) ? result.reason : shownReason(path, result),
    ofRemoval: (directory, reason) =>
      started.has(directory) && !harmless.has(directory) ? shownRemoval(reason) : reason,
  };
}

/** Returns a function that hides the values in the names of the run's checks, also where a text quotes a name as JSON. */
export function readShownNames(run: string): (text: string) => string {
  const names = [...cleanJournals(run).values()].flatMap((journal) => [...journal.names]);
  const quoted = names.map(([earlier, now]) => [JSON.stringify(earlier), JSON.stringify(now)] as const);
  return replacing(new Map([...names, ...quoted]));
}

/** What the ledger records of a drill. */
interface RecordedResult {
  readonly drill: string;
  readonly verdict: Report['verdict'];
  readonly reason: string;
  readonly method: string;
  readonly expected?: readonly string[] | undefined;
}

/**
 * Returns what may be shown of a recorded reason. The journal tells which words are swarm-drill's own, so more is hidden without it.
 * @param run the directory of the run; it need not exist
 */
export function shownReason(
  run: string,
  { drill, verdict, reason, method, expected }: RecordedResult,
): string {
  if (verdict === 'recovered') return reason;
  const journal = readJournal(join(run, drill));
  if (journal !== undefined) {
    const cleaned = cleanJournal(journal);
    return cleaned?.found.length ? reportOf(cleaned.text, drill).reason : reason;
  }
  return shownWithoutJournal(reason, [drill, method, ...(expected ?? [])]);
}

/** Returns undefined for a journal that is missing, empty or unreadable. */
function readJournal(drill: string): string | undefined {
  try {
    return readFileSync(join(drill, JOURNAL_FILE), 'utf8') || undefined;
  } catch {
    return undefined;
  }
}
