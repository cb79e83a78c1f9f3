// A runbook starts the application before the drill can read the restored data. What the application then rewrites is not compared.
import { posix } from 'node:path';
import type { Item } from '../../../../model/item.ts';
import { compare, type Judged, type Take, type Versions } from '../compare/compare.ts';

/** Returns a `take` that passes on changed rows, files with a new time and rotated files as `rewritten`. It reads the versions once. */
export async function excuseRewrites(versions: Versions, take: Take): Promise<Take> {
  const isRotated = await findRotations(versions);
  const isRewritten = ({ item, restored, outcome, seen }: Judged): boolean => {
    if (outcome === 'missing') return isRotated(item);
    const isChanged = seen.some(
      ({ aspect, weight }) => weight === 'fail' && (aspect === item.presence || aspect === 'type'),
    );
    return isChanged && (item.kind === 'row' || (item.kind === 'file' && item.version !== restored?.version));
  };
  return (judged) => take(isRewritten(judged) ? { ...judged, outcome: 'rewritten', seen: [] } : judged);
}

/** A starting application replaces numbered files, such as `000012.log`. Each new file accounts for one missing file of its pattern. */
async function findRotations(versions: Versions): Promise<(missing: Item) => boolean> {
  const added = new Map<string, number>();
  const change = ({ name }: Item, by: number): number => {
    const pattern = posix.join(posix.dirname(name), posix.basename(name).replaceAll(/\d[\da-f]*/g, '0'));
    const left = (added.get(pattern) ?? 0) + by;
    if (left >= 0) added.set(pattern, left);
    return left;
  };
  await compare({ ...versions, after: undefined }, {}, ({ item, outcome }) => {
    if (outcome === 'extra' && item.kind === 'file') change(item, 1);
  });
  return (missing) => missing.kind === 'file' && change(missing, -1) >= 0;
}
