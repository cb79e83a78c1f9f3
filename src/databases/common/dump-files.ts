// A database that was dumped into one file for each table: the order of the files, and how a loader goes through them.
import { type DrillError, isFinding } from '../../support/errors.ts';
import type { Dump } from './dump-format.ts';
import type { Outline } from './outline.ts';

export interface DumpFile {
  /** In the backup. */
  readonly path: string;
  /** @throws DrillError a finding if the file is damaged */
  open(): Promise<Dump>;
}

export interface DumpFiles {
  /** Each has to be read before the next one is asked for. */
  readonly files: AsyncIterable<DumpFile>;
}

/**
 * Loads each file, also after one has turned out to be damaged.
 * @returns what `load` has returned for each file, and the findings about the damaged ones
 */
export async function loadEach<Result>(
  { files }: DumpFiles,
  load: (dump: Dump, path: string) => Promise<Result>,
) {
  const results: Result[] = [];
  const damages: DrillError[] = [];
  for await (const file of files)
    try {
      results.push(await load(await file.open(), file.path));
    } catch (error) {
      if (!isFinding(error) || !DAMAGE.has(error.code)) throw error;
      damages.push(error);
    }
  return { results, damages };
}

/** Any other error, such as of a server that has stopped, would only repeat with each file. */
const DAMAGE = new Set([
  'damaged-dump',
  'empty-dump',
  'unknown-dump',
  'dump-is-message',
  'dump-cut-off',
  'archive-damaged',
]);

/**
 * Returns rounds of files: a view, a partition or a child table comes after what it builds on. No file needs another one of its round, so one
 * pass through an archive loads a round.
 */
export function inRounds<File extends { readonly outline: Outline }>(files: readonly File[]): File[][] {
  const creators = new Map(
    files.flatMap((file) =>
      [...file.outline.tables, ...file.outline.sequences].map((name) => [name, file] as const),
    ),
  );
  const rounds = new Map<File, number>();
  const roundOf = (file: File): number => {
    const known = rounds.get(file);
    if (known !== undefined) return known;
    // A file without a table has roles, types or functions.
    const earliest = file.outline.tables.size === 0 ? 0 : 1;
    // This ends a circle.
    rounds.set(file, earliest);
    const needed = file.outline.listMentioned().flatMap((name) => creators.get(name) ?? []);
    const round = Math.max(earliest, ...needed.filter((one) => one !== file).map((one) => roundOf(one) + 1));
    rounds.set(file, round);
    return round;
  };
  return [...Map.groupBy(files, roundOf)].sort(([a], [b]) => a - b).map(([, round]) => round);
}
