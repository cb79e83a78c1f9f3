// What a restore is asked to do: a drill file, and what the store has for it.
import { findBackup } from '../../own-backup/find-backup.ts';
import type { ServiceFacts, StackFacts } from '../../own-backup/compose/facts.ts';
import { namesStacks } from '../../own-backup/drill-file/definition.ts';
import type { Target } from '../../own-backup/drill-file/targets.ts';
import type { StoredTarget } from '../../own-backup/locate/find-stored.ts';
import { findMachineNeeds } from '../../own-backup/machine-needs.ts';
import { requireAccepted, requireNames } from '../../own-backup/needs.ts';
import type { ReadDrill } from '../../own-backup/read-drill.ts';
import { type FoundBackup, restorerOf } from '../../own-backup/restorer.ts';
import { formatDate } from '../../store/age.ts';
import { DrillError, usage } from '../../support/errors.ts';

export interface Job extends ReadDrill {
  /** Of the drill. */
  readonly name: string;
  readonly found: FoundBackup;
  /** Files and folders of this computer that the restore reads while it runs. */
  readonly needed: readonly string[];
  /** Whether what is in the way may be stopped, and kept under other names. */
  readonly setsAside: boolean;
}

/** @param read undefined for a drill that makes its own data @throws DrillError `usage` if the drill restores nothing by itself */
export function requireRestorable(name: string, read: ReadDrill | undefined): ReadDrill {
  if (!read)
    throw usage(
      `${name} restores with code of its own, which works only in a lab`,
      'Name a drill in a *.drill.yml, or one of `backupDrill`.',
    );
  if (read.runbook)
    throw usage(
      `${name} rehearses your runbook, and swarm-drill does not run that on a real machine`,
      `Follow ${read.runbook.file} yourself. The last report of the drill shows each of its lines with its time.`,
    );
  if (!namesStacks(read.drill))
    throw usage(
      `${name} names no stack and no project`,
      '`swarm-drill swarm restore` restores the state of a swarm alone.',
    );
  requireAccepted(read);
  requireNames(read);
  return read;
}

/** @throws DrillError as a drill does while it looks into the store */
export async function findJob(
  name: string,
  drill: ReadDrill,
  { at, setsAside }: { readonly at: string | undefined; readonly setsAside: boolean },
): Promise<Job> {
  const read = { ...drill, targets: drill.targets.map(whole) };
  const found = await findBackup(read, restorerOf(read), { at }).catch((error: unknown) => {
    if (!(error instanceof DrillError) || error.code !== 'not-in-store' || at !== undefined) throw error;
    const hint = `To take the last backup that has it, add --at ${new Date().toISOString().slice(0, 10)}, or an earlier day.`;
    throw new DrillError(error.message, { code: error.code, blame: error.blame, hint });
  });
  const { files, directories } = await findMachineNeeds(read.drill, read.base, read.stacks);
  const ofStacks = read.stacks.flatMap((stack) => [
    ...stack.files,
    ...stack.envFiles,
    ...[...stack.secrets, ...stack.configs].flatMap(({ file }) => file ?? []),
  ]);
  const needed = [
    read.file,
    ...ofStacks,
    ...files,
    ...directories,
    ...found.ofProject.map(({ path }) => path),
  ];
  return { ...read, name, found, needed, setsAside };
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

export const stackOf = (service: ServiceFacts, { stacks }: Job): StackFacts =>
  stacks.find(({ services }) => services.includes(service)) as StackFacts;
