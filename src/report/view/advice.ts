// What to do about the result of a drill, for its page and the terminal.
import {
  ASKED_ONLY,
  FILES_ARE_WHOLE,
  FOLDERS_IN_USE,
  HAS_ALL,
  ROWS_FIND_FILES,
  SERVICES_ANSWER,
  SERVICES_ASKED,
  SERVICES_RUN,
} from '../../drill/plan.ts';
import { listObjectives } from '../../drill/verdict/verdict.ts';
import type { CheckResult } from '../../model/check.ts';
import type { Report } from '../schema.ts';

const BACKUP_JOB = 'Look at the log of the backup job: it has made no backup in time.';

const READ_LOG =
  'Read the log of this service, which `--keep` leaves running with its data: the data may be damaged, or of another version. If the service must not run in drills, name it in `leave-out`.';
const ASK_PRODUCTION =
  'Ask production the same. If it answers as expected, the backup lacks this: repair its job. If not, change the expectation.';

/** The first that fits a failed check counts. */
const OF_FAILED: readonly (readonly [(check: CheckResult) => boolean, string])[] = [
  [
    ({ name }) => name.endsWith(HAS_ALL),
    'Keep the older backups: `swarm-drill run --last-good` finds the newest one with everything. If production still has the data, repair the backup job. If it has lost them, restore them. If they were deleted on purpose, the report has the command to accept that.',
  ],
  [({ name }) => name === 'the backup is recent', BACKUP_JOB],
  [
    ({ name }) => name.endsWith('no line fails'),
    'Correct this line of the runbook, and run the drill again.',
  ],
  [({ name }) => name.endsWith('would meet the RTO'), 'Make the restore faster, or agree on a longer RTO.'],
  [
    ({ name }) => name === FILES_ARE_WHOLE,
    'Keep the older backups, and look at the same files in production: `--in-full <file>` lists them. If they are whole there, repair the backup job. If they are broken there, too, restore them from an older backup, or accept it.',
  ],
  [
    ({ name }) => name === ROWS_FIND_FILES,
    'Look for the same files in production: `--in-full <file>` lists some. If they are there, the job copies an old folder, or only a part: repair it. If production lacks them, too, accept it.',
  ],
  [
    ({ name }) => name === SERVICES_ANSWER,
    'Ask production for the same pages: `--in-full <file>` lists them, and `--keep` lets you open the restored application. If only the lab is the cause, accept it.',
  ],
  [({ name }) => name === SERVICES_RUN, READ_LOG],
  [({ doesNotProve }) => doesNotProve === ASKED_ONLY, ASK_PRODUCTION],
];

const IN_THE_LAB =
  'Read the error of the service: `--keep` lets you look at it with its data. If it refuses the data, repair the backup. If only the lab is the cause, which has no internet, say why with the `accept` command of this finding.';
const OF_FOLDERS =
  'Compare the folder that the job copies with the one that production writes to. If they are the same, and production has no other files, say why with the `accept` command of this finding.';
const OF_DOUBTED: Readonly<Record<string, string>> = {
  [ROWS_FIND_FILES]: OF_FOLDERS,
  [FOLDERS_IN_USE]: OF_FOLDERS,
};

const REPAIR =
  'This would happen in an emergency, too. Repair the backup or its restore, and run the drill again.';

export function adviseOn(report: Report): string {
  const { verdict, failure, checks, stored, complete } = report;
  if (verdict === 'recovered') return adviseOnGreen(report);
  const isRed = verdict === 'not-recovered';
  if (failure && (failure.blame === 'finding') === isRed)
    return (
      failure.hint ??
      (isRed
        ? REPAIR
        : 'Nothing is known against the backup. Check the machine with `swarm-drill doctor`, and run the drill again.')
    );
  const doubted = checks.find(({ findings = [] }) => findings.some(({ is }) => is === 'doubt'));
  if (!isRed && doubted) return OF_DOUBTED[doubted.name] ?? IN_THE_LAB;
  if (!isRed)
    return complete && stored
      ? `The backup is neither proven nor refuted. Change \`${report.file ?? 'the drill file'}\` as it says above, and run the drill again.`
      : 'Nothing is known against the backup. Remove the cause, and run the drill again.';
  // A loss is why expectations fail, too.
  const failed = checks.filter(({ result }) => result === 'fail');
  const [, advice] = OF_FAILED.find(([fits]) => failed.some(fits)) ?? [];
  const isDown = checks.some(
    ({ name, result }) => [SERVICES_RUN, SERVICES_ANSWER].includes(name) && result === 'unproven',
  );
  if (failed.length > 0) return advice === ASK_PRODUCTION && isDown ? READ_LOG : (advice ?? REPAIR);
  const missed = listObjectives(report).find(({ isMissed }) => isMissed)?.objective;
  if (missed === 'RTO')
    return 'See in the report which step took longest, and make it faster. Or agree on a longer RTO.';
  return stored ? BACKUP_JOB : 'Back up more often, or agree on a longer RPO.';
}

/** While one of these is unproven, nobody knows whether the application is back. */
const LEFT_OPEN: Readonly<Record<string, string>> = {
  [SERVICES_RUN]: 'a service does not run: ',
  [SERVICES_ANSWER]: 'a page fails: ',
  [SERVICES_ASKED]: '',
};

function adviseOnGreen({ checks, stored }: Report): string {
  const open = checks.filter(({ result }) => result === 'unproven');
  const gap = open.find(({ name }) => name in LEFT_OPEN);
  if (gap) return `No check has failed, but ${LEFT_OPEN[gap.name]}${gap.detail}`;
  const more =
    open.length === 0
      ? ''
      : ` The report says why ${open.length === 1 ? 'one check is' : `${open.length} checks are`} unproven.`;
  const hasRemarks = checks.some(({ findings }) => findings);
  const first = hasRemarks
    ? 'No check has failed. Look whether production has what else was seen, too.'
    : 'Nothing has to be repaired.';
  return `${first}${more}${stored ? ' A backup can break any night: `swarm-drill ci init` sets up a nightly drill.' : ''}`;
}
