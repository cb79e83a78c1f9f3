// What to do about each failed check, and about each problem that a check could not attribute to the backup.
import { pointToJobOutput } from '../../../model/job-output.ts';
import { NOTHING_RESTORED } from '../../../model/nothing-restored.ts';
import { type CheckResult, isOfKind, kindOf } from '../../../model/check.ts';
import type { CheckKind } from '../../../model/check-kinds.ts';
import { MOST_MISSING_FILES } from '../../../support/redaction/in-full.ts';
import { isUnresolved } from '../check-status.ts';
import { isPartialLoss, restoredNothing } from '../job-failure.ts';
import type { Report } from '../schema.ts';
import { listDoubts, reportsDataLoss, reportsLostBackups } from './drill/problems.ts';
import { adviseOnFailedUpgrade } from './drill/upgrade-view.ts';

export interface Remedy {
  readonly advice: string;
  /** The checks that it is for. */
  readonly checks: readonly CheckResult[];
  /** Set if another failure may be their cause. Their own advice would then mislead. */
  readonly isConsequence?: boolean;
}

export const BACKUP_JOB =
  'Check that the backup job still runs and saves new data each time, and read its log.';

const READ_LOG =
  'Run the drill with `--keep`, which leaves the lab running, and read the log of the service that failed. It may lack a variable or a secret, or its restored data may be damaged or from another version. To skip the service in drills, add it to `leave-out` in the drill file.';
const ASK_PRODUCTION =
  'Run the query, request or command of the failed expectation in production. If it fails there too, correct the expectation. If it succeeds there, the backup is probably incomplete: fix the backup job.';

const ASK_RUNBOOK =
  'Run the drill with `--keep`, which leaves the lab running, and check where the runbook restored the data: the application may read a different database or volume. If the data is nowhere, the backup lacks it: fix the backup job.';

const FIX_RUNBOOK =
  'Correct the runbook line that failed, and run the drill again. If the line cannot find a file from the backup, also check that the backup contains that file.';
const FIX_JOB =
  'Make the backup job save this data, and check that a target under `restore` in the drill file covers it.';

const OF_FIRST_BACKUP =
  'Change the backup job so that it saves what is missing. If the backup already has it, add it to `restore` in the drill file.';

const LOST_BACKUPS =
  'Older backups have been deleted from the repository; the drill reports that once for each restore target. Check the retention settings of the backup job, and who can delete backups. If they were deleted on purpose, run each `accept` command.';

const KEEP_OLDER = 'Do not delete the older backups: you need them if production has lost the data, too.';
const FIND_LAST_GOOD = 'To find the newest complete backup, run this drill with `--last-good`.';

/** The advice for a finding that has none of its own. */
export function adviseOnRepair(report: Report): string {
  const ofPartialLoss = restoredNothing(report)
    ? 'the compose files or the recovery procedure'
    : 'the compose files, the backup job or the recovery procedure';
  const what = isPartialLoss(report.job?.disaster)
    ? ofPartialLoss
    : 'the backup job or the restore procedure';
  return `A real recovery would have the same problem. Fix ${what}, and run the drill again.`;
}

const KEEP_DATA =
  'check that its service writes it to a named volume or a bind mount, and that a placement constraint keeps the service on the node with that data.';
const AFTER_FAILURE =
  'Run the drill with `--keep`, which leaves the lab running, and read the log of the service that failed. Check that its restart policy and its placement constraints let it start again after this failure.';

const FIX_START =
  'Look for what deletes or overwrites this data when the application starts, such as an entrypoint, a migration or a cleanup task. To inspect the application, run the drill with `--keep`, which leaves the lab running.';

const AFTER_RUNBOOK = 'The runbook error may be the cause. Fix the runbook first, and run the drill again.';
const AFTER_BACKUP = 'The other failures above may be the cause. Fix them first, and run the drill again.';

