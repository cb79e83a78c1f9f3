// Which rows and files of a backup people would miss: those that belong together, and no logs, caches or previews.
import { posix } from 'node:path';
import { FileNames } from '../../pipeline/verify/application/rows/file-names.ts';
import { PLAIN, readReference } from '../../pipeline/verify/application/rows/values.ts';
import { comesAndGoes } from '../../pipeline/locate/search/comes-and-goes.ts';
import type { CountedTable } from '../../pipeline/locate/search/read-dump.ts';

/** Returns those of the paths that the first rows of a table name, as the checks of the application find them. */
export function filesOfRows(paths: readonly string[]): (table: CountedTable) => string[] {
  const names = new FileNames();
  const numbered: string[] = [];
  for (const path of paths.filter((one) => !comesAndGoes(posix.dirname(one)))) {
    numbered[names.size] = path;
    names.add(path, { changedAt: undefined, copiedAt: 0 });
  }
  return ({ sample }) =>
    sample.flatMap((value) => {
      const reference = readReference(value);
      // The sample mixes all columns, so a matching word or number may be chance.
      if (!reference || reference.shape === PLAIN) return [];
      return numbered[names.find(reference.path, 1) ?? -1] ?? [];
    });
}

/**
 * Returns the largest table whose rows name files; else the largest one that a foreign key ties to another, which a list of places or
 * countries rarely is; else the largest.
 * @param tables the largest first
 */
export function findMissedTable(
  tables: readonly CountedTable[],
  filesOf: (table: CountedTable) => readonly string[],
): CountedTable | undefined {
  const kept = tables.filter(({ name, rows }) => rows > 0 && !comesAndGoes(name));
  return kept.find((table) => filesOf(table).length > 0) ?? kept.find(({ isLinked }) => isLinked) ?? kept[0];
}

/** Images bring such files, too: they don't show that the data is back. */
const OF_PROGRAMS = /^\.(?:php|js|mjs|css|html?|py|rb|so|json|ya?ml|xml|map|svg|md|txt|lock|log|tmp)$/i;

/**
 * Returns a pattern for the most usual files of a volume, among those that rows name if there are any.
 * @param paths relative to the volume
 */
export function findMissedFiles(
  paths: readonly string[],
  named: ReadonlySet<string>,
): { readonly pattern: string; readonly count: number } | undefined {
  const isKept = (path: string): boolean => !comesAndGoes(posix.dirname(path));
  const kept = paths.filter(
    (path) =>
      /\.\w{2,5}$/.test(posix.extname(path)) && !OF_PROGRAMS.test(posix.extname(path)) && isKept(path),
  );
  const ofRows = kept.filter((path) => named.has(path));
  const [ending, usual] = mostUsual(ofRows.length > 0 ? ofRows : kept, (path) => posix.extname(path));
  if (usual.length === 0) return undefined;
  // Previews have the ending of their originals: the pattern goes down to the folder that has none.
  for (let folder = '', own = usual; ;) {
    const matching = paths.filter((path) => path.startsWith(folder) && path.endsWith(ending));
    if (matching.every(isKept)) return { pattern: `${folder}**/*${ending}`, count: matching.length };
    const nextOf = (path: string): string => path.slice(0, path.indexOf('/', folder.length) + 1);
    const [next, inNext] = mostUsual(own, nextOf);
    if (next === '')
      return { pattern: `${folder}*${ending}`, count: matching.filter((path) => nextOf(path) === '').length };
    [folder, own] = [next, inNext];
  }
}

const mostUsual = (
  paths: readonly string[],
  keyOf: (path: string) => string,
): readonly [string, readonly string[]] =>
  [...Map.groupBy(paths, keyOf)].sort(([, a], [, b]) => b.length - a.length)[0] ?? ['', []];
