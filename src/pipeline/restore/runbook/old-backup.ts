// A placed folder may have an old dump where the runbook reads the backup: the runbook must not load it in place of tonight's.
import { posix } from 'node:path';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { readPaths } from '../../locate/search/dated-paths.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { BroughtAlong } from '../../scripts/brought-along.ts';
import type { PlannedRunbook } from './plan.ts';

/** Returns where an entry puts the backup on the manager, if it does. */
export const pathOf = (target: StoredTarget['target']): string[] =>
  target.kind === 'files' && target.source.startsWith('/') ? [target.source] : [];

/** Leaves out each file that has the path of a file of the backup, but for its date. */
export function withoutOldBackup(
  brought: BroughtAlong,
  { fields }: PlannedRunbook,
  stored: readonly StoredTarget[],
): BroughtAlong {
  const old = new Set<string>();
  for (const { target, item } of stored) {
    const [top] = pathOf(target);
    // What `place` puts into the backup is meant to replace a file there.
    if (top === undefined || Object.keys(fields.place).some((path) => isWithin(path, top))) continue;
    const folder = item.kind === 'directory' ? top : posix.dirname(top);
    const placed = brought.files
      .map(({ path }) => path)
      .filter((path) => isWithin(path, folder) && !(path in fields.place));
    if (placed.length === 0) continue;
    const restored =
      item.kind === 'directory' ? Array.from(item.entries, ({ path }) => posix.join(top, path)) : [top];
    const series = readPaths([...placed, ...restored]).map((one) => one.series);
    const ofBackup = new Set(series.splice(placed.length));
    for (const [index, path] of placed.entries()) if (ofBackup.has(series[index] ?? path)) old.add(path);
  }
  return { ...brought, files: brought.files.filter(({ path }) => !old.has(path)) };
}
