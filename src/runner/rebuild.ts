// Builds and seals reports afterwards: for a run that was killed, or for several runs that are merged.
import { existsSync } from 'node:fs';
import { cp, realpath } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import type { EvidenceTools } from '../records/evidence/begin-run.ts';
import {
  BUNDLE_FILE,
  LEDGER_HEAD_FILE,
  MERGED_RUNS,
  PLAN_FILE,
  PLAN_TOKEN_FILE,
  STATEMENT_FILE,
  TEST_RESULT_FILE,
} from '../records/evidence/format/files.ts';
import { type PlanRecord, readPlan } from '../records/evidence/format/plan.ts';
import { plansOf, readRun, requireReadable, type StoredRun } from '../records/evidence/format/run.ts';
import { readLedger } from '../records/history/ledger.ts';
import type { SealRequest } from '../records/evidence/statement/build.ts';
import { mergeRuns, recordMissing } from '../pipeline/report/merge.ts';
import type { Run } from '../pipeline/report/schema.ts';
import { forgetUnreported, readUnreported } from '../pipeline/report/unreported.ts';
import { writeRunReport } from '../pipeline/report/write.ts';
import { reasonOf, usage } from '../support/errors.ts';
import { isVisible, ownerIsAlive } from '../support/owner.ts';
import { asReachedHere } from '../support/project.ts';
import { initialApproval, type Print, sealPages } from './evidence.ts';

/**
 * Builds the reports of an unsealed run. If the run has a plan, it was killed, so it is sealed now to give
 * its ledger entry an end.
 * @throws DrillError `usage` if the run is sealed, or still running
 */
export async function rebuildRun(directory: string, tools: EvidenceTools, print: Print): Promise<Run> {
  await requireUnsealed(directory);
  const plan = await readPlan(directory);
  const merged = readParts(directory);
  if (!plan && merged.length === 0) return writeRunReport(directory);
  const path = await realpath(directory);
  if (plan) {
    const start = await findStart(path);
    // A run from another machine is assumed to have ended, or its files would not be here.
    if (start && isVisible(start.owner) && ownerIsAlive(start.owner))
      throw usage(
        `the run in ${directory} is still in progress, as process ${start.pid}`,
        'Wait until the run ends, or stop that process. Then repeat this command.',
      );
    await recordMissing(directory, namesIn([plan]), {
      reason: 'not started: the run crashed or was killed',
      hint: asReachedHere('Start a new run with `swarm-drill run --last-failed`.'),
    });
  }
  const unreported = readUnreported(directory);
  const run = await writeRunReport(directory, initialApproval(tools, null, true));
  await forgetUnreported(directory);
  const why =
    unreported === undefined
      ? 'the program that ran the drills ended before it sealed the run'
      : `its report could not be written when the drills had ended (${unreported})`;
  const late = `${why}; the reports were built from their journals`;
  await sealLate({ directory: path, run, ...(plan ? { late } : { merged }) }, tools, print);
  return run;
}

/** Merges runs into `target`, an empty directory, and seals it. @throws as `mergeRuns` does */
export async function mergeAndSeal(
  directories: readonly string[],
  target: string,
  tools: EvidenceTools,
  print: Print,
): Promise<Run> {
  await keepEvidence(directories, target);
  const merged = readParts(target);
  const planned = namesIn(merged.flatMap(plansOf));
  const run = await mergeRuns(directories, target, initialApproval(tools, null, true), planned);
  await sealLate({ directory: target, run, merged }, tools, print);
  return run;
}

/** The files that are copied into the merged run, because the original run may be on another machine. */
const EVIDENCE_FILES = [
  PLAN_FILE,
  PLAN_TOKEN_FILE,
  BUNDLE_FILE,
  STATEMENT_FILE,
  TEST_RESULT_FILE,
  MERGED_RUNS,
];

/** Copies the evidence of each run into `target`, the merged run: it shows what was planned, and who signed which journal. */
async function keepEvidence(directories: readonly string[], target: string): Promise<void> {
  for (const [index, directory] of directories.entries())
    for (const name of EVIDENCE_FILES.filter((one) => existsSync(join(directory, one))))
      await cp(join(directory, name), join(target, MERGED_RUNS, String(index + 1), name), {
        recursive: true,
      });
}

/** Returns the runs that a run was merged from, if they had evidence. @throws DrillError `usage` for damaged evidence */
function readParts(directory: string): readonly StoredRun[] {
  if (!existsSync(join(directory, MERGED_RUNS))) return [];
  const { merged } = readRun(directory);
  merged.forEach(requireReadable);
  return merged;
}

const namesIn = (plans: readonly PlanRecord[]): string[] =>
  plans.flatMap(({ drills }) => drills.map(({ name }) => name));

/** A sealed run's statement has the hashes of its pages, so they must not change. @throws DrillError `usage` */
export async function requireUnsealed(directory: string): Promise<void> {
  if (![BUNDLE_FILE, STATEMENT_FILE].some((file) => existsSync(join(directory, file)))) return;
  throw usage(
    `${directory}: the reports of this run cannot be regenerated in place, because changing any file would invalidate the run's evidence`,
    `Run \`swarm-drill report --merge ${directory}\` instead. --merge also accepts a single run, and writes the reports to a new directory.`,
  );
}

/**
 * Does not seal without a key if other runs are signed. A seal is final, and `verify` fails on an unsigned
 * run among signed ones.
 */
async function sealLate(
  request: Omit<SealRequest, 'key' | 'authority'>,
  tools: EvidenceTools,
  print: Print,
): Promise<void> {
  const { directory } = request;
  if (!tools.key && existsSync(join(dirname(directory), LEDGER_HEAD_FILE)))
    return print(
      'warning: the reports were built, but the run is not sealed yet: the other runs are signed, and you passed no key\n' +
        'what to do: Seal the run with the key that signed the other runs: ' +
        asReachedHere(`\`swarm-drill report ${relative(process.cwd(), directory)} --signing-key <file>\`.`),
    );
  await sealPages({ ...request, ...tools }, initialApproval(tools, null, true), print).catch(
    (error: unknown) => print(`warning: ${directory} has no evidence: ${reasonOf(error)}`),
  );
}

async function findStart(directory: string) {
  const { entries } = await readLedger(dirname(directory));
  return entries
    .filter((entry) => entry.event === 'start')
    .findLast((entry) => entry.directory === basename(directory));
}
