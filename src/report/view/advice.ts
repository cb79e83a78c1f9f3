// What to do about the result of a drill, for its page and the terminal.
import { listObjectives } from '../../drill/verdict/verdict.ts';
import type { CheckKind } from '../../model/check-kinds.ts';
import { identifyCheck, isOfKind } from '../../model/released-words.ts';
import { isUnresolved } from '../check-status.ts';
import type { Report } from '../schema.ts';
import { openGapsOf, refusalsOf } from './drill/restore-view.ts';

const BACKUP_JOB = 'Check the log of the backup job: its last backup is too old.';

const READ_LOG =
  'Run the drill with `--keep`, and read the log of this service. Its data may be damaged, or from another version. If the service must not run in drills, add it to `leave-out`.';
const ASK_PRODUCTION =
  'Run the same query against production. If it passes there, the backup lacks this data: fix the backup job. If not, change the expectation.';

const ASK_RUNBOOK =
  'Run the drill with `--keep`, and check where the runbook restored the data: the application may read a different database or volume. If the data is nowhere, the backup lacks it: fix the backup job.';

const FIX_RUNBOOK = 'Correct this line of the runbook, and run the drill again.';
const FIX_JOB =
  'Make the backup job save this data, and add a target for it to `restore`. If it needs no backup, declare that there with `{ empty: <reason> }`.';

/** The first that fits a failed check counts. */
const OF_FAILED: readonly (readonly [CheckKind, string])[] = [
  ['baseline-rows', FIX_JOB],
  ['baseline-files', FIX_JOB],
  [
    'matches-production',
    'Production had this data when the backup was made. Check that the backup job saves it, and that a target in `restore` covers it. If it is excluded on purpose, run the `accept` command of the finding once.',
  ],
  [
    'has-all',
    'Keep the older backups: `swarm-drill run --last-good` finds the newest complete one. If production still has the data, fix the backup job. If production lost it, restore it. If it was deleted on purpose, run the `accept` command that is shown with the failure.',
  ],
  [
    'database-intact',
    'Keep the older backups, and run the database checker in production. If production is intact, the job probably copies the files of a running server: stop the server first, or use a dump or its backup tool.',
  ],
  ['backup-recent', BACKUP_JOB],
  ['runbook-works', FIX_RUNBOOK],
  ['whole-in-time', 'Make the restore faster, or agree on a longer RTO.'],
  [
    'files-whole',
    'Keep the older backups, and check the same files in production: `--in-full <file>` lists them. If they are intact there, repair the backup job. If they are broken there, too, restore them from an older backup, or accept the finding.',
  ],
  [
    'rows-find-files',
    'Look for the same files in production: `--in-full <file>` lists some. If they are there, the backup job copies an old directory, or only some of the files: fix the job. If production lacks them, too, accept the finding.',
  ],
  [
    'application-answers',
    'Request the same pages from production: `--in-full <file>` lists them, and `--keep` lets you open the restored application. If the pages fail only in the lab, accept the finding.',
  ],
  ['services-run', READ_LOG],
  ['expectation', ASK_PRODUCTION],
];

const IN_THE_LAB =
  'Read the error of the service: `--keep` lets you inspect it with its data. If it rejects the data, repair the backup. If it only fails because the lab has no internet access, record that with the `accept` command of this finding.';
const OF_FOLDERS =
  'Compare the directory that the job copies with the one that production writes to. If they are the same, and production has no other files, record the reason with the `accept` command of this finding.';

const NEW_DATABASE =
  'Check which database production uses. Set `database:` to its name in the restore target of its dump, or add it to the backup job. If it needs no backup, use the `accept` command of this finding.';

const REPAIR =
  'This would happen in an emergency, too. Repair the backup or its restore, and run the drill again.';

