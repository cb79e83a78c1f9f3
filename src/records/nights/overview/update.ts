// What happens to history after a run: the page of all runs is written again, and metrics if they are asked for.
import { join } from 'node:path';
import { utcNow } from '../../../support/clock.ts';
import { reasonOf } from '../../../support/errors.ts';
import { withLock } from '../../../support/lock.mjs';
import { asReachedHere, PROJECT } from '../../../support/project.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { findDifferences } from './difference.ts';
import { listOpenFindings } from './open-findings.ts';
import { writeMetrics } from './metrics/write.ts';
import { renderHistory } from './page/index-view.ts';
import { readHistory } from '../../history/history.ts';
import { findDeclared } from '../../history/declared.ts';
import { loadRules } from './status/rules.ts';
import { buildStatus } from './status/status.ts';

interface UpdateOptions {
  /** The directory of all runs. */
  readonly reports: string;
  /** Facts about the drills. Default: evidence.yml, if there is one. */
  readonly evidence?: string | undefined;
  /** Files of metrics. Default none. */
  readonly metrics?: readonly string[] | undefined;
}

/**
 * One at a time: of two runs that end together, the later one must not write what it read before the other ended.
 * @returns the page
 * @throws what the file system says
 */
export const refreshHistory = ({ reports, evidence, metrics }: UpdateOptions): Promise<string> =>
  withLock(join(reports, 'history'), async () => {
    const history = await readHistory(reports);
    const rules = await loadRules(history, evidence);
    const isDeclared = findDeclared(PROJECT, history);
    const { drills, status } = buildStatus(history, { now: utcNow(), rules, isDeclared });
    if (metrics) await writeMetrics(metrics, history, status);
    const compared = drills.map(
      async ({ drill, last, recoveries: [recovered] }) =>
        [drill, await findDifferences(reports, recovered, last)] as const,
    );
    const differences = new Map(await Promise.all(compared));
    const runs = history.runs().toArray();
    const { entries } = history.ledger();
    const findings = listOpenFindings(history, status.at);
    const file = join(reports, 'index.html');
    const facts = {
      runs,
      entries,
      status,
      system: rules.system,
      pauses: rules.pauses,
      differences,
      findings,
    };
    await writeAtomically(file, renderHistory(facts));
    return file;
  });

/** The same after a run: what fails is a warning, since it says nothing about a backup. */
export async function updateHistory(options: UpdateOptions): Promise<void> {
  await refreshHistory(options).catch((error: unknown) =>
    console.error(
      `warning: the overview page of all runs was not written: ${reasonOf(error)}\n` +
        asReachedHere(
          `what to do: Fix the error above, then write the page with \`swarm-drill history --page --reports ${options.reports}\`.`,
        ),
    ),
  );
}
