// Joins the reports of several runs, such as the shards of one, into one run.
import { cp } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Approval } from '../../model/approval.ts';
import { recordUnstarted, type Cause } from '../../drill/verdict/unstarted.ts';
import { usage } from '../../support/errors.ts';
import { type Accounting, ACCOUNTING_FILE } from '../../model/accounting.ts';
import { writeAtomically } from '../../support/write-file.ts';
import { readAccounting } from './accounting.ts';
import { readEarlierResults, writeEarlierResults } from './earlier-results.ts';
import type { Report, Run } from './schema.ts';
import { JOURNAL_FILE, readDrillReport, requireDrills, toJson, writeRunReport } from './write.ts';

const SAME_INPUT =
  '--shard divides the selected drills by name, so start every shard with the same drill files, names and tags.';

/**
 * Copies the drills of each run into `target`, an empty directory, and writes the reports of the whole. A drill that the runs should
 * have run and did not gets a report that says so, and is inconclusive.
 * @param planned names of the drills in the plans of the runs; what the shards selected is in their journals
 * @throws DrillError `usage` for a directory without a drill, a drill that two of them have, or shards of different splits
 */
export async function mergeRuns(
  directories: readonly string[],
  target: string,
  approval?: Approval,
  planned: readonly string[] = [],
): Promise<Run> {
  const drills = (await Promise.all(directories.map(readDrills))).flat();
  const shards = drills.flatMap(({ shard }) => shard ?? []);
  requireOneSplit(shards);
  requireDisjoint(drills);
  for (const { directory, name } of drills)
    await cp(path.join(directory, name), path.join(target, name), { recursive: true });
  // Each shard has listed the backups that its own drills use.
  const backups = new Map(
    directories.flatMap((one) => readAccounting(one)?.backups ?? []).map((one) => [one.name, one]),
  );
  const accounting: Accounting = { schema: 'swarm-drill/accounting@1', backups: [...backups.values()] };
  if (backups.size > 0) await writeAtomically(path.join(target, ACCOUNTING_FILE), toJson(accounting));
  await writeEarlierResults(target, new Map(directories.flatMap((one) => [...readEarlierResults(one)])));
  await recordMissing(target, [...planned, ...shards.flatMap(({ selection }) => selection)], {
    reason:
      shards.length > 0
        ? `this drill has no report: ${describeShards(shards)}`
        : 'not run by the merged runs',
    hint: `Pass the directories of all shards to --merge. If the drill is still missing, the shards divided the drills differently. ${SAME_INPUT}`,
  });
  return writeRunReport(target, approval);
}

/** Gives each drill without a journal one that says why: a run that lacks them would look recovered. */
export async function recordMissing(runDir: string, drills: readonly string[], why: Cause): Promise<void> {
  for (const name of new Set(drills)) {
    const directory = path.join(runDir, name);
    if (!existsSync(path.join(directory, JOURNAL_FILE))) await recordUnstarted(directory, why);
  }
}

/** Reads the journals of a run's drills: the directory may come from another machine, and be incomplete. */
async function readDrills(directory: string) {
  const drills = requireDrills(
    directory,
    'Check the path. Each directory to merge must be the directory of a single run, such as reports/latest.',
  );
  return Promise.all(
    drills.map(async (drill) => {
      const { shard } = await readDrillReport(drill);
      // The directory's name is where the report is, also if the journal was cut before it names its drill.
      return { directory, name: path.basename(drill), shard };
    }),
  );
}

type Shard = NonNullable<Report['shard']>;

function requireOneSplit(shards: readonly Shard[]): void {
  const numbers = [...new Set(shards.map(({ of }) => of))];
  if (numbers.length > 1)
    throw usage(
      `the directories are not from one run: they come from runs that were split into ${numbers.join(' and into ')} shards`,
      'Merge only directories of runs that had the same number of shards.',
    );
}

function requireDisjoint(drills: Awaited<ReturnType<typeof readDrills>>): void {
  for (const [name, [first, second]] of Map.groupBy(drills, (drill) => drill.name))
    if (first && second)
      throw usage(
        `both ${first.directory} and ${second.directory} contain a report of the drill "${name}"`,
        `Leave one of these directories out of the merge. If they are shards of one run, the shards divided the drills differently. ${SAME_INPUT}`,
      );
}

/** Returns e.g. `the run was split into 3 shards, and the merge includes shards 1 and 3`. */
function describeShards(shards: readonly Shard[]): string {
  const indexes = [...new Set(shards.map(({ index }) => index))].sort((a, b) => a - b);
  return `the run was split into ${shards[0]?.of ?? 0} shards, and the merge includes ${indexes.length === 1 ? 'shard' : 'shards'} ${indexes.join(' and ')}`;
}
