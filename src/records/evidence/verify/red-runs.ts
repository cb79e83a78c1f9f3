// What stands next to the twelve points: what did not recover, what became of it, and what has to be known with the results. Point 10 judges
// whether a finding was closed rightly.
import { join } from 'node:path';
import { filterReasons } from '../../older-runs/secrets.ts';
import { count } from '../../../support/count.ts';
import { listCircumstances, toSentence } from '../format/circumstances.ts';
import { describeOutcome, listFindings } from '../format/findings.ts';
import { describeRemoval, listRemovals, type Removed } from '../format/removal.ts';
import { factsOf } from '../format/run.ts';
import { endOf, isBeforeSigning } from './ledger.ts';
import type { Reports } from './reports.ts';

/** Newest first. @param now when findings are due, in ms since 1970 */
export function listRed({ path, ledger, runs, whole, find }: Reports, now: number) {
  const names = new Set(runs.map(({ name }) => name));
  const ends = (ledger?.ends ?? []).filter((end) => end === endOf(ledger, end.directory));
  const removals = listRemovals(ledger?.entries ?? []);
  const shown = filterReasons(ledger?.entries ?? []);
  return ends
    .filter(({ directory }) => whole || names.has(directory))
    .toReversed()
    .flatMap((end) =>
      listFindings(end, find(end.directory)).map(({ result, about }) => ({
        run: end.directory,
        drill: result.drill,
        reason: shown.ofResult(end.directory, find(end.directory)?.path ?? join(path, end.directory), result),
        outcome: about
          ? describeOutcome(about, ends, now)
          : describeAbsence(removals.find(({ run }) => run === end.run)),
      })),
    );
}

export const describeAbsence = (removal?: Removed): string =>
  removal
    ? `its files were ${describeRemoval(removal)}: ${removal.reason}`
    : 'the files of the run are not here';

/** What an auditor has to know with the results of the runs that are verified, the newest run first: it fails nothing. */
export function describeCircumstances({ ledger, runs, whole, find }: Reports) {
  if (!ledger) return [];
  const { ends, entries } = ledger;
  const names = new Set(runs.map(({ name }) => name));
  const shown = ends.findLastIndex(({ directory }) => names.has(directory));
  const told = listCircumstances(
    ends.slice(0, shown + 1).map((end, index) => {
      // Of one run, only what it and the one before state is compared.
      const isRead = whole || index >= shown - 1;
      const run = isRead ? find(end.directory) : undefined;
      return { ...end, predicate: run?.statement?.predicate, people: run && factsOf(run)?.people };
    }),
    entries,
  );
  const later = whole || shown < 0 ? [] : ends.slice(shown + 1);
  const newest = later.at(-1);
  const removed = whole ? entries.filter(({ event }) => event === 'removed') : [];
  return [...new Set([...removed.map(({ directory }) => directory), ...names])]
    .reverse()
    .flatMap((run) =>
      [
        ...(newest
          ? [
              `not the newest: the ledger has ${count(later.length, 'later run')}, the last ${newest.directory}: ${newest.verdict}`,
            ]
          : []),
        ...(isBeforeSigning(ledger, run)
          ? ['unsigned, from before the first signed run: its files could be changed until then']
          : []),
        ...(told.get(run) ?? []).map(toSentence),
      ].map((text) => ({ run, text })),
    );
}
