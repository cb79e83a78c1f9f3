// What to do about the result of a drill, for its page and the terminal.
import { ASKED_ONLY, HAS_ALL, SERVICES_RUN } from '../../drill/plan.ts';
import { listObjectives } from '../../drill/verdict/verdict.ts';
import type { CheckResult } from '../../model/check.ts';
import type { Report } from '../schema.ts';

const BACKUP_JOB = 'Look at the log of the backup job: it has made no backup in time.';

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
    ({ name }) => name === SERVICES_RUN,
    'Read the log of this service: its data may be damaged. If it must not run in drills, name it in `leave-out`.',
  ],
  [
    ({ doesNotProve }) => doesNotProve === ASKED_ONLY,
    'Ask production the same. If it answers as expected, the backup lacks this: repair its job. If not, change the expectation.',
  ],
];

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
  if (!isRed)
    return complete && stored
      ? `The backup is neither proven nor refuted. Change \`${report.file ?? 'the drill file'}\` as it says above, and run the drill again.`
      : 'Nothing is known against the backup. Remove the cause, and run the drill again.';
  // A loss is why expectations fail, too.
  const failed = checks.filter(({ result }) => result === 'fail');
  const [, advice] = OF_FAILED.find(([fits]) => failed.some(fits)) ?? [];
  if (failed.length > 0) return advice ?? REPAIR;
  const missed = listObjectives(report).find(({ isMissed }) => isMissed)?.objective;
  if (missed === 'RTO')
    return 'See in the report which step took longest, and make it faster. Or agree on a longer RTO.';
  return stored ? BACKUP_JOB : 'Back up more often, or agree on a longer RPO.';
}

function adviseOnGreen({ checks, stored }: Report): string {
  const open = checks.filter(({ result }) => result === 'unproven').length;
  const more =
    open === 0 ? '' : ` The report says why ${open === 1 ? 'one check is' : `${open} checks are`} unproven.`;
  return `Nothing has to be repaired.${more}${stored ? ' A backup can break any night: `swarm-drill ci init` sets up a nightly drill.' : ''}`;
}
