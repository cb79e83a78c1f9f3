// The directories of runs, named after their start, e.g. `2026-11-26T02-00-00Z`. They tell of runs that the ledger does not name: those
// that could not write it, and directories that were copied here.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { upgradeRun } from '../../formats/journal/upgrade.ts';
import { toDrillResults } from '../evidence/format/drill-results.ts';
import type { Run } from '../../pipeline/report/schema.ts';
import { type PastRun, runWithoutEnd } from './past-run.ts';

const RUN_NAME = /^\d{4}-\d\d-\d\dT/;

/** Returns the runs in `reports` that are not in `known`, in no order. @param known directories of the runs in the ledger */
export async function readOlderRuns(reports: string, known: ReadonlySet<string>): Promise<PastRun[]> {
  const runs = (existsSync(reports) ? readdirSync(reports, { withFileTypes: true }) : [])
    .filter((entry) => entry.isDirectory() && RUN_NAME.test(entry.name) && !known.has(entry.name))
    .map(({ name }) => parseRun(join(reports, name, 'run.json'), name) ?? describeUnended(name));
  if (runs.every(({ verdict }) => verdict === null || verdict === 'recovered')) return runs;
  // No ledger says that their reasons are free of secrets.
  const { shownReason } = await import('../older-runs/secrets.ts');
  return runs.map((run) => ({
    ...run,
    drills: run.drills.map((one) => ({ ...one, reason: shownReason(join(reports, run.directory), one) })),
  }));
}

/** Returns undefined for a run.json that does not exist, is damaged, or has another format. */
function parseRun(file: string, directory: string): PastRun | undefined {
  try {
    const run = JSON.parse(readFileSync(file, 'utf8')) as Run;
    if (run.schema !== 'swarm-drill/run@2') return undefined;
    const drills = toDrillResults(upgradeRun(run));
    const environment = run.drills.find((report) => report.environment)?.environment;
    return {
      ...describeUnended(directory),
      state: 'ended',
      startedAt: run.startedAt,
      endedAt: run.endedAt,
      verdict: run.verdict,
      planned: drills.map(({ drill }) => drill),
      drills,
      commit: environment?.commit ?? '',
      tool: environment?.tool ?? '',
    };
  } catch {
    return undefined;
  }
}

/** A directory without a run.json: the run was killed before it wrote one. Its name is its start. */
const describeUnended = (directory: string): PastRun =>
  runWithoutEnd(directory, 'did not end', startOf(directory));

/** Returns the time in a name like `2026-11-26T06-31-49Z-2`. */
function startOf(directory: string): string {
  const [, date = '', hour = '', minute = '', second = ''] =
    /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)/.exec(directory) ?? [];
  const text = `${date}T${hour}:${minute}:${second}.000Z`;
  return Number.isNaN(Date.parse(text)) ? new Date(0).toISOString() : text;
}
