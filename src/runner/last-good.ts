// `--last-good`: after a failed run, searches backwards for the newest stored backup that restores completely.
import { resolve } from 'node:path';
import { contentsFile, readContents, type Remembered } from '../pipeline/verify/trends/remembered.ts';
import { describeNewer } from '../pipeline/verify/trends/change-facts.ts';
import { shownName } from '../pipeline/verify/trends/directory-names.ts';
import type { BackupSearch, StoredBackup } from '../drill/stored-plan.ts';
import type { Contents } from '../model/contents.ts';
import { nameInLedger, type StoredCheck } from '../formats/released-words.ts';
import type { Report } from '../pipeline/report/schema.ts';
import { formatSeconds } from '../support/clock.ts';
import { DrillError, usage } from '../support/errors.ts';
import { runCommand } from '../support/project.ts';
import { EXIT } from '../terminal/exit-codes.ts';
import { isOfKind } from '../model/check.ts';
import { recallDirectories } from '../support/redaction/kept-directories.ts';
import { audienceOf } from '../terminal/audience.ts';
import type { Selection } from './select/selection.ts';
import { type RunRequest, runDrills } from './run.ts';

/** Backups that are less than this far apart belong to the same night. */
const ONE_NIGHT_MS = 12 * 3_600_000;

/**
 * A backup is good if it has no data loss, and none of the newest backup's findings. Other expectations may
 * fail, because a shop had fewer orders then.
 * @returns the exit code: 0 if there is a good backup
 * @throws DrillError `usage` unless exactly one drill of a stored backup is selected
 */
export async function findLastGood(selection: Selection, request: RunRequest): Promise<number> {
  const [drill, ...others] = selection.drills;
  if (!drill || others.length > 0)
    throw usage(
      `--last-good needs exactly one drill, but ${selection.drills.length} are selected`,
      'Pass one drill, e.g. `swarm-drill run shop --last-good`.',
    );
  const { plan } = drill;
  if (plan.kind !== 'stored-backup')
    throw usage(
      `--last-good cannot be used with the drill ${drill.name}, because this drill ${plan.kind === 'backup-job' ? 'makes its own backup' : 'has its own restore steps in TypeScript'}`,
      'Pass a *.drill.yml drill that restores your existing backups. To create one, run `swarm-drill init`.',
    );
  const reports = resolve(request.reports);
  const file = contentsFile(reports, drill.name);
  const print = (text: string): void => console.log(audienceOf(process.stdout).show(text));
  let newest: readonly StoredBackup[] | undefined;
  const findings = new Set<string>();
  for (let at = request.at; ;) {
    const backups = await listBackups(plan, at);
    if (backups.length === 0) {
      console.log(
        `No good backup of ${drill.name} was found. Fix the problems listed above, and make a new backup.`,
      );
      return EXIT.finding;
    }
    const isNewest = newest === undefined;
    newest ??= backups;
    const day = latestOf(backups);
    await recallDirectories();
    const known = lossesOf(await readContents(file), backups);
    if (known.length > 0) {
      const names = known.map(({ name }) => name).join(', ');
      print(
        `${day.slice(0, 10)}: skipped this backup, because an earlier drill found that it lacks data of ${names}`,
      );
    } else {
      // Collect the results directly, because `latest` may point to another run by then.
      const results: Report[] = [];
      const exitCode = await runDrills(selection, { ...request, at: day }, [
        { ended: async ({ drills }) => void results.push(...drills) },
      ]);
      const [result] = results;
      // A loss with a likely harmless cause leaves the drill inconclusive.
      const hasLoss = lossesOf(await readContents(file), backups).length > 0;
      if (
        !result ||
        (exitCode !== 0 && exitCode !== EXIT.finding && !(hasLoss && exitCode === EXIT.inconclusive))
      )
        return exitCode;
      const { checks, failure } = result;
      const failed = checks.filter(({ result }) => result === 'fail');
      if (isNewest) for (const check of failed) findings.add(nameInLedger(check));
      const isFinding = (check: StoredCheck): boolean =>
        findings.has(nameInLedger(check)) || isOfKind(check, 'has-all');
      if (!failure && !hasLoss && (exitCode === 0 || !failed.some(isFinding))) {
        await recallDirectories();
        print(describeGood(drill.name, backups, newest, await readContents(file)));
        return 0;
      }
    }
    at = await findNext(plan, backups);
  }
}

const latestOf = (backups: readonly StoredBackup[]): string =>
  backups
    .map(({ takenAt }) => takenAt)
    .sort()
    .at(-1) ?? '';

/** Returns nothing if there is no backup as old as that. */
const listBackups = (plan: BackupSearch, at: string | undefined): Promise<readonly StoredBackup[]> =>
  plan.listBackups({ at }).catch((error: unknown) => {
    if (at !== undefined && error instanceof DrillError && error.code === 'no-backup-then') return [];
    throw error;
  });

/**
 * Returns the `--at` of the next backup to try. Backups of one night are skipped together, but with several
 * backups a day, each is tried.
 */
async function findNext(plan: BackupSearch, backups: readonly StoredBackup[]): Promise<string> {
  const timesOf = (all: readonly StoredBackup[]) => all.map(({ takenAt }) => Date.parse(takenAt));
  const apart = (times: readonly number[]): number => Math.max(...times) - Math.min(...times);
  const times = timesOf(backups);
  const sooner = new Date(Math.max(...times) - 1).toISOString();
  const older = timesOf(await listBackups(plan, sooner));
  if (older.length > 0 && apart(older) <= Math.max(apart(times), ONE_NIGHT_MS / 12)) return sooner;
  const night = times.filter((time) => Math.max(...times) - time < ONE_NIGHT_MS);
  return new Date(Math.min(...night) - 1).toISOString();
}

const lossesOf = (known: Remembered, backups: readonly StoredBackup[]) =>
  backups.flatMap(({ of, takenAt }) => {
    const counted = known[of]?.find((one) => one.takenAt === takenAt);
    return (counted?.losses ?? []).map(({ kind, name }) => ({
      of,
      name: shownName({ of, kind }, name),
    }));
  });

function describeGood(
  drill: string,
  good: readonly StoredBackup[],
  newest: readonly StoredBackup[],
  known: Remembered,
): string {
  const latest = (all: readonly StoredBackup[]): number => Date.parse(latestOf(all));
  const countedIn = (all: readonly StoredBackup[], of: string): Contents | undefined =>
    known[of]?.find((one) => one.takenAt === all.find((backup) => backup.of === of)?.takenAt);
  const lost = good.flatMap(({ of }) => {
    const [older, newer] = [countedIn(good, of), countedIn(newest, of)];
    return older && newer ? describeNewer(older, newer) : [];
  });
  return [
    '',
    `The last good backup of ${drill}:`,
    ...good.map(({ of, takenAt, name }) => `  ${of}: ${name}, ${takenAt.slice(0, 16).replace('T', ' ')} UTC`),
    good === newest
      ? 'No newer backup was tried in this search.'
      : `If you restore this backup, ${formatSeconds((latest(newest) - latest(good)) / 1000)} of changes would be lost${lost.length === 0 ? '.' : `: ${lost.join(', ')}.`}`,
    `Drill it again: ${runCommand()} ${drill} --at ${new Date(latest(good)).toISOString()}`,
  ].join('\n');
}
