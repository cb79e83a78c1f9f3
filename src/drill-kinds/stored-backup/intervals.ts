// Records how long after the one before it each backup was made. A restore may lose that much data.
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { StoredItem } from '../../sources/store.ts';
import { reportFact } from '../../support/trace.ts';

export async function recordIntervals(stored: readonly StoredTarget[]): Promise<void> {
  for (const { target, item } of stored) {
    const [newest, previous] = await newestTimes(item);
    reportFact({
      event: 'backup-interval',
      target: target.name,
      savedAt: item.changedAt.toISOString(),
      ...(newest !== undefined && previous !== undefined && { seconds: (newest - previous) / 1000 }),
    });
  }
}

/** In ms since 1970, newest first. */
async function newestTimes(item: StoredItem): Promise<readonly (number | undefined)[]> {
  const { point, previous } = item.location?.tar ?? item.location ?? {};
  // A repository may also have the snapshots of other jobs, a few minutes apart.
  if (point?.takenAt) return [point.takenAt.getTime(), previous?.takenAt?.getTime()];
  return [...new Set(await item.backupTimes?.())].sort((a, b) => b - a);
}
