// What the job's backup may contain, but the drill's own restore leaves out. The comparison must not blame the job for it.
import type { Aspect } from '../../model/aspect.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { storeKindOf } from '../../sources/kinds.ts';

/** @param source of a mount: the full name of a volume, or the path of a bind mount @param path in it; `.` is its root. Default: any file */
export type Dropped = (source: string, path?: string) => readonly Aspect[];

const ATTRIBUTES: readonly Aspect[] = ['extended attributes', 'file capabilities', 'ACLs'];

/** @param isLocal whether restic and borg can write into the mount themselves, which takes a volume of a lab on this machine */
export const findDropped =
  (stored: readonly StoredTarget[], isLocal: (source: string) => boolean): Dropped =>
  (source) =>
    stored.flatMap(({ target, item, mounted }) => {
      if (target.kind !== 'files' || target.source !== source) return [];
      if (mounted) return ATTRIBUTES;
      const isByTool = item.restoreTo !== undefined && isLocal(source);
      return storeKindOf(target.from).field === 'borg' && !item.location?.tar && !isByTool ? ATTRIBUTES : [];
    });
