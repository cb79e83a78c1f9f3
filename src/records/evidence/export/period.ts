// The evidence of a period: the runs that the ledger has, with the statements and attestations of those that are still there.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readHistory } from '../../history/history.ts';
import { counts } from '../../history/past-run.ts';
import { utcNow } from '../../../support/clock.ts';
import { reasonOf, usage } from '../../../support/errors.ts';
import { listCircumstances, toSentence } from '../format/circumstances.ts';
import { listClosed } from '../format/closings.ts';
import { FILES_HERE } from '../format/files.ts';
import { isEnd } from '../format/ledger.ts';
import { listRemovals } from '../format/removal.ts';
import { describeOutcome, listFindings } from '../format/findings.ts';
import { findIn, withUnpushedEnds } from '../format/unpushed-ends.ts';
import { describeAbsence } from '../verify/red-runs.ts';
import { readReports } from '../verify/reports.ts';
import { describePauses, listMissingRecoveries } from './period-frequency.ts';
import { readRunView } from './view.ts';

const DAY_MS = 86_400_000;

export type PeriodEvidence = Awaited<ReturnType<typeof readPeriod>>;
export type PeriodRun = PeriodEvidence['runs'][number];

/** @param at until when drills are due, UTC @throws DrillError `usage` if there is no ledger, or a date is none */
export async function readPeriod(reports: string, from: string, to: string, at = utcNow()) {
  if (from > to) throw usage(`the period ends before it begins: ${from} to ${to}`, 'Swap --from and --to.');
  const history = await readHistory(reports);
  const { entries: written, head, lines } = history.ledger();
  const entries = withUnpushedEnds(written, findIn(reports));
  if (lines === 0)
    throw usage(
      `the file ledger.jsonl (the list of runs) in "${reports}" is missing or empty`,
      'Pass the reports directory that contains the runs and ledger.jsonl.',
    );
  const ends = entries.filter(isEnd);
  const starts = new Map(entries.flatMap((entry) => (entry.event === 'start' ? [[entry.run, entry]] : [])));
  const removals = new Map(listRemovals(entries).map((removal) => [removal.run, removal]));
  const all = [...history.runs()]
    .filter((run) => run.inLedger && counts(run))
    .sort((a, b) => a.startedAt.localeCompare(b.startedAt));
  const isInPeriod = ({ startedAt }: (typeof all)[number]): boolean =>
    startedAt.slice(0, 10) >= from && startedAt.slice(0, 10) <= to;
  const read = await Promise.all(
    all.filter(isInPeriod).map(async (run) => {
      const home = join(reports, run.directory);
      /** Null for a run that did not end, or still runs. */
      const end = ends.findLast(({ directory }) => directory === run.directory) ?? null;
      const isThere = end !== null && existsSync(join(home, 'run.json'));
      /** Null if its files are gone, or it has no statement; why they can't be shown if someone has changed them. */
      const found = isThere ? await readRunView(home, []).catch(reasonOf) : null;
      const problem = typeof found === 'string' ? found : null;
      const view = typeof found === 'string' ? null : found;
      const closings = view?.attestations.filter(({ role }) => role === 'closed-by') ?? [];
      const named = closings.map(({ finding }) => finding);
      const { files = FILES_HERE } = starts.get(run.id ?? '') ?? {};
      // People signed about the name that the drill had then.
      const then = run.drills.map((one) => ({ ...one, drill: one.then ?? one.drill }));
      const closedThen = listClosed(named, then);
      const closed = view
        ? run.drills.flatMap(({ drill }, index) =>
            closedThen.includes(then[index]?.drill ?? '') ? drill : [],
          )
        : run.closed;
      const removal = removals.get(run.id ?? '');
      return {
        ...run,
        end,
        view,
        closed,
        findings: listFindings(run, view).map(({ result: { drill, reason }, about }) => ({
          drill,
          reason,
          isClosed: closed.includes(drill),
          outcome: about
            ? describeOutcome(about, ends, Date.parse(at))
            : `${closed.includes(drill) ? 'closed' : 'open'}; ${problem ?? describeAbsence(removal)}`,
        })),
        problem,
        /** The CI job or the machine that has its files, if the ledger is on a branch. */
        elsewhere: files === FILES_HERE ? null : files,
        removal,
      };
    }),
  );
  const views = new Map(read.map(({ directory, view }) => [directory, view]));
  // The first run of the period is compared with the one before it.
  const circumstances = listCircumstances(
    all.map((run) => {
      const { predicate, people } = views.get(run.directory) ?? {};
      return { ...run, predicate, people };
    }),
    entries,
  );
  const stored = readReports(reports);
  const endsAt = Date.parse(to) + DAY_MS;
  return {
    /** Dates in UTC, both included. */
    from,
    to,
    /** The present, UTC. */
    at,
    isOver: Date.parse(at) >= endsAt,
    missingRecoveries: listMissingRecoveries(stored, Date.parse(from), Math.min(Date.parse(at), endsAt)),
    pauses: describePauses(stored, from, to),
    /** Day of the first entry of the ledger, UTC. */
    begins: entries[0]?.at.slice(0, 10) ?? from,
    /** Hash of the last line of the ledger. */
    head,
    /** How many of its lines were changed, or can't be read. */
    damaged: history.damaged.size,
    /** Oldest first. A run that was merged counts through the merged one. */
    runs: read,
    /** What has to be known with their results. */
    circumstances: read.flatMap(({ directory }) =>
      (circumstances.get(directory) ?? []).map((one) => `${directory}: ${toSentence(one)}`),
    ),
  };
}
