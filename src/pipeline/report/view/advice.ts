// What to do about the result of a drill, for its page and the terminal.
import { listObjectives, MEASURE_ELSEWHERE } from '../../../drill/verdict/verdict.ts';
import { detailOf } from '../../../model/check-messages.ts';
import { adviceOf, statementOf } from '../../../model/finding.ts';
import { type CheckResult, isOfKind, kindOf } from '../../../model/check.ts';
import type { CheckKind } from '../../../model/check-kinds.ts';
import { isUnresolved } from '../check-status.ts';
import { restoredNothing } from '../job-failure.ts';
import type { Report } from '../schema.ts';
import { isDecidedByCleanup, isDecidedByPriority } from '../verdict-facts.ts';
import { listSources } from './drill/backup-view.ts';
import { reportsDataLoss, reportsLostBackups } from './drill/problems.ts';
import { openGapsOf, refusalsOf } from './drill/restore-view.ts';
import { adviseOnGreenUpgrade } from './drill/upgrade-view.ts';
import { adviseOnRepair, BACKUP_JOB, listDoubtRemedies, listRemedies, type Remedy } from './remedies.ts';

export function adviseOn(report: Report): string {
  const { verdict, failure, checks, stored, complete } = report;
  if (verdict === 'recovered')
    return adviseOnGreenUpgrade(report) ?? adviseOnRestore(report) ?? adviseOnGreen(report);
  if (hasOnlyRemedies(report)) return joinRemedies(listRemedies(report));
  const isRed = verdict === 'not-recovered';
  if (failure && (failure.blame === 'finding') === isRed)
    return (
      failure.hint ??
      (isRed
        ? adviseOnRepair(report)
        : `This result says nothing about the backup. ${failure.phase === 'seed' ? 'The drill stopped while it set up the application and its fixtures. ' : ''}If the error is in the code of the drill, correct that code. Otherwise, check the machine with \`swarm-drill doctor\`. Then run the drill again.`)
    );
  if (isDecidedByPriority(report)) return MEASURE_ELSEWHERE;
  const lacksManifest = checks.some(
    (one) =>
      isOfKind(one, 'matches-production') && one.required && one.result === 'unproven' && !one.notChecked,
  );
  if (!isRed && lacksManifest)
    return 'The backup could not be compared with production. Fix the cause above, make a new backup, and run the drill again.';
  const [doubt] = listDoubtRemedies(report);
  if (!isRed && doubt) return doubt.advice;
  if (isDecidedByCleanup(report))
    return 'The drill could not remove all of its containers, volumes and networks from the lab. Remove them with `swarm-drill clean`, and run the drill again.';
  if (!isRed)
    return complete
      ? `The drill could not prove that a recovery would work. Fix the cause that is described above, and run the drill again.${stored && report.file ? ` The drill file is \`${report.file}\`.` : ''}`
      : 'This result says nothing about the backup. Fix the problem that the verdict above describes, and run the drill again.';
  const missed = listObjectives(report).find(({ isMissed }) => isMissed)?.objective;
  if (missed === 'RTO')
    return 'The measured recovery time (RTA) is longer than the RTO. Speed up the longest step in the report, or agree on a longer RTO.';
  if (restoredNothing(report))
    return 'The failure lost more acknowledged writes than the RPO allows, and the recovery restored nothing from the backup. Make the service save its data to disk more often, or set a longer `rpo`.';
  return stored
    ? BACKUP_JOB
    : 'The measured age of the restored data (RPA) exceeds the RPO. If a TypeScript drill makes the backup itself, shorten the time between the backup and the disaster in its code. Otherwise, back up more often. You can also set a longer `rpo`.';
}

/** Returns one line for each remedy. */
function joinRemedies(remedies: readonly Remedy[]): string {
  if (remedies.length === 1) return remedies.map(({ advice }) => advice).join('');
  return [
    'Several checks failed.',
    ...remedies.map(
      ({ advice, checks }) => `For ${[...new Set(checks.map(nameFailure))].join(' and ')}: ${advice}`,
    ),
  ].join('\n');
}

/** Whether the advice of `adviseOn` is just the remedies of the failed checks. */
export const hasOnlyRemedies = ({ verdict, failure, checks }: Report): boolean =>
  verdict === 'not-recovered' &&
  failure?.blame !== 'finding' &&
  checks.some(({ result }) => result === 'fail');

/** A comparison is shown as the list of its losses, without its name. */
function nameFailure(check: CheckResult): string {
  if (reportsDataLoss(check)) return 'the data loss';
  if (reportsLostBackups(check)) return 'the deleted backups';
  if (check.comparison) return 'the problems in this backup';
  return isOfKind(check, 'expectation') ? 'the failed expectation' : `the check "${check.name}"`;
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

function adviseOnGreen(report: Report): string {
  const { checks, stored } = report;
  const open = checks.filter(isUnresolved);
  for (const check of open) {
    const kind = kindOf(check);
    const gap = kind && LEFT_OPEN[kind];
    const detail = detailOf(check);
    const [text, advice] = [statementOf(detail), adviceOf(detail)];
    if (gap !== undefined) return `No check has failed, but ${gap}${text}${advice ? `. ${advice}` : ''}`;
  }
  const first = adviseOnRemarks(report);
  if (stored?.hasNoApplication)
    return `${first} To test the newest dump every night, use \`swarm-drill init --from <directory>\` and \`swarm-drill ci init\`.`;
  return `${first}${stored ? ' To run this drill every night, use `swarm-drill ci init`.' : ''}`;
}

function adviseOnRemarks(report: Report): string {
  const remarked = report.checks.filter((one) => one.findings && !isOfKind(one, 'matches-production'));
  if (remarked.length === 0) return 'Nothing needs fixing.';
  if (report.job || (!report.stored && listSources(report).length === 0))
    return 'No check has failed. Decide whether a real recovery would need what the warnings describe.';
  return remarked.every((check) => isOfKind(check, 'files-survive'))
    ? 'No check has failed. Keep a current copy of each file in the warnings somewhere other than this machine.'
    : 'No check has failed. Check whether production has the problems that the warnings describe. If a warning is about missing files, run the drill with `--in-full <file>` to save some of their names.';
}