const OF_FAILED: Readonly<Partial<Record<CheckKind, string>>> = {
  'baseline-rows': FIX_JOB,
  'baseline-files': FIX_JOB,
  'matches-production':
    'Production had this data when the backup was made, so look for it in the backup. If the backup lacks it, make the backup job save it. If the backup has it, check that the compose files define its volume, and that the drill file has a target for it under `restore`. If the data is excluded on purpose, run the suggested `accept` command.',
  'has-all':
    'If production still has the data, fix the backup job. If the data was deleted on purpose, run the suggested `accept` command.',
  'files-arrived': NOTHING_RESTORED,
  'dump-loaded': NOTHING_RESTORED,
  'database-has-rows': NOTHING_RESTORED,
  'store-has-data': NOTHING_RESTORED,
  'part-arrived':
    'The restored files differ from what the drill found when it first listed the backup, so something may have written to the backup during the drill. Run the drill again when the backup job has finished. If it fails again, check the backup for damage.',
  'swarm-of-file':
    'The swarm may have changed while its state was being copied. Make a new backup while nobody changes the swarm, and run the drill again.',
  'file-access':
    'Make the backup job keep the owners and permissions of the files, for example with `cp -a` or `rsync -a`. Then make a new backup, and run the drill again.',
  'database-intact':
    'Keep the older backups, and run an integrity check on the production database. If that database is intact, the backup job probably copies the files of a running server: stop the server during the backup, or use a dump or the backup tool of the database.',
  'backup-recent': BACKUP_JOB,
  'runbook-works': FIX_RUNBOOK,
  'whole-in-time': 'Make the restore faster, or agree on a longer RTO and set it as `rto` in the drill.',
  'files-whole':
    'Keep the older backups. To get a list of the damaged files, run the drill again with `--in-full list.txt`. Check those files in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup. If no intact copy exists, accept the loss with the suggested `accept` command.',
  'rows-find-files': `Run the drill again with \`--in-full list.txt\`, which writes the names of up to ${MOST_MISSING_FILES} missing files to list.txt. Look for those files in production. If production has the files, fix the backup job: it copies the wrong directory, or only some of the files. If production lacks them too, run the suggested \`accept\` command.`,
  'application-answers':
    'Open the failing pages in production; the option `--in-full <file>` saves their addresses. If they work in production, run the drill with `--keep`, and look for missing data in the restored application. If they fail in production too, or fail only because the lab has no internet access, run the suggested `accept` command.',
  'services-run': READ_LOG,
  'commits-survive':
    'Make the database server sync each commit to disk before it acknowledges it. The backup job is not at fault.',
  'works-as-before': AFTER_FAILURE,
  'own-tests':
    'The report has the output of the command under `tests` in the drill file. To debug the tests against the restored application, run the drill with `--keep`, which leaves the lab running.',
};

/** Returns the remedies in the order of the checks, but failures that may follow from others come last. */
export function listRemedies(report: Report): Remedy[] {
  const failed = report.checks.filter(({ result }) => result === 'fail');
  const adviceIfConsequence = (check: CheckResult): string | undefined => adviseOnConsequence(check, failed);
  // A drill of an older backup may itself be a step of `--last-good`.
  const afterLoss = report.stored?.earlier === undefined ? `${KEEP_OLDER} ${FIND_LAST_GOOD}` : KEEP_OLDER;
  const ordered = failed.toSorted(
    (a, b) => Number(adviceIfConsequence(a) !== undefined) - Number(adviceIfConsequence(b) !== undefined),
  );
  const adviceOf = (check: CheckResult): string =>
    adviceIfConsequence(check) ?? explainAccept(adviseOnCheck(check, report), check);
  return [...Map.groupBy(ordered, adviceOf)].map(([advice, checks]) => ({
    advice: checks.some((check) => reportsDataLoss(check) && check.comparison?.backups !== 0)
      ? `${advice} ${afterLoss}`
      : advice,
    checks,
    isConsequence: checks.some((check) => adviceIfConsequence(check) !== undefined),
  }));
}

/** A drill of a dump alone, or of an older backup, records nothing that `accept` could use, and so prints no such command. */
function explainAccept(advice: string, { findings = [], comparison }: CheckResult): string {
  const hasCommand = [...findings, ...(comparison?.changes ?? [])].some(({ accept }) => accept !== undefined);
  return hasCommand || !advice.includes('the suggested `accept` command')
    ? advice
    : `${advice} Only a run of a drill file with its newest backup suggests that command.`;
}

/** A broken runbook can explain any failure but old or lost backups. Missing or damaged data can explain why expectations and tests fail. */
function adviseOnConsequence(check: CheckResult, failed: readonly CheckResult[]): string | undefined {
  if (isOfKind(check, 'runbook-works', 'backup-recent') || reportsLostBackups(check)) return undefined;
  if (failed.some((one) => isOfKind(one, 'runbook-works'))) return AFTER_RUNBOOK;
  const isDataWrong = failed.some(
    (one) =>
      !isOfKind(one, 'expectation', 'own-tests', 'backup-recent', 'whole-in-time') &&
      !reportsLostBackups(one),
  );
  return isDataWrong && isOfKind(check, 'expectation', 'own-tests') ? AFTER_BACKUP : undefined;
}

