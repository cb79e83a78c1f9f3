// Finds the runs of older releases that may show passwords and rows, and what keeps each from being changed. Nothing is written here.
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import {
  ATTESTATIONS,
  BUNDLE_FILE,
  FILES_HERE,
  LEDGER_HEAD_FILE,
  PLAN_TOKEN_FILE,
} from '../../records/evidence/format/files.ts';
import { listHarmlessRuns } from '../../formats/runs/harmless-runs.ts';
import { isEnd, type LedgerEntry } from '../../records/evidence/format/ledger.ts';
import type { History } from '../../records/history/history.ts';
import { cleanJournals, shownReason } from '../../records/older-runs/secrets.ts';
import type { CleanedJournal } from '../../formats/journal/secrets.ts';
import type { Replacements } from '../../formats/journal/secret-texts.ts';

/** What would no longer hold if a run were changed. */
export type Cover = 'a signature' | 'a time stamp' | 'the ledger on a branch';

export interface PublishedRun {
  readonly directory: string;
  readonly cover: Cover | undefined;
  /** By the folder of the drill. */
  readonly journals: ReadonlyMap<string, CleanedJournal>;
  /** Of its drills, as the ledger has them. */
  readonly reasons: Replacements;
}

/** Returns them oldest first, also those in which nothing was found: logs of their engines are not searched. */
export function findPublished(history: History): PublishedRun[] {
  const { entries } = history.ledger();
  const covers = listCovers(history.reports, entries);
  const harmless = listHarmlessRuns(entries);
  const ends = new Map(entries.filter(isEnd).map((end) => [end.directory, end]));
  const oldestFirst = history.runs().toArray().reverse();
  return oldestFirst.flatMap(({ directory }) => {
    const end = ends.get(directory);
    // A merged run has copies of the journals of its parts, whatever release wrote them.
    if (harmless.has(directory) && end?.event !== 'merge') return [];
    const path = join(history.reports, directory);
    const journals = cleanJournals(path);
    const recorded = harmless.has(directory) ? [] : (end?.drills ?? []);
    const reasons = new Map(
      recorded
        .map((result) => [result.reason, shownReason(path, result)] as const)
        .filter(([earlier, now]) => now !== earlier),
    );
    const cover = coverOfFiles(path) ?? covers.get(directory);
    return journals.size + reasons.size > 0 ? { directory, cover, journals, reasons } : [];
  });
}

/** Returns each place of the run that may show a secret, as it reads without it. */
export const placesIn = ({ journals, reasons }: PublishedRun): string[] => [
  ...[...journals].flatMap(([drill, { found }]) => found.map((place) => `drill ${drill}: ${place}`)),
  ...(journals.size > 0
    ? []
    : [...reasons.values()].map((reason) => `in the recorded result of a drill: ${reason}`)),
];

function coverOfFiles(run: string): Cover | undefined {
  const has = (name: string): boolean => globSync([name, `**/${name}`], { cwd: run }).length > 0;
  if (has(BUNDLE_FILE) || has(`${ATTESTATIONS}/*`)) return 'a signature';
  return has(PLAN_TOKEN_FILE) ? 'a time stamp' : undefined;
}

/** Each entry has the hash of the one before it, so what covers one covers all before it. @returns by directory */
function listCovers(reports: string, entries: readonly LedgerEntry[]): Map<string, Cover> {
  const covers = new Map<string, Cover>();
  // Whichever entry it is of: nobody changes a ledger that a team signs.
  let cover: Cover | undefined = existsSync(join(reports, LEDGER_HEAD_FILE)) ? 'a signature' : undefined;
  for (const entry of entries.toReversed()) {
    cover ??= coverOfEntry(reports, entry);
    if (cover) covers.set(entry.directory, cover);
  }
  return covers;
}

function coverOfEntry(reports: string, entry: LedgerEntry): Cover | undefined {
  if (entry.event === 'attest' || (isEnd(entry) && entry.key !== null)) return 'a signature';
  if (entry.event === 'removed') return entry.signature && 'a signature';
  if (entry.event !== 'start') return undefined;
  if ((entry.files ?? FILES_HERE) !== FILES_HERE) return 'the ledger on a branch';
  return existsSync(join(reports, entry.directory, PLAN_TOKEN_FILE)) ? 'a time stamp' : undefined;
}
