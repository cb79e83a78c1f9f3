// The ends of CI runs whose last push has failed: the branch has their start, and their artifact the signed statement, which names the same plan.
import { readFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { Run } from '../../../pipeline/report/schema.ts';
import { parseLoosely } from '../../../support/parse-loosely.ts';
import { toDrillResults } from './drill-results.ts';
import { FILES_HERE } from './files.ts';
import type { EndEntry, LedgerEntry, StartEntry } from './ledger.ts';
import { readRun, type StoredRun } from './run.ts';

/** Whether the ledger itself lacks this entry. Its number is between those of its start and of the next line. */
export const isFromArtifact = ({ entry }: LedgerEntry): boolean => !Number.isInteger(entry);

/** Returns the entries with an end behind each such start. @param find returns null for a run whose files are not here */
export function withUnpushedEnds(
  entries: readonly LedgerEntry[],
  find: (directory: string) => StoredRun | null,
): LedgerEntry[] {
  const over = new Set(
    entries.flatMap(({ event, run }) => (event === 'end' || event === 'removed' ? run : [])),
  );
  return entries.flatMap((entry) => {
    const isOpen =
      entry.event === 'start' && !over.has(entry.run) && (entry.files ?? FILES_HERE) !== FILES_HERE;
    const end = isOpen && endOf(entry, find(entry.directory));
    return end ? [entry, end] : [entry];
  });
}

/** Returns a `find` for a directory whose runs have the names that the ledger has. */
export const findIn =
  (reports: string) =>
  (directory: string): StoredRun | null =>
    existsSync(join(reports, directory)) ? readRun(join(reports, directory)) : null;

/** `verify` checks the signature, and that run.json is the one that was signed. */
function endOf(start: StartEntry, stored: StoredRun | null): EndEntry | undefined {
  if (!stored?.statement || !stored.files.includes('run.json')) return undefined;
  const { digest, bundle, predicate } = stored.statement;
  const { identity, plan, results, integrity } = predicate;
  const run = Run.safeParse(parseLoosely(readFileSync(join(stored.path, 'run.json'), 'utf8'))).data;
  if (!run || identity.run !== start.run || plan.sha256 !== start.plan) return undefined;
  const { verdict, exitCode, startedAt, endedAt } = results;
  return {
    event: 'end',
    entry: start.entry + 0.5,
    previous: start.previous,
    at: endedAt,
    run: start.run,
    directory: start.directory,
    commit: identity.commit,
    tool: identity.tool,
    verdict,
    exitCode,
    startedAt,
    endedAt,
    statement: digest,
    key: bundle?.keyId ?? null,
    drills: toDrillResults(run),
    ...(integrity.late !== null && { late: integrity.late }),
  };
}
