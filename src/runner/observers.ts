// Assembles the observers of a run: evidence, history, summary, ledger branch and notifications.
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Drill } from '../drill/plan.ts';
import { FACTS_FILE } from '../records/evidence/load-facts.ts';
import { keepOnBranch } from '../records/nights/ci/ledger-branch.ts';
import { BASELINE_FILE, readBaseline } from '../records/nights/overview/regression/baseline.ts';
import { failIfSlower } from '../records/nights/overview/regression/judge.ts';
import { updateHistory } from '../records/nights/overview/update.ts';
import { informPeople } from '../records/nights/messages.ts';
import { loadRecipients } from '../records/nights/notify/load.ts';
import { hasPage, type RunObserver } from '../records/nights/observer.ts';
import { takeTurn } from '../records/nights/turn.ts';
import { toJson, writeRunReport } from '../pipeline/report/write.ts';
import type { Seconds } from '../support/clock.ts';
import { createPalette } from '../terminal/palette.ts';
import { formatSummary } from '../terminal/summary.ts';
import { type EvidenceOptions, loadEvidenceTools, type Print, recordEvidence } from './evidence.ts';
import type { RunSettings } from './jobs/settings.ts';
import { audienceOf } from '../terminal/audience.ts';

/** As given on the command line; src/cli/commands/run.ts describes them. */
export interface ObserverOptions extends EvidenceOptions {
  readonly reports: string;
  readonly json?: boolean;
  readonly notify?: string;
  readonly wait?: Seconds;
  readonly ledgerBranch?: string;
  readonly metrics?: readonly string[];
  readonly failOnRegression?: boolean;
  readonly baseline?: string;
}

/**
 * Loads the observers' files, waits until no other run uses the machine, and fetches the ledger from its
 * branch.
 * @throws DrillError `usage` for an invalid file; `busy`, `ledger-branch`, `ledger-fork`. Nothing was started
 * then
 */
export async function prepareObservers(drills: readonly Drill[], options: ObserverOptions, print: Print) {
  const { evidence, metrics, json = false, ledgerBranch: branch } = options;
  const reports = resolve(options.reports);
  const tools = await loadEvidenceTools(options, print);
  const baseline = options.failOnRegression
    ? await readBaseline(options.baseline ?? join(reports, BASELINE_FILE))
    : undefined;
  const recipients = await loadRecipients(options.notify, evidence ?? FACTS_FILE);
  await using held = new AsyncDisposableStack();
  held.use(await takeTurn(options.wait, print));
  const ledger = { reports, repository: process.cwd(), key: tools.key };
  const onBranch = branch === undefined ? undefined : await keepOnBranch({ ...ledger, branch }, print);
  const turn = held.move();
  return {
    /** Returns the observers in the order in which they are called. The run's directory must exist. */
    observe: (run: RunSettings): readonly RunObserver[] => [
      recordEvidence(run, drills, { ...tools, ledgerOnBranch: branch !== undefined }, print),
      // If the run's page did not fit on the disk, the overview page won't either.
      {
        ended: async () => {
          if (hasPage(run.directory)) await updateHistory({ reports, evidence, metrics });
        },
      },
      printSummary(run.directory, json, print),
      ...(baseline ? [failIfSlower(baseline, print)] : []),
      ...(onBranch ? [onBranch] : []),
      informPeople(run.directory, drills.length, { recipients, system: tools.facts?.facts.system, print }),
    ],
    [Symbol.asyncDispose]: () => turn.disposeAsync(),
  };
}

/** Like `prepareObservers`, for an upgrade rehearsal, which has reports but no evidence, history or notifications. */
export async function prepareRehearsal(
  _drills: readonly Drill[],
  { wait, json = false }: ObserverOptions,
  print: Print,
): ReturnType<typeof prepareObservers> {
  const turn = await takeTurn(wait, print);
  return {
    observe: ({ directory }) => [
      {
        async ended() {
          await writeRunReport(directory, null);
        },
        failed: () => rm(directory, { recursive: true, force: true }),
      },
      printSummary(directory, json, print),
    ],
    [Symbol.asyncDispose]: async () => turn[Symbol.asyncDispose](),
  };
}

const printSummary = (directory: string, json: boolean, print: Print): RunObserver => ({
  async ended(report, error) {
    const page = hasPage(directory) ? directory : null;
    if (json) process.stdout.write(toJson(report));
    else if (error === undefined)
      print(formatSummary(report, page, createPalette(process.stdout), audienceOf(process.stdout)));
    // The error is already printed, and a summary would repeat it for every drill.
    if (error !== undefined && page !== null) print(`report: ${join(page, 'index.html')}`);
  },
});
