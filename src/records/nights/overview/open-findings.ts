// Findings that somebody has explained, and that no later run has closed: the page of all runs says who owns each, and until when.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readRun } from '../../evidence/format/run.ts';
import { describeOutcome, listFindings } from '../../evidence/format/findings.ts';
import type { History } from '../../history/history.ts';

export type OpenFinding = ReturnType<typeof listOpenFindings>[number];

/** Newest first. @param now UTC, for those that are overdue */
export function listOpenFindings(history: History, now: string) {
  const explained = new Set(
    history
      .ledger()
      .entries.flatMap((entry) =>
        entry.event === 'attest' && entry.role === 'exception' ? entry.directory : [],
      ),
  );
  return history
    .runs()
    .filter(({ directory }) => explained.has(directory) && existsSync(join(history.reports, directory)))
    .flatMap((run) =>
      listFindings(run, readRun(join(history.reports, run.directory)))
        .filter(({ result, about = [] }) => about.length > 0 && !run.closed.includes(result.drill))
        .map(({ result: { drill }, about = [] }) => ({
          drill,
          directory: run.directory,
          outcome: describeOutcome(about, [], Date.parse(now)),
        })),
    )
    .toArray();
}
