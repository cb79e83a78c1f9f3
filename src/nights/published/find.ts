// Finds the runs of older releases that may show passwords and rows, and what keeps each from being changed. Nothing is written here.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  ATTESTATIONS,
  BUNDLE_FILE,
  FILES_HERE,
  LEDGER_HEAD_FILE,
  PLAN_TOKEN_FILE,
} from '../../evidence/format/files.ts';
import { isEnd, type LedgerEntry } from '../../evidence/format/ledger.ts';
import type { History } from '../../history/history.ts';
import type { PastRun } from '../../history/past-run.ts';
import { JOURNAL_FILE } from '../../report/write.ts';
import { parseJournal } from '../../report/journal-reader.ts';
import { buildReadableReport } from '../../report/readable-report.ts';
import { globSync } from '../../support/backports/backports.ts';
import { type CleanedJournal, cleanJournal } from './journal.ts';
import { knowNamesIn, type Replacements, shownAgain } from './texts.ts';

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
export async function findPublished(history: History): Promise<PublishedRun[]> {
  const { entries } = history.ledger();
  const covers = listCovers(history.reports, entries);
  const harmlessRuns = new Set(
    entries.flatMap((one) => (one.event === 'start' && one.onlyHarmless ? one.directory : [])),
  );
  const published: PublishedRun[] = [];
  for (const run of history.runs().toArray().reverse()) {
    if (harmlessRuns.has(run.directory)) continue;
    const path = join(history.reports, run.directory);
    const journals = await cleanJournals(path);
    const reasons = existsSync(path) ? reasonsFrom(journals, run) : cleanReasons(run);
    const cover = coverOfFiles(path) ?? covers.get(run.directory);
    if (journals.size + reasons.size > 0)
      published.push({ directory: run.directory, cover, journals, reasons });
  }
  return published;
}

/** Returns each place of the run that may show a secret, as it reads without it. */
export const placesIn = ({ journals, reasons }: PublishedRun): string[] => [
  ...[...journals].flatMap(([drill, { found }]) => found.map((place) => `drill ${drill}: ${place}`)),
  ...(journals.size > 0
    ? []
    : [...reasons.values()].map((reason) => `in the recorded result of a drill: ${reason}`)),
];

async function cleanJournals(run: string): Promise<Map<string, CleanedJournal>> {
  const journals = new Map<string, CleanedJournal>();
  for (const file of globSync(`*/${JOURNAL_FILE}`, { cwd: run }).sort()) {
    const cleaned = cleanJournal(await readFile(join(run, file), 'utf8'));
    if (cleaned) journals.set(dirname(file), cleaned);
  }
  return journals;
}

function reasonsFrom(journals: PublishedRun['journals'], { drills, startedAt: at }: PastRun): Replacements {
  const reasons = drills.flatMap(({ drill, then: name = drill, verdict, reason }) => {
    const journal = journals.get(name);
    if (!journal?.found.length || verdict === 'recovered') return [];
    const { events, damagedLines } = parseJournal(journal.text);
    return [[reason, buildReadableReport(events, { name, at, damagedLines }).reason] as const];
  });
  return new Map(reasons.filter(([earlier, now]) => now !== earlier));
}

/** What comparisons say has numbers, days, and names of tables and folders. */
const OF_COMPARISON =
  /has all that|earlier backups|the newest backup|the backup is |\d (?:rows?|files?) on \d{4}-/;

/** Of a run whose files are gone. */
function cleanReasons({ drills }: PastRun): Replacements {
  knowNamesIn(drills.flatMap(({ drill, method, expected = [] }) => [drill, method, ...expected]));
  const reasons = drills.filter(
    ({ verdict, reason }) => verdict !== 'recovered' && !OF_COMPARISON.test(reason),
  );
  return new Map(
    reasons
      .map(({ reason }) => [reason, shownAgain(reason)] as const)
      .filter(([earlier, now]) => now !== earlier),
  );
}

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
