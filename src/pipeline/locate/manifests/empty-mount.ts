// Asks production's manifest whether a directory is empty in the backup because it was empty in production.
import type { FilesTarget } from '../../../project/drill-file/targets.ts';
import { findManifests } from '../find-manifests.ts';
import type { RestoredItem } from './areas.ts';

/** Recognises the mount by the name of its volume or by its path, because no service runs yet. */
export async function wasEmptyInProduction(
  one: RestoredItem & { readonly target: FilesTarget },
  at: string | undefined,
): Promise<boolean> {
  const { target, item } = one;
  const { usable } = await findManifests([one], { at });
  const mounts = usable
    .flatMap(({ manifest }) => manifest.mounts)
    .filter(
      ({ source }) => [target.source, item.path].includes(source) || item.path.endsWith(`/${source}/_data`),
    );
  return mounts.length > 0 && mounts.every(({ files, unknown }) => files === 0 && unknown === undefined);
}
