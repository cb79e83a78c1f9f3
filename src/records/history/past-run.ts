// A run as history knows it: from the ledger, or from its run.json if it is older than the ledger.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseLoosely } from '../../support/parse-loosely.ts';
import type { Verdict } from '../../drill/verdict/verdict.ts';
import type { AttestationRole } from '../../model/approval.ts';
import type { DrillResult, EndEntry } from '../evidence/format/ledger.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { upgradeReport } from '../../formats/journal/upgrade.ts';

/** `running`: on this machine, now. `withdrawn`: the request was wrong, so that nothing was started. */
export type RunState = 'ended' | 'running' | 'did not end' | 'withdrawn';

/** With the name that the drill has today. */
export interface PastResult extends DrillResult {
  /** Its name in that run, where it was another one: its files are in a directory of that name. */
  readonly then?: string;
}

/** Without results if it did not end. */
export interface PastRun extends Readonly<
  Pick<EndEntry, 'directory' | 'startedAt' | 'commit' | 'tool' | 'late'>
> {
  readonly drills: PastResult[];
  /** As in the ledger; null if it is not there. */
  readonly id: string | null;
  readonly state: RunState;
  /** UTC; null if it did not end. */
  readonly endedAt: string | null;
  /** Null if it did not end. */
  readonly verdict: Verdict | null;
  /** Names of the drills that it was started with. */
  readonly planned: readonly string[];
  /** SHA-256 of the payload of its statement; null without one. */
  readonly statement: string | null;
  readonly inLedger: boolean;
  /** Why its files were removed; null if they were not. */
  readonly removed: string | null;
  /** Why its drills ended without a report. */
  readonly unreported?: string | undefined;
  /** The run that it was merged into: its drills count there. */
  readonly mergedInto: string | null;
  /** What people signed about it, newest first. */
  readonly attested: readonly AttestationRole[];
  /** Drills that did not recover, and whose finding a person closed. */
  readonly closed: readonly string[];
}

/** Returns a run of which only the start is known. */
export const runWithoutEnd = (directory: string, state: RunState, startedAt: string): PastRun => ({
  id: null,
  directory,
  state,
  startedAt,
  endedAt: null,
  verdict: null,
  planned: [],
  drills: [],
  commit: '',
  tool: '',
  statement: null,
  inLedger: false,
  removed: null,
  mergedInto: null,
  attested: [],
  closed: [],
});

/** One drill in one run. */
export interface Occurrence {
  readonly run: PastRun;
  readonly result: PastResult;
}

/** Returns the report of a drill in a run; undefined if it is gone. @param reports the directory of all runs */
export async function readReport(
  reports: string,
  { run, result }: { readonly run: PastRun; readonly result: Pick<PastResult, 'drill' | 'then'> },
): Promise<Report | undefined> {
  const file = join(reports, run.directory, result.then ?? result.drill, 'report.json');
  const text = await readFile(file, 'utf8').catch(() => '');
  const report = parseLoosely(text) as Report | undefined;
  return Array.isArray(report?.checks) ? upgradeReport(report) : report;
}

/** Runs whose drills count: a run that was merged counts through the merged one, and a withdrawn one ran none. */
export const counts = ({ mergedInto, state }: PastRun): boolean =>
  mergedInto === null && state !== 'withdrawn';

/** Returns the results of each drill, by its name, in the order of the runs. */
export const resultsByDrill = (runs: readonly PastRun[]): ReadonlyMap<string, readonly Occurrence[]> =>
  Map.groupBy(
    runs.filter(counts).flatMap((run) => run.drills.map((result) => ({ run, result }))),
    ({ result }) => result.drill,
  );
