// The ledger as the verifier reads it: every line, with its place in the chain.
import { sha256 } from '../../../support/sha256.ts';
import { listClosed } from '../format/closings.ts';
import { LEDGER_FILE, NO_PREVIOUS } from '../format/files.ts';
import { attempt, decodeText, parseJson, type Problem } from '../format/json.ts';
import { type EndEntry, isEnd, LedgerEntry, type MergeEntry } from '../format/ledger.ts';
import { listRenames } from '../format/renames.ts';
import type { StoredRun } from '../format/run.ts';

/** A run that began so recently may still be going on. */
export const LONGEST_RUN_MS = 12 * 3600 * 1000;

export type End = EndEntry | MergeEntry;

export type Ledger = ReturnType<typeof parseLedger>;

/** Reads the ledger and follows its chain. */
export function parseLedger(bytes: Uint8Array) {
  const text = attempt(LEDGER_FILE, () => decodeText(bytes));
  const problems: Problem[] = text.ok ? [] : [text.problem];
  const lines = text.ok ? text.value.split('\n') : [''];
  if (lines.pop() !== '')
    problems.push({ where: LEDGER_FILE, what: 'the last line is truncated: it has no line break' });
  const hashes = [NO_PREVIOUS];
  const entries: LedgerEntry[] = [];
  let previous = NO_PREVIOUS;
  let next = 1;
  for (const [index, line] of lines.entries()) {
    const where = `${LEDGER_FILE}:${index + 1}`;
    const read = attempt(where, () => parseJson(LedgerEntry, line));
    const number = read.ok ? read.value.entry : next;
    if (!read.ok) problems.push(read.problem);
    else {
      entries.push(read.value);
      problems.push(...findBreak(where, read.value, next, previous));
      // Of a line that was dropped, the next one still has the hash.
      hashes[number - 1] ??= read.value.previous;
    }
    previous = sha256(line);
    hashes[number] = previous;
    // After a break the chain is followed from there: what is missing is reported once, not for every later line.
    next = number + 1;
  }
  return {
    entries,
    /** Of the runs that ended. */
    ends: entries.filter(isEnd),
    renames: listRenames(entries),
    /** Hash of each line, by number of the entry; that of entry 0 is the start of every chain. */
    hashes,
    /** Breaks of the chain, and lines that can't be read. */
    problems,
  };
}

function findBreak(where: string, entry: LedgerEntry, number: number, previous: string): Problem[] {
  if (entry.entry !== number) {
    const [expected, got] = [`entry ${number}`, `entry ${entry.entry}`];
    return [{ where, what: 'a line was dropped, added or moved', expected, got }];
  }
  if (entry.previous === previous) return [];
  const what = 'the line before it was changed, dropped or moved';
  return [{ where, what, expected: previous, got: entry.previous }];
}

/** Returns the entry of the run's end, the newest if it was sealed again. */
export const endOf = (ledger: Ledger | null, run: string): End | undefined =>
  ledger?.ends.findLast(({ directory }) => directory === run);

/**
 * Returns whether a run is unsigned because nobody signed runs yet: by the ledger, which later runs have signed. Such a run proves nothing, and
 * nobody can claim that it is signed.
 */
export function isBeforeSigning(ledger: Ledger | null, run: string): boolean {
  const ends = ledger?.ends ?? [];
  const own = ends.findIndex(({ directory }) => directory === run);
  return own !== -1 && own < ends.findIndex(({ key }) => key !== null);
}

/** Returns the drills of a run whose findings people closed. Point 10 judges who did, and by what. */
export function closedIn(
  {
    ledger,
    find,
  }: {
    readonly ledger: Ledger | null;
    readonly find: (name: string) => Pick<StoredRun, 'attestations'> | null;
  },
  run: string,
): string[] {
  const closings = (ledger?.entries ?? []).flatMap((entry) =>
    entry.event === 'attest' && entry.role === 'closed-by' && entry.directory === run
      ? [entry.finding ?? find(run)?.attestations.find(({ digest }) => digest === entry.statement)?.finding]
      : [],
  );
  return closings.length === 0 ? [] : listClosed(closings, endOf(ledger, run)?.drills ?? []);
}

/** Returns whether a run may still be going on: the last that the ledger has of it is a start, not long ago. */
export function mayBeRunning(ledger: Ledger | null, run: string, now: number): boolean {
  const newest = ledger?.entries.findLast(({ directory }) => directory === run);
  return newest?.event === 'start' && now - Date.parse(newest.at) < LONGEST_RUN_MS;
}
