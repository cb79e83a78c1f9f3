// Writes reports to disk, each file whole.
import { existsSync, globSync } from 'node:fs';
import { mkdir, readFile, readlink, realpath, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import type { Approval } from '../../model/approval.ts';
import { runNameAt } from '../../support/clock.ts';
import { reasonOf, usage } from '../../support/errors.ts';
import { replaceLink, writeAtomically } from '../../support/write-file.ts';
import { readAccounting } from './accounting.ts';
import { readEarlierResults } from './earlier-results.ts';
import { FAILURE_PAGES } from './failures.ts';
import { renderFailure, renderIndex, renderReport, type RunContext } from './html.ts';
import { parseJournal } from '../../formats/journal/reader.ts';
import { withoutSecrets } from '../../formats/journal/secrets.ts';
import { upgradeReport, upgradeRun } from '../../formats/journal/upgrade.ts';
import { requireReadableVersion } from '../../formats/journal/versions.ts';
import { renderJunit } from './junit.ts';
import { buildReadableReport, reportUnreadable } from './readable-report.ts';
import { buildRun } from './run.ts';
import type { Report, Run } from './schema.ts';

export const JOURNAL_FILE = 'journal.jsonl';
const RUN_HINT = 'Pass the directory of a run, e.g. reports/latest.';

/**
 * Builds the report of the journal in `dir`, and writes nothing.
 * @throws DrillError `usage` when `dir` contains no journal, or one of another version
 */
export const readDrillReport = async (dir: string): Promise<Report> => upgradeReport(await buildFrom(dir));

async function buildFrom(dir: string): Promise<Report> {
  const journal = path.join(dir, JOURNAL_FILE);
  const name = path.basename(path.resolve(dir));
  let text: string;
  try {
    text = await readFile(journal, 'utf8');
  } catch (error) {
    if (isMissing(error))
      throw usage(
        `the directory "${dir}" contains no ${JOURNAL_FILE}, so it is not the report directory of a drill`,
        'Pass the report directory of a run, e.g. reports/latest, or of one drill in that run.',
      );
    return reportUnreadable(`${JOURNAL_FILE} can't be read: ${reasonOf(error)}`, { name });
  }
  const { events, damagedLines } = parseJournal(withoutSecrets(text));
  requireReadableVersion(events, journal);
  const at = (await stat(journal)).mtime.toISOString();
  return buildReadableReport(events, { name, at, damagedLines });
}

/**
 * Writes report.json and report.html next to the journal in `dir`.
 * @param approval as for `renderReport`
 * @param run name of the run; null if it has no page. Default: that of the directory
 * @throws as `readDrillReport`
 */
export async function writeDrillReport(
  dir: string,
  approval?: Approval | null,
  run?: string | null,
): Promise<Report> {
  return upgradeReport(await writeDrillFiles(dir, approval, run));
}

/** Returns what report.json has. */
async function writeDrillFiles(
  dir: string,
  approval?: Approval | null,
  run?: string | null,
): Promise<Report> {
  const report = await buildFrom(dir);
  await writeAtomically(path.join(dir, 'report.json'), toJson(report));
  const named = run === undefined ? path.basename(path.dirname(await realpath(dir))) : run;
  await writeAtomically(path.join(dir, 'report.html'), renderReport(upgradeReport(report), approval, named));
  return report;
}

/** Builds the report of a run from its journals, and writes nothing. @throws as `writeRunReport` */
export async function readRunReport(runDir: string): Promise<Run> {
  return buildRun(await Promise.all(requireDrills(runDir).map(readDrillReport)));
}

/**
 * Writes the reports of every drill in `runDir`, and its run.json, index.html, junit.xml and a page for each
 * kind of failure. Points the link `latest` next
 * to it at it. Rebuilds every report: the same journal always gives the same report.
 * @throws DrillError `usage` when no directory in `runDir` contains a journal, or one has a journal of another version
 */
export async function writeRunReport(runDir: string, approval?: Approval | null): Promise<Run> {
  const drills = requireDrills(runDir);
  const stored = buildRun(await Promise.all(drills.map((drill) => writeDrillFiles(drill, approval))));
  const run = upgradeRun(stored);
  const target = await realpath(runDir);
  await writeAtomically(path.join(runDir, 'run.json'), toJson(stored));
  const context = readRunContext(runDir, approval);
  await writeAtomically(path.join(runDir, 'index.html'), renderIndex(run, path.basename(target), context));
  await writeFailurePages(run, runDir, path.basename(target), context);
  await writeAtomically(path.join(runDir, 'junit.xml'), renderJunit(run));
  await updateLatestLink(target, run);
  return run;
}

/** Reads the files of a run that its pages show beside the reports. */
export const readRunContext = (runDir: string, approval?: Approval | null): RunContext => ({
  approval,
  accounting: readAccounting(runDir),
  earlier: readEarlierResults(runDir),
});

/** Writes one page for each kind of failure, and removes those of an earlier report of this run. */
async function writeFailurePages(run: Run, runDir: string, name: string, context: RunContext): Promise<void> {
  await rm(path.join(runDir, FAILURE_PAGES), { recursive: true, force: true });
  await mkdir(path.join(runDir, FAILURE_PAGES));
  for (const failure of run.failures)
    await writeAtomically(path.join(runDir, failure.page), renderFailure(failure, run, name, context));
}

/** Returns the directories of the drills in `runDir`. @throws DrillError `usage` if there are none */
export function requireDrills(runDir: string, hint = RUN_HINT): string[] {
  const journals = globSync(`*/${JOURNAL_FILE}`, { cwd: runDir });
  if (journals.length > 0) return journals.sort().map((journal) => path.join(runDir, path.dirname(journal)));
  const exists = existsSync(runDir);
  throw usage(
    `${runDir}: ${exists ? `no subdirectory contains a ${JOURNAL_FILE}` : 'no such directory'}`,
    hint,
  );
}

/** Compares when drills began with run names, which are start times: neither rebuilding nor merging old runs makes them the latest. */
async function updateLatestLink(runDir: string, { drills }: Run): Promise<void> {
  const link = path.join(path.dirname(runDir), 'latest');
  const name = path.basename(runDir);
  const present = await readlink(link).catch(() => undefined);
  const began = drills.map(({ startedAt }) => runNameAt(startedAt)).sort();
  const newer = present !== undefined && present !== name && present.slice(0, 20) > (began.at(-1) ?? name);
  if (newer && existsSync(link)) return;
  await replaceLink(link, name);
}

export const toJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
const isMissing = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && ['ENOENT', 'ENOTDIR'].includes(String(error.code));
