// One folder for an auditor: the runs of a CI system, downloaded from its jobs, with the ledger of its branch and what people signed since.
import { existsSync, readdirSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { readLedger } from '../../history/ledger.ts';
import { takeAttested } from '../../nights/ci/attest-on-branch.ts';
import { ATTESTED, type BranchOfOrigin, filesIn, readExisting } from '../../nights/ci/branch.ts';
import { usage } from '../../../support/errors.ts';
import { replaceLink } from '../../../support/write-file.ts';
import { BUNDLE_FILE, PLAN_FILE, STATEMENT_FILE } from '../format/files.ts';
import { isEnd } from '../format/ledger.ts';
import { listUnshared } from '../ledger/merge.ts';

/** Names of runs. */
export interface GatheredRuns {
  /** In the folder now. */
  readonly here: readonly string[];
  /** In the ledger only: their files were not downloaded, or are gone. */
  readonly absent: readonly string[];
  /** Of those here: their jobs were killed. */
  readonly unsealed: readonly string[];
  /** Not in the ledger, and so not in the folder. */
  readonly unknown: readonly string[];
}

/**
 * @param from directories with unpacked artifacts: runs may be anywhere in them
 * @param output may have the runs of an earlier time
 * @throws DrillError as `readExisting`; `usage` if `output` has another ledger, or a run has statements that the branch lacks
 */
export async function gatherReports(
  from: readonly string[],
  output: string,
  where: BranchOfOrigin,
): Promise<GatheredRuns> {
  const found = new Map(from.flatMap(findRuns).map((path) => [basename(path), path]));
  await using stored = await readExisting(where);
  // The end of a killed run that was sealed in this folder is taken from its statement again.
  if ((await listUnshared(output, stored.directory)).some(({ event }) => event !== 'end'))
    throw usage(
      `the export would overwrite the list of runs in the output directory "${output}", and some of those runs are not recorded on the git branch "${where.branch}"`,
      'Pass a new directory with --output, and keep the old directory. The export will contain only the runs that are on the branch.',
    );
  for (const name of filesIn(stored.directory)) await cp(join(stored.directory, name), join(output, name));
  const { entries } = await readLedger(output);
  const known = [...new Set(entries.map(({ directory }) => directory))].sort();
  const isHere = (name: string): boolean => existsSync(join(output, name));
  for (const name of known) {
    const path = found.get(name);
    if (path !== undefined && !isHere(name)) await cp(path, join(output, name), { recursive: true });
    if (isHere(name)) await takeAttested(join(stored.directory, ATTESTED, name), join(output, name));
  }
  const here = known.filter(isHere);
  const newest = here.at(-1);
  if (newest !== undefined) await replaceLink(join(output, 'latest'), newest);
  const ended = new Set(entries.filter(isEnd).map(({ directory }) => directory));
  const isSealed = (name: string): boolean =>
    [BUNDLE_FILE, STATEMENT_FILE].some((file) => existsSync(join(output, name, file)));
  return {
    here,
    absent: known.filter((name) => ended.has(name) && !isHere(name)),
    unsealed: here.filter((name) => !isSealed(name)),
    unknown: [...found.keys()].filter((name) => !known.includes(name)),
  };
}

/** Returns the directories of the runs in `directory`, which may be one itself. Links such as `latest` are left out. */
function findRuns(directory: string): string[] {
  if (!existsSync(directory))
    throw usage(
      `the directory "${directory}" does not exist`,
      'Pass the directory with the downloaded CI artifacts.',
    );
  if ([BUNDLE_FILE, STATEMENT_FILE, PLAN_FILE].some((name) => existsSync(join(directory, name))))
    return [directory];
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => findRuns(join(directory, name)));
}