export function adviseOn(report: Report): string {
  const { verdict, failure, checks, stored, complete } = report;
  if (verdict === 'recovered') return adviseOnRestore(report) ?? adviseOnGreen(report);
  const isRed = verdict === 'not-recovered';
  if (failure && (failure.blame === 'finding') === isRed)
    return (
      failure.hint ??
      (isRed
        ? REPAIR
        : 'This result says nothing about the backup. Check the machine with `swarm-drill doctor`, and run the drill again.')
    );
  const lacksManifest = checks.some(
    (one) =>
      isOfKind(one, 'matches-production') && one.required && one.result === 'unproven' && !one.notChecked,
  );
  if (!isRed && lacksManifest)
    return 'The backup could not be compared with production. Fix the cause above, make a new backup, and run the drill again.';
  const doubted = checks.find(({ findings = [] }) => findings.some(({ is }) => is === 'doubt'));
  if (!isRed && doubted && isOfKind(doubted, 'no-new-database')) return NEW_DATABASE;
  if (!isRed && doubted)
    return isOfKind(doubted, 'rows-find-files', 'folders-in-use') ? OF_FOLDERS : IN_THE_LAB;
  if (!isRed)
    return complete && stored
      ? `The drill could not tell whether the backup is good. Change \`${report.file ?? 'the drill file'}\` as the verdict above says, and run the drill again.`
      : 'This result says nothing about the backup. Remove the cause, and run the drill again.';
  // A loss is why expectations fail, too.
  const failed = checks.filter(({ result }) => result === 'fail');
  const [, advice] = OF_FAILED.find(([kind]) => failed.some((check) => isOfKind(check, kind))) ?? [];
  const isDown = checks.some(
    (check) => isOfKind(check, 'services-run', 'application-answers') && isUnresolved(check),
  );
  if (advice === ASK_PRODUCTION && isDown) return READ_LOG;
  if (advice === ASK_PRODUCTION && report.runbooks) return ASK_RUNBOOK;
  if (advice === FIX_JOB && failed.some((check) => isOfKind(check, 'runbook-works'))) return FIX_RUNBOOK;
  if (advice === ASK_PRODUCTION && report.job)
    return 'The data equals the baseline. Check this expectation against the fixtures.';
  if (failed.length > 0) return advice ?? REPAIR;
  const missed = listObjectives(report).find(({ isMissed }) => isMissed)?.objective;
  if (missed === 'RTO') return 'Speed up the longest step in the report, or agree on a longer RTO.';
  return stored ? BACKUP_JOB : 'Back up more often, or agree on a longer RPO.';
}

function adviseOnRestore(report: Report): string | undefined {
  if (refusalsOf(report).length > 0)
    return 'No check has failed, but a real restore would refuse to start. Fix that now, and confirm it with `swarm-drill validate`.';
  const gaps = openGapsOf(report);
  const names = gaps.map(({ subject }) => subject).join(', ');
  return gaps[0] && `No check has failed, but a real restore would skip ${names}. ${gaps[0].fix ?? ''}`;
}

/** While one of these is unproven, nobody knows whether the application is back. */
const LEFT_OPEN: Readonly<Partial<Record<CheckKind, string>>> = {
  'services-run': 'a service does not run: ',
  'application-answers': 'a page fails: ',
  'services-asked': '',
};

function adviseOnGreen({ checks, stored }: Report): string {
  const open = checks.filter(isUnresolved);
  for (const check of open) {
    const { kind } = identifyCheck(check);
    const gap = kind && LEFT_OPEN[kind];
    if (gap !== undefined) return `No check has failed, but ${gap}${check.detail}`;
  }
  const first = adviseOnRemarks(checks.filter((one) => one.findings && !isOfKind(one, 'matches-production')));
  return `${first}${stored ? ' To run this drill every night, use `swarm-drill ci init`.' : ''}`;
}

function adviseOnRemarks(remarked: Report['checks']): string {
  if (remarked.length === 0) return 'Nothing needs fixing.';
  return remarked.every((check) => isOfKind(check, 'files-survive'))
    ? 'No check has failed. Keep a current copy of the listed files in git or the backup.'
    : 'No check has failed. Check whether the warnings apply to production too.';
}
