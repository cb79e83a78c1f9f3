// How files of production differ, in numbers: reports name folders at the top of such a volume, and nothing below them.
import type { Finding } from '../../../../model/finding.ts';
import { shownDirectory } from '../../../../support/redaction/directory-name.ts';
import { nameOf } from './entry.ts';
import { found } from './wording.ts';

/** Full names of the volumes with such files. A drill runs in a process of its own, and they are forgotten with it. */
const ofProduction = new Set<string>();

/** From now on, no check names the files of this volume. @param name its full name */
export const hideNamesIn = (name: string): void => void ofProduction.add(name);

/** Whether any volume has them. A service may copy them elsewhere. */
export const hasProductionFiles = (): boolean => ofProduction.size > 0;

/** Bind mounts may contain each other. */
export const areNamesHidden = (name: string): boolean =>
  [...ofProduction].some((one) => `${one}/`.startsWith(`${name}/`) || name.startsWith(`${one}/`));

export type Severity = 'missing' | 'extra' | 'content' | 'metadata';

export interface NamedDifference {
  readonly path: string;
  /** Of a missing or new directory: how many entries are below it. */
  readonly within: number;
}

/** Returns a finding for each folder and kind of difference, in the order of the keys. */
export const countByFolder = (
  differences: Readonly<Record<Severity, readonly NamedDifference[]>>,
): Finding[] =>
  (Object.keys(differences) as Severity[]).flatMap((how) => {
    const inside = differences[how].filter(({ path }) => path !== '.');
    const counts = [...Map.groupBy(inside, ({ path }) => folderOf(path))].map(([folder, all]) =>
      found('hidden-entries-differ', {
        how,
        folder: folder && shownDirectory(folder),
        entries: all.reduce((sum, { within }) => sum + 1 + within, 0),
      }),
    );
    return inside.length < differences[how].length
      ? [found('hidden-root-differs', { how }), ...counts]
      : counts;
  });

const folderOf = (path: string): string | undefined =>
  path.includes('/') ? nameOf(path.slice(0, path.indexOf('/'))) : undefined;
