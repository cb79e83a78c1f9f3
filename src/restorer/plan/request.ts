// What a restore is asked to do: a drill file, and what the store has for it.
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import type { Arrived } from '../../pipeline/restore/files.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { isFromBackup, type Target } from '../../project/drill-file/targets.ts';
import { formatDate } from '../../sources/wording.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import type { ComposeFiles } from '../deploy/compose-files.ts';
import { AS_WRITTEN } from '../deploy/users-docker.ts';
import type { FoundBackup } from '../found-backup.ts';
import type { Purpose } from '../machine/record.ts';
import { listNeeded } from './needed.ts';
import { findSidecars } from './sidecars.ts';

export interface RestoreRequest extends ReadDrill {
  /** Of the drill. */
  readonly name: string;
  readonly found: FoundBackup;
  readonly files: ComposeFiles;
  /** Whether secrets and variables may have the test values of the drill file. */
  readonly acceptsTestValues: boolean;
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

export const isSelected = ({ only }: RestoreRequest, target: Target): boolean =>
  !only || !isFromBackup(target) || only.has(target.name);

/** Finding them reads scripts from the backup. A drill needs them for its forecast, and again for its plan. */
const sidecarsOfBackups = new WeakMap<FoundBackup, Promise<RestoreRequest['sidecars']>>();

/** Returns the request of a plain restore, for a backup that was already found. */
export const requestOf = async (
  name: string,
  read: ReadDrill,
  found: FoundBackup,
  reports = DEFAULT_REPORTS,
): Promise<RestoreRequest> => ({
  ...read,
  name,
  found,
  files: AS_WRITTEN,
  acceptsTestValues: false,
  needed: await listNeeded(read, found, reports),
  sidecars: await sidecarsOfBackups.getOrInsertComputed(found, () => findSidecars(read, found)),
  setsAside: false,
});

/** Tells one backup of an entry from another, also for people. */
export const describeBackup = ({ item }: StoredTarget): string =>
  `${item.path} of ${formatDate(item.changedAt)} (${item.pointName})`;

/** With those of `leave-out`. */
export const allServices = ({ stacks }: Pick<RestoreRequest, 'stacks'>): ServiceFacts[] =>
  stacks.flatMap(({ services }) => services);

/** @param name a full name */
export const hasService = (request: Pick<RestoreRequest, 'stacks'>, name: string): boolean =>
  allServices(request).some(({ fullName }) => fullName === name);

/** Returns the request as the loaders have to see it when they start services. */
export const holdingSidecars = (request: RestoreRequest): RestoreRequest => ({
  ...request,
  leftOut: new Set([...request.leftOut, ...request.sidecars.keys()]),
});

export const stackOf = (service: ServiceFacts, { stacks }: RestoreRequest): StackFacts =>
  stacks.find(({ services }) => services.includes(service)) as StackFacts;
