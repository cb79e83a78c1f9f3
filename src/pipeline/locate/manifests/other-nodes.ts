// Finds the manifests of the swarm's nodes from which the drill restores nothing. They are in other snapshots of the same night.
import { posix } from 'node:path';
import { MAX_GAP, type RestoredItem, withSameNight } from './areas.ts';
import { findUnrecordedNodes } from './judge.ts';
import { type Area, listInOther } from './list-files.ts';
import { readClosest, type ReadFile } from './read-files.ts';

interface Searched {
  readonly stored: readonly RestoredItem[];
  readonly areas: readonly Area[];
  /** Of the backup, in ms. */
  readonly time: number;
}

/**
 * Other machines may share the repository, even with the same stack. So a manifest counts only if it is of a restored node, or if a
 * manager lists its node together with a restored one. @param own what the restored snapshots have
 */
export async function findOtherNodes(
  own: readonly ReadFile[],
  { stored, areas, time }: Searched,
): Promise<ReadFile[]> {
  const current = own.flatMap((one) => (one.takenAt - one.writtenAt > MAX_GAP ? [] : (one.manifest ?? [])));
  if (current.some(({ swarmNodes }) => swarmNodes) && findUnrecordedNodes(current).length === 0) return [];
  const directories = own.map(({ path }) => posix.dirname(path));
  const others: ReadFile[] = [];
  for (const area of await withSameNight(areas, stored, { isOfAnyHost: true }))
    if (area.restored.length === 0)
      // The check of the manifests reports a node whose snapshot can't be read.
      others.push(
        ...(await listInOther(area, directories)
          .then((files) => readClosest(files, time))
          .catch(() => [])),
      );
  const restored = [...current.map(({ node }) => node), ...areas.flatMap(({ point }) => point.host ?? [])];
  const members = [...current, ...others.flatMap(({ manifest }) => manifest ?? [])].flatMap(
    ({ swarmNodes = [] }) => (swarmNodes.some((node) => restored.includes(node)) ? swarmNodes : []),
  );
  return others.filter(({ manifest }) => manifest && [...restored, ...members].includes(manifest.node));
}
