// swarm-drill clean --published: lists the passwords and rows that operations/clean-published/ finds in reports, and has it remove them.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findPublished, placesIn, type PublishedRun } from '../../operations/clean-published/find.ts';
import { rewriteRuns } from '../../operations/clean-published/rewrite.ts';
import { readHistory } from '../../records/history/history.ts';
import { updateHistory } from '../../records/nights/overview/update.ts';
import { count } from '../../support/count.ts';
import { usage } from '../../support/errors.ts';
import { withLedgerLock } from '../../records/evidence/ledger/lock.ts';
import { asReachedHere } from '../../support/project.ts';
import type { CleanRunsOptions } from './clean-runs.ts';

const WHAT_TO_DO =
  'what to do: Find the commands listed above in your own scripts and drill files. If one contains a password, change that password. Then delete all other copies of the reports, such as CI artifacts and emails. ' +
  'See "Secrets in reports of 0.1.0" in CHANGELOG.md for the steps, including for reports that cannot be cleaned.';

/** @throws DrillError `usage` if there is no such directory, or a run has not ended */
export async function cleanPublished({ reports, evidence, dryRun = false }: CleanRunsOptions): Promise<void> {
  if (!existsSync(reports))
    throw usage(`${reports}: no such directory`, 'Pass the reports directory with --reports.');
  const runs = dryRun ? findPublished(await readHistory(reports)) : await removePublished(reports);
  if (!dryRun && runs.length > 0) await updateHistory({ reports, evidence });
  const showing = runs.filter((run) => placesIn(run).length > 0);
  for (const run of showing) {
    const done = run.cover
      ? `the reports may contain passwords or database rows, but cannot be edited, because ${run.cover} protects this run against changes`
      : dryRun
        ? 'the reports may contain passwords or database rows; repeat this command without --dry-run to remove them from the reports'
        : 'possible passwords and database rows were removed from the reports';
    console.log(
      `${join(reports, run.directory)}: ${done}. Anyone with a copy of the original reports can read the following text, including any password (shown here as "…"):`,
    );
    for (const place of placesIn(run)) console.log(`  ${place}`);
  }
  const covered = showing.filter(({ cover }) => cover).length;
  console.log(
    `runs ${dryRun ? 'to clean' : 'cleaned'}: ${showing.length - covered}, runs that cannot be cleaned: ${covered}`,
  );
  if (showing.length > 0) console.log(asReachedHere(WHAT_TO_DO));
}

const removePublished = (reports: string): Promise<PublishedRun[]> =>
  withLedgerLock(reports, async () => {
    const history = await readHistory(reports);
    const running = history.runs().find(({ state }) => state === 'running');
    if (running)
      throw usage(
        `${join(reports, running.directory)}: the run has not ended`,
        'Wait until that run has ended, then repeat this command. Nothing was changed.',
      );
    const runs = findPublished(history);
    const uncovered = runs.filter(({ cover }) => !cover);
    if (uncovered.length > 0) await rewriteRuns(reports, uncovered);
    return runs;
  });

/** Says how to go on, if runs in this directory may show secrets. */
export async function offerPublished(reports: string): Promise<void> {
  // Reports that this user can't read are no reason for `clean` to fail.
  const runs = await readHistory(reports)
    .then(findPublished)
    .catch(() => []);
  const showing = runs.filter((run) => placesIn(run).length > 0);
  if (showing.length === 0) return;
  console.log(
    asReachedHere(
      `found: ${count(showing.length, 'run')} of an older release in ${reports} may show passwords or rows: ` +
        '`swarm-drill clean --published --dry-run` lists the locations',
    ),
  );
}
