// Which drills `restore` is asked for.
import type { Drill } from '../../drill/plan.ts';
import { readOf } from '../../drill-kinds/backup-drill.ts';
import { selectDrills } from '../../runner/select/drill-files.ts';
import { usage } from '../../support/errors.ts';
import { quoteNames } from '../../support/quote-names.ts';

export interface Selection {
  readonly all?: true;
  readonly at?: string;
  readonly only?: readonly string[];
  readonly printEnv?: true;
  readonly checkOnly?: true;
}

/** @throws DrillError `usage`, also for a drill file with a mistake: `--all` must not leave a project out */
export async function selectToRestore(
  names: readonly string[],
  { all, at, only, printEnv, checkOnly }: Selection,
): Promise<Drill[]> {
  if (all && names.length > 0)
    throw usage('--all cannot be combined with drill names', 'Pass either --all or the names of drills.');
  if (!all && names.length === 0)
    throw usage("missing required argument 'drill'", 'Name a drill, or add --all.');
  if ((only || printEnv || checkOnly) && names.length !== 1)
    throw usage(
      `${only ? '--only' : printEnv ? '--print-env' : '--check-only'} needs exactly one drill`,
      'Run the command once for each drill.',
    );
  const drills = await selectDrills(names, { at });
  const mistake = drills.find((drill) => drill.mistake)?.mistake;
  if (mistake) throw mistake;
  const job = drills.find(({ plan }) => plan.kind === 'backup-job');
  if (!all && job)
    throw usage(
      `the drill "${job.name}" ${TESTS_JOB}`,
      'Name a drill that restores a stored backup, which is a drill without the `backup` field. To write such a drill, run `swarm-drill init`.',
    );
  if (!all && drills.length > names.length)
    throw usage(
      `${names.length > 1 ? 'at least one of the drill files' : 'the drill file'} ${quoteNames(names)} declares several drills`,
      `Pass the full name of the drill to restore. The drills are called ${quoteNames(drills.map(({ name }) => name))}.`,
    );
  if (!all) return drills;

  const restorable = drills.filter((drill) => readOf(drill) && drill.plan.isRestorable);
  if (restorable.length === 0) {
    const [first] = drills;
    const why = first ? ` The drill "${first.name}" can't be used: it ${whySkipped(first)}.` : '';
    throw usage(
      '--all found no drill that `swarm-drill restore` can use',
      `Run \`swarm-drill init\` to write a drill that restores one of your existing backups.${why}`,
    );
  }
  for (const drill of drills.filter((one) => !restorable.includes(one)))
    console.log(`skipped ${drill.name}: it ${whySkipped(drill)}`);
  return restorable;
}

const TESTS_JOB = 'tests a backup job with fixtures, and its backup exists only inside the lab';

function whySkipped(drill: Drill): string {
  if (drill.plan.kind === 'backup-job') return TESTS_JOB;
  const read = readOf(drill);
  if (!read) return 'restores with custom code, which runs only in a lab';
  return read.runbook
    ? 'rehearses a runbook, which you have to follow yourself'
    : 'has neither `stack` nor `compose`, so there is no application to restore';
}
