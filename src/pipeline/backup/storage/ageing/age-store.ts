// Ages one repository or directory of the lab's backup storage.
import { isDeepStrictEqual } from 'node:util';
import { isFromBackup, type Target } from '../../../../project/drill-file/targets.ts';
import { isWithin } from '../../../../project/mounts/project.ts';
import { collectedOf } from '../../../../sources/collected.ts';
import { partsOf } from '../../../../sources/find.ts';
import { storeKindOf } from '../../../../sources/kinds.ts';
import { DrillError } from '../../../../support/errors.ts';
import type { InDirectory } from '../directories.ts';
import type { PlannedStore } from '../plan-storage.ts';
import { age, type Aged, type Interval } from './age.ts';

export interface AgedStore extends Pick<Aged, 'points'> {
  /** What is as new as before, as the drill file addresses it. */
  readonly unaged: readonly string[];
}

/** Whether it is a repository of restic or borg. */
export const isRepository = ({ source }: PlannedStore): boolean =>
  !('swarm-state' in source) && storeKindOf(source).isRepository;

/** Whether the files of one store are among those of another, and so age with them. */
export const isPartOf = (inner: PlannedStore, outer: PlannedStore): boolean =>
  !isRepository(inner) &&
  !isRepository(outer) &&
  isDeepStrictEqual({ ...inner.location, path: '' }, { ...outer.location, path: '' }) &&
  isWithin(inner.location.path || '/', outer.location.path || '/') &&
  (inner.location.path !== outer.location.path || inner.copy > outer.copy);

/** @param targets all of the drill */
export async function ageStore(
  run: InDirectory,
  store: PlannedStore,
  targets: readonly Target[],
  interval: Interval,
): Promise<AgedStore> {
  const { field, env, address, pattern, nodePath } = store;
  if (isRepository(store))
    return age(run, interval, { tool: field, env }).then(
      ({ points }) => ({ points, unaged: [] }),
      (error: unknown) => {
        // The job may have left a lock, or may have a password that the drill lacks.
        if (error instanceof DrillError && error.code === 'storage-failed')
          return { points: [], unaged: [`the ${field} repository ${address}`] };
        throw error;
      },
    );
  const own = targets.filter(isFromBackup).filter(({ from }) => collectedOf(from)?.address === address);
  const inDirectory = field === 'directory' ? own : [];
  // A target may name the directory again.
  const relative = ({ path }: { readonly path: string }): string =>
    partsOf(nodePath !== undefined && isWithin(path, nodePath) ? path.slice(nodePath.length) : path).join(
      '/',
    );
  const tree = {
    root: '.',
    data: inDirectory.filter((one) => one.kind === 'files' && !one.forRunbook).map(relative),
    patterns: interval.aged.length > 1 ? [pattern, ...inDirectory.map(relative)] : [],
    has_catalogue: own.some((one) => one.kind === 'load' || (one.kind === 'files' && one.forRunbook)),
  };
  const { stamps } = await age(run, interval, { trees: [tree] });
  return { points: [], unaged: stamps.map(([, path]) => `the date in ${address}/${path}`) };
}
