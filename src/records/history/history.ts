// All runs of a directory of reports: those of the ledger, and older ones that have only a run.json. The line of a run's end has all of its
// results, so it is parsed only when the run is asked for: a status needs the newest of a thousand.
import { join } from 'node:path';
import { listClosed } from '../evidence/format/closings.ts';
import { FILES_HERE } from '../evidence/format/files.ts';
import type { EndEntry, LedgerEntry, MergeEntry, StartEntry } from '../evidence/format/ledger.ts';
import { laterName, listRenames } from '../evidence/format/renames.ts';
import { NOTHING_STARTED } from '../../formats/released-words.ts';
import { findBreaks, parseEntry, parseLedger, readLedgerText, wholeLines } from './ledger.ts';
import { dateRules } from './rule-start.ts';
import { readOlderRuns } from './run-directories.ts';
import { readUnreported } from '../../pipeline/report/unreported.ts';
import { isVisible, ownerIsAlive } from '../../support/owner.ts';
import { loadShownReasons } from '../older-runs/ledger-reasons.ts';
import { type PastResult, type PastRun, type RunState, runWithoutEnd } from './past-run.ts';

export type History = Awaited<ReturnType<typeof readHistory>>;

/** @param reports the directory with one directory per run; it need not exist @param ledger its text, if it is known */
export async function readHistory(reports: string, ledger?: string) {
  const text = ledger ?? (await readLedgerText(reports));
  const damaged = new Set(await findBreaks(reports, text));
  const { recorded, starts } = await listRuns(text, damaged, reports);
  const older = await readOlderRuns(reports, new Set(recorded.map(({ directory }) => directory)));
  const all = [...recorded, ...older.map(known)].sort((a, b) => b.startedAt.localeCompare(a.startedAt));
  return {
    reports,
    ledger: () => parseLedger(text),
    /** Newest first. A run is parsed when the caller comes to it: a status needs the newest of a thousand. */
    runs: () => Iterator.from(all).map(({ describe }) => describe()),
    /** Names of all drills that a run was ever started with, or has a result of. */
    drillNames: new Set(all.flatMap(({ planned }) => planned)),
    /** Returns since when the `frequency` rule of this name applies, in ms since 1970. */
    startOfRule: dateRules(reports, starts, all.at(-1)?.startedAt),
    /** Numbers of lines of the ledger that were changed, or can't be read. */
    damaged,
  };
}

/** Quotes in texts are escaped: only the fields themselves read like this. */
const END = /"event":"end",.*"run":"([^"]*)"/;
const NOT_RECOVERED = /"verdict":"(?!recovered")/;

/**
 * Returns the `start` entries, and the runs, but not in the order of their starts: of two that start together, the later one in the ledger comes first.
 * @param ledger its text
 * @param damaged gets the numbers, counted from 1, of lines that are not entries, as soon as they are parsed
 * @param reports the directory of the runs
 */
