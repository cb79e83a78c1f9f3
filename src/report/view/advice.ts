// What to do about the result of a drill, for its page and the terminal.
import { isDecidedByCleanup, listObjectives } from '../../drill/verdict/verdict.ts';
import type { CheckResult } from '../../model/check.ts';
import type { CheckKind } from '../../model/check-kinds.ts';
import { identifyCheck, isOfKind } from '../../model/released-words.ts';
import { groupBy } from '../../support/backports/backports.ts';
import { isUnresolved } from '../check-status.ts';
import type { Report } from '../schema.ts';
import { openGapsOf, refusalsOf } from './drill/restore-view.ts';

const BACKUP_JOB = 'Check the log of the backup job: its last backup is too old.';

const READ_LOG =
  'Run the drill with `--keep`, which leaves the lab running, and read the log of the service that failed. It may lack a variable or a secret, or its restored data may be damaged or from another version. To skip the service in drills, add it to `leave-out` in the drill file.';
const ASK_PRODUCTION =
  'Send the query or request of the failed expectation to production. If it fails there too, correct the expectation. If it succeeds there, the backup is probably incomplete: fix the backup job.';

const ASK_RUNBOOK =
  'Run the drill with `--keep`, which leaves the lab running, and check where the runbook restored the data: the application may read a different database or volume. If the data is nowhere, the backup lacks it: fix the backup job.';

const FIX_RUNBOOK = 'Correct the runbook line that failed, and run the drill again.';
const FIX_JOB =
  'Make the backup job save this data, and check that a target under `restore` in the drill file covers it. If the data needs no backup, give it the target `{ empty: <reason> }`, which tells the drill to leave it empty.';

const NOTHING_RESTORED =
  'Check the log of the backup job, and that the drill file names the right path in the backup. Then make a new backup, and run the drill again.';

const OF_FIRST_BACKUP =
  'Change the backup job so that it saves what is missing. If the backup already has it, add it to `restore` in the drill file. If a problem is expected, run the `accept` command that is shown with it.';

const FIND_LAST_GOOD =
  'Do not delete the older backups: you need them if production has lost the data, too. To find the newest complete backup, run this drill with `--last-good`.';

const OF_FAILED: readonly (readonly [CheckKind, string])[] = [
  ['baseline-rows', FIX_JOB],
  ['baseline-files', FIX_JOB],
  [
    'matches-production',
    'Production had this data when the backup was made. Check that the backup job saves it, and that a target in `restore` covers it. If the data is excluded on purpose, run the `accept` command that is shown with the finding.',
  ],
  [
    'has-all',
    'If production still has the data, fix the backup job. If the data was deleted on purpose, run the `accept` command that is shown with the failure.',
  ],
  ['files-arrived', NOTHING_RESTORED],
  ['dump-loaded', NOTHING_RESTORED],
  [
    'database-intact',
    'Keep the older backups, and run an integrity check on the production database. If that database is intact, the backup job probably copies the files of a running server: stop the server during the backup, or use a dump or the backup tool of the database.',
  ],
  ['backup-recent', BACKUP_JOB],
  ['runbook-works', FIX_RUNBOOK],
  [
    'whole-in-time',
    'This drill restored only a part of the data, and estimated the time of a full restore from that part. Make the restore faster, or agree on a longer RTO.',
  ],
  [
    'files-whole',
    'Keep the older backups. Run the drill with `--in-full <file>` to list the damaged paths in that file, and check those paths in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup, or run the `accept` command that is shown with the finding.',
  ],
  [
    'rows-find-files',
    'Look for the missing files in production. To save some of their names in a file, run the drill with `--in-full <file>`. If production has the files, the backup job copies an old directory, or only some of the files: fix the job. If production lacks them too, run the `accept` command that is shown with the finding.',
  ],
  [
    'application-answers',
    'Open the failing pages in production; the option `--in-full <file>` saves their addresses. If they work in production, run the drill with `--keep`, and look for missing data in the restored application. If they fail in production too, or fail only because the lab has no internet access, run the `accept` command that is shown with the finding.',
  ],
  ['services-run', READ_LOG],
];

const IN_THE_LAB =
  'The drill cannot tell whether the backup or the lab makes the service fail. Run the drill with `--keep`, which leaves the lab running, and read the log of the service. If the service rejects the restored data, repair the backup. If the service fails only because the lab has no internet access, run the `accept` command that is shown with the finding.';
const OF_FOLDERS =
  'The drill cannot tell whether the backup lacks files. Compare the directory that the backup job copies with the directory that production writes to. If they differ, fix the job. If they are the same, and the backup has all the files that production has, run the `accept` command that is shown with the finding.';

const NEW_DATABASE =
  'Check which database production uses. If the dump belongs in the new database, set `database:` to that name in the restore target of the dump. Otherwise, add the new database to the backup job. If the new database needs no backup, run the `accept` command that is shown with the finding.';

const REPAIR =
  'A real recovery would have the same problem. Fix the backup job or the restore procedure, and run the drill again.';