function adviseOnCheck(check: CheckResult, report: Report): string {
  const kind = kindOf(check);
  const ofUpgrade = adviseOnFailedUpgrade(check, report);
  if (ofUpgrade !== undefined) return ofUpgrade;
  if (check.reasons?.some(({ code }) => code === 'data-destroyed')) return FIX_START;
  if (kind === 'expectation') return adviseOnExpectation(report);
  if (reportsLostBackups(check)) return LOST_BACKUPS;
  if (check.comparison && !reportsDataLoss(check)) return OF_FIRST_BACKUP;
  const advice = adviseOnPartialLoss(check, report) ?? (kind && OF_FAILED[kind]) ?? adviseOnRepair(report);
  return report.job?.outputs ? pointToJobOutput(advice) : advice;
}

/** Returns undefined if the advice for a total loss holds. */
function adviseOnPartialLoss(check: CheckResult, report: Report): string | undefined {
  if (!isPartialLoss(report.job?.disaster)) return undefined;
  if (isOfKind(check, 'services-run')) return AFTER_FAILURE;
  if (!isOfKind(check, 'baseline-rows', 'baseline-files')) return undefined;
  return restoredNothing(report)
    ? `The recovery restored nothing from the backup. If the failure destroys this data, the recovery must restore it. If the data should have survived, ${KEEP_DATA}`
    : `If the failure destroys this data, make the backup job save it, and check that the recovery restores it. If the data should have survived, ${KEEP_DATA}`;
}

function adviseOnExpectation({ checks, runbooks, job }: Report): string {
  const isPartial = isPartialLoss(job?.disaster);
  if (checks.some((check) => isOfKind(check, 'services-run', 'application-answers') && isUnresolved(check)))
    return isPartial ? AFTER_FAILURE : READ_LOG;
  if (runbooks) return ASK_RUNBOOK;
  if (isPartial)
    return 'No comparison has found missing data. Either the application does not work after this failure, or the fixtures do not meet this expectation. To find out, run the drill with `--keep`, which leaves the lab running, and read the log of the service.';
  return job
    ? 'The restored data equals the data before the backup, so the fixtures probably do not meet this expectation. Correct the expectation or the fixtures.'
    : ASK_PRODUCTION;
}

const IN_THE_LAB =
  'The drill cannot tell the cause. The restored data may be damaged, a key or a file may be in no backup, or the service may need the internet, which the lab cannot reach. To find out, run the drill with `--keep`, which leaves the lab running, and read the log of the service. If data is damaged or missing, repair the backup. If the service only needs the internet, run the suggested `accept` command, or add the service to `leave-out` in the drill file.';
const OF_FOLDERS =
  'The drill cannot tell whether the backup lacks files. Compare the directory that the backup job copies with the directory that production writes to. If they differ, fix the job. If they are the same, and the backup has all the files that production has, run the suggested `accept` command.';

const NEW_DATABASE =
  'Make sure that the backup job dumps each database that the application uses, and that the drill file loads each dump into the right database.';

const OF_ACCESS =
  'Compare the owners and permissions of the files with production. If they differ, make the backup job keep them. If they are the same, run the suggested `accept` command.';
const OF_PASSWORD =
  'Give the service the password that its database account has in the backup, and run the drill again.';

const OF_LOSS = `Find out whether this data was deleted on purpose. If it was, run the suggested \`accept\` command. If not, keep the older backups. ${FIND_LAST_GOOD}`;
const OF_MANIFEST =
  'The drill cannot tell whether the backup has all that production had. Compare the two by hand. If data is missing, or the manifest has failed, fix the backup job. Otherwise run the suggested `accept` command.';

export const listDoubtRemedies = (report: Report): Remedy[] =>
  [
    ...Map.groupBy(
      report.checks.filter((check) => listDoubts(check).length > 0),
      (check) => adviseOnFailedUpgrade(check, report) ?? explainAccept(adviseOnDoubt(check), check),
    ),
  ].map(([advice, own]) => ({ advice, checks: own }));

function adviseOnDoubt(check: CheckResult): string {
  if (isOfKind(check, 'has-all')) return OF_LOSS;
  if (isOfKind(check, 'matches-production')) return OF_MANIFEST;
  if (isOfKind(check, 'no-new-database')) return NEW_DATABASE;
  if (isOfKind(check, 'file-access')) return OF_ACCESS;
  if (isOfKind(check, 'database-logins')) return OF_PASSWORD;
  return isOfKind(check, 'rows-find-files', 'folders-in-use') ? OF_FOLDERS : IN_THE_LAB;
}