async function listRuns(ledger: string, damaged: Set<number>, reports: string) {
  const lines = wholeLines(ledger);
  const parse = (index: number): LedgerEntry | undefined => {
    const entry = parseEntry(lines[index] ?? '');
    if (!entry) damaged.add(index + 1);
    return entry;
  };
  const ends = new Map<string, number>();
  const entries = lines.flatMap((line, index) => {
    const [, run] = END.exec(line) ?? [];
    if (run === undefined) return parse(index) ?? [];
    ends.set(run, index);
    return [];
  });
  const removals = new Map(
    entries.filter((entry) => entry.event === 'removed').map((removal) => [removal.directory, removal]),
  );
  const renames = listRenames(entries);
  const attestations = Map.groupBy(
    entries.filter((entry) => entry.event === 'attest'),
    ({ of }) => of,
  );
  const merged = new Map(
    entries
      .filter((entry) => entry.event === 'merge')
      .flatMap(({ of, directory }) => of.map((part) => [part, directory] as const)),
  );

  /** A request that was wrong. If it had no plan yet, the ledger has nothing else of it. */
  const isWithdrawn = (directory: string): boolean =>
    removals.get(directory)?.reason.startsWith(NOTHING_STARTED) ?? false;
  const describeRemoval = (directory: string): string | null => {
    const reason = removals.get(directory)?.reason ?? null;
    return reason && shown.ofRemoval(directory, reason);
  };
  const describeLater = (directory: string) => ({
    removed: describeRemoval(directory),
    mergedInto: merged.get(directory) ?? null,
  });
  /** Its times are those of its drills: it may have been merged or sealed much later. */
  const describeEnded = (end: EndEntry | MergeEntry): PastRun => {
    const { run: id, directory, startedAt, endedAt, verdict, drills, commit, tool, statement } = end;
    const own = attestations.get(statement) ?? [];
    const today = (drill: string): string => laterName(renames, drill, startedAt);
    const renamed = drills.map((one): PastResult => {
      const drill = today(one.drill);
      return {
        ...one,
        reason: shown.ofResult(directory, join(reports, directory), one),
        ...(drill !== one.drill && { drill, then: one.drill }),
      };
    });
    return {
      ...describeLater(directory),
      id,
      directory,
      startedAt,
      endedAt,
      verdict,
      drills: renamed,
      commit,
      tool,
      statement,
      state: 'ended',
      planned: renamed.map(({ drill }) => drill),
      inLedger: true,
      late: end.late,
      attested: own.map(({ role }) => role).toReversed(),
      closed: listClosed(
        own.flatMap(({ role, finding }) => (role === 'closed-by' ? [finding] : [])),
        drills,
      ).map(today),
    };
  };
  const describeUnended = (
    { run: id, directory, at }: LedgerEntry,
    state: RunState,
    planned: readonly string[] = [],
  ): PastRun => ({
    ...runWithoutEnd(directory, state, at),
    ...describeLater(directory),
    id,
    planned,
    inLedger: true,
    ...(state === 'did not end' && { unreported: readUnreported(join(reports, directory)) }),
  });
  const describeStarted = (start: StartEntry): PastRun => {
    const { run, directory, at: startedAt } = start;
    const planned = plannedIn(start);
    const end = ends.has(run) ? parse(ends.get(run) ?? 0) : unpushed.get(run);
    return end?.event === 'end'
      ? { ...describeEnded(end), startedAt, planned }
      : describeUnended(start, isWithdrawn(directory) ? 'withdrawn' : stateOf(start, reports), planned);
  };

  const plannedIn = ({ drills, at }: StartEntry): string[] =>
    drills.map((drill) => laterName(renames, drill, at));
  const started = entries.filter((entry) => entry.event === 'start');
  const unpushed = await findUnpushed(
    started.filter(({ run, directory }) => !ends.has(run) && !removals.has(directory)),
    reports,
  );
  const failed = [...ends].flatMap(([run, index]) => (NOT_RECOVERED.test(lines[index] ?? '') ? run : []));
  const shown = await loadShownReasons([...entries, ...unpushed.values()], failed);
  const withStart = new Set(started.map(({ run }) => run));
  // Merged from other machines, or the start could not be written, or is damaged.
  const others = [
    ...entries,
    ...[...ends].flatMap(([run, index]) => (withStart.has(run) ? [] : (parse(index) ?? []))),
  ].flatMap((entry) => {
    if (entry.event === 'end' || entry.event === 'merge') return describeEnded(entry);
    const isOnly = entry.event === 'removed' && !withStart.has(entry.run);
    return isOnly && isWithdrawn(entry.directory) ? describeUnended(entry, 'withdrawn') : [];
  });
  const recorded = [
    ...started.map((start) => ({
      directory: start.directory,
      startedAt: start.at,
      planned: plannedIn(start),
      describe: () => describeStarted(start),
    })),
    ...others.map(known),
  ].reverse();
  return { recorded, starts: started };
}

/** Returns by run the ends that only their artifacts have. What reads statements takes long to load, and is seldom needed. */
async function findUnpushed(
  open: readonly StartEntry[],
  reports: string,
): Promise<ReadonlyMap<string, LedgerEntry>> {
  if (open.every(({ files = FILES_HERE }) => files === FILES_HERE)) return new Map();
  const { findIn, isFromArtifact, withUnpushedEnds } = await import('../evidence/format/unpushed-ends.ts');
  return new Map(
    withUnpushedEnds(open, findIn(reports))
      .filter(isFromArtifact)
      .map((end) => [end.run, end]),
  );
}

/** Lists a run that is described already. */
const known = (run: PastRun) => ({ ...run, describe: () => run });

/** Longest time that a run is taken for running: what hangs for longer did not end. */
const LONGEST_RUN_MS = 24 * 3_600_000;
/** The same for a run of another machine or container, of which only the ledger says something. */
const LONGEST_RUN_ELSEWHERE_MS = 12 * 3_600_000;

function stateOf({ owner, at, directory }: StartEntry, reports: string): RunState {
  if (readUnreported(join(reports, directory)) !== undefined) return 'did not end';
  const age = Date.now() - Date.parse(at);
  const isRunning = isVisible(owner)
    ? age <= LONGEST_RUN_MS && ownerIsAlive(owner)
    : age <= LONGEST_RUN_ELSEWHERE_MS;
  return isRunning ? 'running' : 'did not end';
}
