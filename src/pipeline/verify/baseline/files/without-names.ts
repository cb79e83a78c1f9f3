// How files of production differ, in numbers: reports name folders at the top of such a volume, and nothing below them.
import { groupBy } from '../../../../support/backports/backports.ts';
import { count } from '../../../../support/count.ts';
import { nameOf } from './entry.ts';

/** Full names of the volumes with such files. A drill runs in a process of its own, and they are forgotten with it. */
const ofProduction = new Set<string>();

/** From now on, no check names the files of this volume. @param name its full name */
export const hideNamesIn = (name: string): void => void ofProduction.add(name);

/** Bind mounts may contain each other. */
export const areNamesHidden = (name: string): boolean =>
  [...ofProduction].some((one) => `${one}/`.startsWith(`${name}/`) || name.startsWith(`${one}/`));

/** Singular and plural. The worst comes first. */
const WORDS = {
  missing: ['is missing', 'are missing'],
  extra: ['is new', 'are new'],
  content: ['has different contents', 'have different contents'],
  metadata: ['differs only in metadata', 'differ only in metadata'],
} as const;
type Kind = keyof typeof WORDS;

const WITHOUT_NAMES = '(file names are hidden, because a stored backup may contain personal data)';

export interface NamedDifference {
  readonly path: string;
  /** Of a missing or new directory: how many entries are below it. */
  readonly within: number;
}

/** Returns a sentence for each folder and kind of difference: `3 files or directories in folder 2026 are missing`. */
export const countByFolder = (differences: Readonly<Record<Kind, readonly NamedDifference[]>>): string[] =>
  (Object.keys(WORDS) as Kind[]).flatMap((kind) => {
    const inside = differences[kind].filter(({ path }) => path !== '.');
    const counts = [...groupBy(inside, ({ path }) => folderOf(path))].map(([folder, found]) => {
      const all = found.reduce((sum, { within }) => sum + 1 + within, 0);
      return `${count(all, 'file or directory', 'files or directories')} ${folder} ${WORDS[kind][all === 1 ? 0 : 1]} ${WITHOUT_NAMES}`;
    });
    return inside.length < differences[kind].length ? [describeTop(kind), ...counts] : counts;
  });

const describeTop = (kind: Kind): string =>
  `the top-level directory ${WORDS[kind][0]}${kind === 'metadata' ? ', such as its owner, permissions or modification time' : ''}`;

const folderOf = (path: string): string =>
  path.includes('/') ? `in folder ${nameOf(path.slice(0, path.indexOf('/')))}` : 'at the top level';
