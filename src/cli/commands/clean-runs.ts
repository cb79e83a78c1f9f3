// swarm-drill clean --old-runs: removes the files of runs that are older than the retention time.
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { DURATION, parseDuration } from '../../records/evidence/format/duration.ts';
import { LEDGER_HEAD_FILE } from '../../records/evidence/format/files.ts';
import { type EvidencePlan, readPlan } from '../../records/evidence/format/plan.ts';
import { readSigningKey } from '../../records/evidence/read-key.ts';
import {
  planRetention,
  removeDumpDrills,
  removeRuns,
  signRemovals,
} from '../../records/nights/overview/retention.ts';
import { type History, readHistory } from '../../records/history/history.ts';
import { counts } from '../../records/history/past-run.ts';
import { updateHistory } from '../../records/nights/overview/update.ts';
import { loadRules } from '../../records/nights/overview/status/rules.ts';
import { utcNow } from '../../support/clock.ts';
import { usage } from '../../support/errors.ts';
import type { EvidenceOptions } from '../../runner/evidence.ts';

export interface CleanRunsOptions extends EvidenceOptions {
  readonly reports: string;
  /** How long files are kept, e.g. `400d`. Default: what evidence.yml says. */
  readonly keep?: string | undefined;
  readonly dryRun?: boolean | undefined;
}

const UNSIGNED =
  'warning: the old runs were removed, but the removal is not signed, because you did not pass --signing-key. Until it is signed, `verify` exits with code 2\n' +
  'what to do: To sign the removal now, repeat this command with `--signing-key <file>`, using the key that signs your runs.';

/** @throws DrillError `usage` without a retention time, and if runs would be removed sooner than promised */
export async function cleanRuns(options: CleanRunsOptions): Promise<void> {
  const { reports, evidence, dryRun = false, signingKey: file, signingKeyFd: descriptor } = options;
  const history = await readHistory(reports);
  const promised = (await loadRules(history, evidence)).retention?.keep;
  const keep = options.keep ?? promised;
  if (keep === undefined)
    throw usage(
      'no retention period is set for runs',
      'Pass e.g. --keep 400d, or set `retention: { keep: 400d }` in evidence.yml.',
    );
  const seconds = parseKeep(keep);
  if (isShorter(seconds, promised))
    throw usage(
      `--keep ${keep} is shorter than the retention period of ${promised} in evidence.yml`,
      `Pass --keep ${promised} or longer. Or shorten \`retention\` in evidence.yml.`,
    );
  const last = await findLastPlan(history);
  const recorded = last?.facts?.retention?.keep;
  if (isShorter(seconds, recorded))
    throw usage(
      `--keep ${keep} is shorter than the retention period of ${recorded} that the last run (${last?.directory}) recorded in its evidence`,
      `Pass --keep ${recorded} or longer. Or set a shorter \`retention\` in evidence.yml, run any drill so that the new period is recorded, and repeat this command.`,
    );
  const plan = planRetention(history, seconds, utcNow());
  const loaded = await readSigningKey({ file, descriptor });
  for (const warning of loaded?.warnings ?? []) console.error(`warning: ${warning}`);
  if (!dryRun && plan.remove.length > 0) {
    await removeRuns(reports, plan.remove, seconds, loaded?.key);
    if (!loaded && existsSync(join(reports, LEDGER_HEAD_FILE))) console.error(UNSIGNED);
    // Its links to these runs are dead now.
    await updateHistory({ reports, evidence });
  }
  if (!dryRun) await removeDumpDrills(reports, seconds, utcNow());
  const signed = loaded && !dryRun ? await signRemovals(reports, seconds, utcNow(), loaded.key) : [];
  for (const directory of signed) console.log(`signed: the earlier removal of ${directory}`);
  for (const { directory } of plan.remove)
    console.log(
      `${dryRun ? 'would remove' : 'removed'}: ${relative(process.cwd(), join(reports, directory))}`,
    );
  for (const { run, reason } of plan.keep) console.log(`kept: ${run.directory}: ${reason}`);
  console.log(
    `runs ${dryRun ? 'to remove' : 'removed'}: ${plan.remove.length}, older ones kept: ${plan.keep.length}`,
  );
}

const isShorter = (seconds: number, promised: string | undefined): boolean =>
  promised !== undefined && seconds < parseDuration(promised);

async function findLastPlan(history: History): Promise<EvidencePlan | undefined> {
  for (const { directory } of history.runs().filter(counts)) {
    const plan = await readPlan(join(history.reports, directory));
    if (plan) return plan;
  }
  return undefined;
}

function parseKeep(text: string): number {
  if (DURATION.test(text)) return parseDuration(text);
  throw usage(`expected a retention period, like 400d or 52w, got "${text}"`, 'Pass e.g. --keep 400d.');
}
