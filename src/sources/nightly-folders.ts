// Folders with a date in their names, one for each night, such as `/2026-12-21/shop.dump`: each is a backup of its own, as a snapshot is.
import { readNames } from '../support/dates-in-names.ts';
import { findIn, openPart, partsOf, pathOf } from './find.ts';
import type { Match } from './match.ts';
import type { Run } from './same-job.ts';
import type { StoredFile } from './store.ts';
import { isNamedAsManifest } from './manifest-name.ts';

/** A folder, as a backup whose series says whether it has a match. */
export interface NightlyFolder extends Run {
  readonly path: string;
}

/** rsnapshot sets the time of `daily.0` with each copy. */
const ROTATED = /^([a-z]+)\.\d+$/i;

/** Returns the folders beside that of the match, newest first; none if the pattern leaves no such folder open. */
export async function nightlyFolders({ point, file }: Match, pattern: string): Promise<NightlyFolder[]> {
  const [wanted, own] = [partsOf(pattern), partsOf(file.path)];
  const isNight = (name = ''): boolean => ROTATED.test(name) || readNames([{ name }])[0]?.date !== undefined;
  const index = wanted.findIndex((part, at) => /[*?]/.test(part) && at < own.length - 1 && isNight(own[at]));
  if (index < 0) return [];
  const topOf = (path: string): string => pathOf(partsOf(path).slice(0, index + 1));
  const folders = await findIn(point, topOf(pattern));
  const having = new Set(
    (await findIn(point, pattern)).flatMap(({ path }) =>
      isNamedAsManifest(path) && path !== file.path ? [] : topOf(path),
    ),
  );
  const names = readNames(folders.map(({ path }) => ({ name: openPart(topOf(pattern), path) })));
  const found = folders.map((folder, at) => {
    const { date, series = '' } = names[at] ?? {};
    return { folder, series: series.replace(ROTATED, '$1'), at: date?.at ?? timeOfCopy(folder) };
  });
  const self = found.find(({ folder }) => folder.path === topOf(file.path));
  return found
    .filter(({ folder, series, at }) => folder.type === 'directory' && at > 0 && series === self?.series)
    .toSorted((a, b) => b.at - a.at)
    .map(({ folder: { path }, at }) => ({
      path,
      takenAt: new Date(at),
      series: having.has(path) ? 'with' : 'without',
    }));
}

const timeOfCopy = ({ path, changedAt }: StoredFile): number =>
  ROTATED.test(partsOf(path).at(-1) ?? '') ? changedAt : 0;
