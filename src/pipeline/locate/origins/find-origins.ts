// What a drill finds out about its places with data before anything starts: which come with the project, and which have no entry in `restore`.
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { isFromBackup, type Target } from '../../../project/drill-file/targets.ts';
import type { FindOptions } from '../find-stored.ts';
import { findInBackup, isInBackup, storesIn } from './in-backup.ts';
import { proposeEntries, type MissingEntry } from './missing-entries.ts';
import { type SortedPlaces, sortPlaces } from './sort.ts';

export interface Origins extends Pick<SortedPlaces, 'ofProject' | 'remarks'> {
  readonly missingEntries: readonly MissingEntry[];
}

interface FindOriginsOptions {
  readonly drill: Pick<BackupDrill, 'from' | 'runbook'>;
  readonly stacks: readonly StackFacts[];
  readonly leftOut: ReadonlySet<string>;
  readonly targets: readonly Target[];
  readonly options: FindOptions;
  /** Whether stores are looked into whose `fetch` command has to run first. */
  readonly withFetched: boolean;
}

export async function findOrigins({
  drill,
  stacks,
  leftOut,
  targets,
  options,
  withFetched,
}: FindOriginsOptions): Promise<Origins> {
  // It brings everything back, and what comes with the project is what people place.
  if (drill.runbook) return { missingEntries: [], ofProject: [], remarks: [] };
  const stores = storesIn(drill, targets, withFetched);
  const isStored = (place: { readonly name: string }): Promise<boolean> =>
    isInBackup(place, targets, stores, options);
  const { withoutEntry, ...places } = await sortPlaces(stacks, { targets, leftOut, isStored });
  return {
    ...places,
    missingEntries: proposeEntries(
      withoutEntry,
      await findInBackup(withoutEntry, targets, stores, options),
      stacks,
      targets.map(({ name }) => name),
    ),
  };
}

/** Whether it lacks a file or folder without which it can't do its work. */
export const isLacking = (missing: readonly MissingEntry[] | undefined, service: string): boolean =>
  (missing ?? []).some(({ isNeeded, services }) => isNeeded && services.includes(service));

/**
 * Whether a run can prove anything before the missing entries are there: something is restored for a service that has all it needs. The
 * restore waits for database servers, so that none of them may lack anything.
 */
export const canProve = (missing: readonly MissingEntry[], targets: readonly Target[]): boolean => {
  const restored = targets.filter(isFromBackup);
  const lacks = (service: string): boolean => isLacking(missing, service);
  return (
    restored.some(({ services }) => !services.some(lacks)) &&
    !restored.some((target) => target.kind === 'dump' && !target.file && lacks(target.service.fullName))
  );
};
