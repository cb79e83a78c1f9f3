// Runs drills as `run` does, one at a time in one lab, and hands their reports to vitest. They are in no history, ledger or evidence.
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Drill } from '../drill/plan.ts';
import { JOURNAL_FILE, writeDrillReport } from '../pipeline/report/write.ts';
import { describeError, hintOf, reasonOf } from '../support/errors.ts';
import { takeLock } from '../support/lock.mjs';
import type { FileReports } from '../vitest/started-drills.ts';
import { recordNotStarted } from './jobs/post-mortem.ts';
import { copyHistory } from './jobs/copy-history.ts';
import { type RunSettings, settingsIn } from './jobs/settings.ts';
import { findDrills } from './select/drill-files.ts';
import { LineView } from '../terminal/line-view.ts';
import { Interruption, onInterrupt } from '../terminal/interrupt.ts';
import { runInLabs } from './run.ts';
import { startTypeCheck } from './types/type-check.ts';

/**
 * Prints the reports of each file as a line of JSON as soon as its drills have ended. When standard input
 * closes, as it does if vitest is killed, the drills are stopped and cleaned up.
 * @param files paths
 * @param reports the directory of all runs; this run goes into its subdirectory `vitest`
 */
export async function runForVitest(files: readonly string[], reports: string): Promise<void> {
  const view = new LineView((line) => console.error(line));
  const interruption = new Interruption(view);
  using _listening = onInterrupt(interruption);
  process.stdin.once('end', interruption.stopGracefully).resume();
  const drills = await findDrills(files);
  // Every vitest writes to the same directory, and reads its verdicts from there. The lock ends with this process.
  const waitFor = () => view.print('another vitest is running drills of this project: waiting until it ends');
  await takeLock(join(reports, 'vitest'), { waiting: waitFor, signal: interruption.signal });
  const run = await prepareRun(drills, resolve(reports));
  const waiting = new Set(drills);
  const printReports = async (file: string): Promise<void> => {
    const ofFile = drills.filter((drill) => drill.file === file);
    const printed: FileReports = {
      file,
      reports: await Promise.all(ofFile.map(({ name }) => writeDrillReport(join(run.directory, name)))),
    };
    for (const { name } of ofFile) view.print(`report: ${join(run.directory, name, 'report.html')}`);
    console.log(JSON.stringify(printed));
  };
  const printed: Promise<void>[] = [];
  const onEnd = (drill: Drill): void => {
    waiting.delete(drill);
    if (![...waiting].some(({ file }) => file === drill.file)) printed.push(printReports(drill.file));
  };
  try {
    using checking = startTypeCheck(drills, view.print);
    await runInLabs({ drills, history: new Map() }, { checking, jobs: 1, onEnd }, run, view, interruption);
  } catch (error) {
    await recordUnstarted(drills, run, error);
  }
  await Promise.all(printed);
  for (const file of new Set([...waiting].map((drill) => drill.file))) await printReports(file);
}

async function prepareRun(drills: readonly Drill[], reports: string): Promise<RunSettings> {
  // A drill looks for its history of backups next to the directory of its run.
  const aside = join(reports, 'vitest');
  const directory = join(aside, 'latest');
  for (const { name } of drills) {
    await rm(join(directory, name), { recursive: true, force: true });
    await copyHistory(reports, aside, name);
  }
  return settingsIn(directory);
}

/** @param error why the run ended before these drills began */
async function recordUnstarted(drills: readonly Drill[], run: RunSettings, error: unknown): Promise<void> {
  for (const drill of drills) {
    if (existsSync(join(run.directory, drill.name, JOURNAL_FILE))) continue;
    const cause = drill.mistake ?? error;
    await recordNotStarted(run, drill, {
      reason: reasonOf(cause),
      detail: describeError(cause),
      hint: hintOf(cause),
    });
  }
}