export function adviseOn(report: Report): string {
  const { verdict, failure, checks, stored, complete } = report;
  if (verdict === 'recovered') return adviseOnRestore(report) ?? adviseOnGreen(report);
  const isRed = verdict === 'not-recovered';
  if (failure && (failure.blame === 'finding') === isRed)
    return (
      failure.hint ??
      (isRed
        ? REPAIR
        : `This result says nothing about the backup. ${failure.phase === 'seed' ? 'The drill stopped while it set up the application and its fixtures. ' : ''}If the error is in the code of the drill, correct that code. Otherwise, check the machine with \`swarm-drill doctor\`. Then run the drill again.`)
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
  if (isDecidedByCleanup(report))
    return 'The drill could not remove all of its containers, volumes and networks from the lab. Remove them with `swarm-drill clean`, and run the drill again.';
  if (!isRed)
    return complete
      ? `The drill could not prove that a recovery would work. Fix the cause that the verdict above names, and run the drill again.${stored && report.file ? ` The drill file is \`${report.file}\`.` : ''}`
      : 'This result says nothing about the backup. Fix the problem that the verdict above describes, and run the drill again.';
  if (checks.some(({ result }) => result === 'fail')) return adviseOnFailedChecks(report);
  const missed = listObjectives(report).find(({ isMissed }) => isMissed)?.objective;
  if (missed === 'RTO')
    return 'The measured recovery time (RTA) is longer than the RTO. Speed up the longest step in the report, or agree on a longer RTO.';
  return stored
    ? BACKUP_JOB
    : 'The measured age of the restored data (RPA) exceeds the RPO. If a TypeScript drill makes the backup itself, shorten the time between the backup and the disaster in its code. Otherwise, back up more often. You can also set a longer `rpo`.';
}

/** Returns one line for each remedy, in the order of the checks. */
function adviseOnFailedChecks(report: Report): string {
  const failed = report.checks.filter(({ result }) => result === 'fail');
  const causes = findCauses(failed);
  const remedies = [...groupBy(causes, (check) => adviseOnCheck(check, report))];
  const hasGoodBackups = failed.some(({ comparison }) => comparison && comparison.backups > 0);
  const last = hasGoodBackups ? [FIND_LAST_GOOD] : [];
  if (remedies.length === 1 && causes.length === failed.length)
    return [...remedies.map(([advice]) => advice), ...last].join(' ');
  return [
    'Several checks failed.',
    ...remedies.map(
      ([advice, checks]) => `For ${[...new Set(checks.map(nameFailure))].join(' and ')}: ${advice}`,
    ),
    ...(causes.length < failed.length ? ['The other failures are probably a consequence.'] : []),
    ...last,
  ].join('\n');
}

/** A broken runbook explains every other failure, and missing data explains why expectations and tests fail. */
function findCauses(failed: readonly CheckResult[]): readonly CheckResult[] {
  const ofRunbook = failed.filter((check) => isOfKind(check, 'runbook-works'));
  if (ofRunbook.length > 0) return ofRunbook;
  const ofBackup = failed.filter((check) => !isOfKind(check, 'expectation', 'own-tests'));
  return ofBackup.every((check) => isOfKind(check, 'backup-recent')) ? failed : ofBackup;
}

function adviseOnCheck(check: CheckResult, report: Report): string {
  if (isOfKind(check, 'expectation')) return adviseOnExpectation(report);
  if (isOfFirstBackup(check)) return OF_FIRST_BACKUP;
  return OF_FAILED.find(([kind]) => isOfKind(check, kind))?.[1] ?? REPAIR;
}

/** A comparison is shown as the list of its losses, without its name. */
function nameFailure(check: CheckResult): string {
  if (isOfFirstBackup(check)) return 'the problems in this backup';
  if (check.comparison) return 'the data that earlier backups had and this one lacks';
  return isOfKind(check, 'expectation') ? 'the failed expectation' : `the check "${check.name}"`;
}

const isOfFirstBackup = ({ comparison }: CheckResult): boolean =>
  comparison?.backups === 0 && !comparison.production;

function adviseOnExpectation({ checks, runbooks, job }: Report): string {
  if (checks.some((check) => isOfKind(check, 'services-run', 'application-answers') && isUnresolved(check)))
    return READ_LOG;
  if (runbooks) return ASK_RUNBOOK;
  return job
    ? 'The restored data equals the data before the backup, so the fixtures probably do not meet this expectation. Correct the expectation or the fixtures.'
    : ASK_PRODUCTION;
}

/** The advice for a failed TypeScript drill may name nodes that no longer exist when it is read. */
export function adviseOnRemovedNodes({ failure, stored, job, cleanup }: Report): string | undefined {
  if (!failure || stored || job || !cleanup) return undefined;
  const wasRemoved = cleanup.shellCommand === undefined && cleanup.leaked.length === 0;
  const hadNodes = Object.values(cleanup.before).some((number) => number > 0);
  return wasRemoved && hadNodes
    ? 'The containers of this drill have been removed. To inspect them, run the drill again with `--keep`.'
    : undefined;
}

function adviseOnRestore(report: Report): string | undefined {
  if (refusalsOf(report).length > 0)
    return 'No check has failed, but a real restore would refuse to start. Fix the cause that the warning describes, and confirm the fix with `swarm-drill validate`.';
  const gaps = openGapsOf(report);
  const names = gaps.map(({ subject }) => subject).join(', ');
  return gaps[0] && `No check has failed, but a real restore would skip ${names}. ${gaps[0].fix ?? ''}`;
}

/** While one of these is unproven, nobody knows whether the application is back. */
const LEFT_OPEN: Readonly<Partial<Record<CheckKind, string>>> = {
  'services-run': 'not all services run: ',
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
    ? 'No check has failed. For each file in the warnings, keep a current copy in git or in the backup.'
    : 'No check has failed. Check whether production has the problems that the warnings describe. If a warning is about missing files, run the drill with `--in-full <file>` to save some of their names.';
}
