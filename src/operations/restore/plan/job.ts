// What a restore is asked to do: a drill file, and what the store has for it.
import {
  type Arrived,
  findBackup,
  type FoundBackup,
  type ReadDrill,
  requireAccepted,
  requireNames,
  restorerOf,
  type StoredTarget,
} from '../../../drill-kinds/real-restore.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { namesStacks } from '../../../project/drill-file/definition.ts';
import { isFromBackup, type Target } from '../../../project/drill-file/targets.ts';
import { findPath } from '../../../project/mounts/lookup.ts';
import { ownWordsOf } from '../../../project/compose/own-words.ts';
import { formatDate } from '../../../sources/wording.ts';
import { DrillError, usage } from '../../../support/errors.ts';
import { DEFAULT_REPORTS } from '../../../support/project.ts';
import type { Purpose } from '../machine/record.ts';
import { listNeeded } from './needed.ts';
import { findSidecars } from './sidecars.ts';

export interface Job extends ReadDrill {
  /** Of the drill. */
  readonly name: string;
  readonly found: FoundBackup;
  /** Files and folders of this computer that the restore reads while it runs. */
  readonly needed: readonly string[];
  /** Services that wait as those of `leave-out` do, although the drill runs them: by full name, why. */
  readonly sidecars: ReadonlyMap<string, string>;
  /** Whether what is in the way may be stopped, and kept under other names. */
  readonly setsAside: boolean;
  /** Whether that includes databases of a restored server that the backup lacks. */
  readonly setsAsideOthers?: boolean;
  /** As the user has stated it. See `purposeOf`. */
  readonly purpose?: Purpose | undefined;
  /** Names of the targets that `--only` selects; `found.stored` has only these. Undefined for all. */
  readonly only?: ReadonlySet<string> | undefined;
  /** Other projects, which define external networks or volumes that the machine lacks. */
  readonly providers?: readonly StackFacts[];
  /** What this command has restored and compared so far, for all of its projects. */
  readonly restoredInThisRun?: Map<string, Arrived>;
  /** The projects that this command has finished before this one, also in an earlier run of it, each as the `subject` of its machine. */
  readonly finishedBefore?: readonly string[];
}

export const isSelected = ({ only }: Job, target: Target): boolean =>
  !only || !isFromBackup(target) || only.has(target.name);

export interface JobOptions {
  readonly at: string | undefined;
  readonly setsAside: boolean;
  readonly setsAsideOthers?: boolean;
  readonly purpose?: Purpose | undefined;
  /** Entries of `restore`, as the drill file names them; none for all. */
  readonly only: readonly string[];
  /** The directory of all runs. */
  readonly reports: string;
}

/** @param read undefined for a drill that makes its own data @throws DrillError `usage` if the drill restores nothing by itself */
export function requireRestorable(name: string, read: ReadDrill | undefined): ReadDrill {
  if (!read)
    throw usage(
      `the drill "${name}" restores with custom code, and such code runs only in a lab`,
      'Pass the name of a drill that is defined in a *.drill.yml file, or with `backupDrill` in TypeScript. Only these drills can restore to a real machine.',
    );
  if (read.runbook)
    throw usage(
      `the drill "${name}" tests your runbook, and swarm-drill runs a runbook only in a lab, never on a real machine`,
      `Follow ${read.runbook.file} yourself. The last report of the drill shows how long each line of the runbook took.`,
    );
  if (read.stacks.some(({ isGenerated }) => isGenerated))
    throw usage(
      `the drill "${name}" tests a dump alone, so there is no application to restore`,
      "Load the dump with the database's own client. Or add `stack` or `compose` to the drill.",
    );
  if (!namesStacks(read.drill))
    throw usage(
      `the drill "${name}" has neither \`stack\` nor \`compose\`, so there is no application to restore`,
      'Add `stack` or `compose` to the drill. To restore only the swarm state, use `swarm-drill swarm restore`.',
    );
  const ignored = read.stacks.flatMap(({ backedUp }) => backedUp?.ignored ?? []);
  if (ignored.length > 0)
    throw usage(
      `the Compose of this machine is too old for ${ignored.join(', ')} in the backed-up compose files`,
      "Install production's version of Docker Compose: a restore deploys the files unchanged.",
    );
  requireAccepted(read);
  requireNames(read);
  return read;
}

/** @throws DrillError as a drill does while it looks into the store */
export async function findJob(
  name: string,
  drill: ReadDrill,
  { at, setsAside, setsAsideOthers = false, purpose, reports, only: names }: JobOptions,
): Promise<Job> {
  const read = { ...drill, targets: drill.targets.map(whole) };
  const only = names.length === 0 ? undefined : new Set(names.flatMap((one) => select(one, read)));
  const found = await findBackup(read, restorerOf(read), { at, only }).catch((error: unknown) => {
    if (!(error instanceof DrillError) || error.code !== 'not-in-store' || at !== undefined) throw error;
    const useOlder = `By default, only the latest backup is restored. To allow any backup up to today, add --at ${new Date().toISOString().slice(0, 10)}: the restore then uses the newest one that has this path.`;
    const hint = [error.hint, useOlder].filter(Boolean).join(' ');
    throw new DrillError(error.message, { code: error.code, blame: error.blame, hint });
  });
  return { ...(await jobOf(name, read, found, reports)), setsAside, setsAsideOthers, purpose, only };
}

/** Returns the job of a plain restore, for a backup that was already found. */
export const jobOf = async (
  name: string,
  read: ReadDrill,
  found: FoundBackup,
  reports = DEFAULT_REPORTS,
): Promise<Job> => ({
  ...read,
  name,
  found,
  needed: await listNeeded(read, found, reports),
  sidecars: await findSidecars(read, found),
  setsAside: false,
});

/** The entry of a server selects all of its dumps. @throws DrillError `usage` */
function select(written: string, { targets, stacks }: ReadDrill): string[] {
  const all = targets.filter(isFromBackup);
  for (const wanted of [findPath(written, stacks), findPath(`./${written}`, stacks)]) {
    const meant = all.filter(
      ({ kind, name }) => name === wanted || (kind === 'dump' && name.startsWith(`${wanted}/`)),
    );
    if (meant.length > 0) return meant.map(({ name }) => name);
  }
  throw usage(
    `--only ${written}: the drill has no restore target with this name`,
    `Name one of: ${all.map(({ name }) => ownWordsOf(stacks)(name)).join(', ')}.`,
  );
}

function whole(target: Target): Target {
  if (target.kind !== 'files') return target;
  const { part: _, ...others } = target;
  return others;
}

/** Tells one backup of an entry from another, also for people. */
export const describeBackup = ({ item }: StoredTarget): string =>
  `${item.path} of ${formatDate(item.changedAt)} (${item.pointName})`;

/** With those of `leave-out`. */
export const allServices = ({ stacks }: Pick<Job, 'stacks'>): ServiceFacts[] =>
  stacks.flatMap(({ services }) => services);

/** @param name a full name */
export const hasService = (job: Pick<Job, 'stacks'>, name: string): boolean =>
  allServices(job).some(({ fullName }) => fullName === name);

/** Returns the job as the code of a drill has to see it when it starts services. */
export const holdingSidecars = (job: Job): Job => ({
  ...job,
  leftOut: new Set([...job.leftOut, ...job.sidecars.keys()]),
});

export const stackOf = (service: ServiceFacts, { stacks }: Job): StackFacts =>
  stacks.find(({ services }) => services.includes(service)) as StackFacts;
