// Finds the columns whose values name files, from the first rows of each table. No application is known by name.
import type { RowSource } from '../../../../databases/common/row-source.ts';
import { type FileNames, MOST_PARTS } from './file-names.ts';
import { listTables, readRows, type Table } from './tables.ts';
import { isSet, PLAIN, readReference, readTime } from './values.ts';

/** By shape of a value: in how many parts its end is that of its file's path. */
export type Shapes = ReadonlyMap<string, number>;

export interface SampledColumn {
  readonly table: Table;
  readonly name: string;
  /** As reports call it: `attachment.uuid`. */
  readonly label: string;
  /** The column that says when its rows were written. */
  readonly time: string | undefined;
  /** Of the values that name files; empty if none do. */
  readonly shapes: Shapes;
  /** By shape, some different values that look like names of files, where next to none has a file. */
  readonly unfound: ReadonlyMap<string, readonly string[]>;
}

/** Fewer values with a file may be chance. */
export const ENOUGH = 5;
/** Of one table, and of all tables together. */
const SAMPLED = { most: 2000, least: 100, all: 200_000 };

/** Returns each column of text. @throws DrillError if the database can't be asked */
export async function sampleColumns(source: RowSource, names: FileNames): Promise<SampledColumn[]> {
  const tables = await listTables(source);
  if (tables.length === 0) return [];
  const limit = Math.max(SAMPLED.least, Math.min(SAMPLED.most, Math.floor(SAMPLED.all / tables.length)));
  const selections = tables.map(({ schema, name, texts, times, deleted }) => ({
    schema,
    table: name,
    columns: [...texts, ...times, ...(deleted === undefined ? [] : [deleted])],
    limit,
  }));
  const columns: SampledColumn[] = [];
  let [current, rows] = [0, [] as string[][]];
  const finishTable = (): void =>
    void columns.push(...describeColumns(tables[current] as Table, rows, names));
  const take = ([index, ...values]: string[]): void => {
    if (Number(index) !== current) {
      finishTable();
      [current, rows] = [Number(index), []];
    }
    rows.push(values);
  };
  await source.select(selections, (output) => readRows(output, take), { mayFail: true });
  finishTable();
  return columns;
}

/** @param all with the texts, then the times, then the mark of a deleted row */
function describeColumns(table: Table, all: readonly string[][], names: FileNames): SampledColumn[] {
  const { texts, times, deleted } = table;
  const rows = all.filter((row) => deleted === undefined || !isSet(row.at(-1) ?? ''));
  if (rows.length === 0) return [];
  const time = times.find(
    (_, index) => rows.filter((row) => readTime(row[texts.length + index] ?? '')).length >= rows.length * 0.9,
  );
  // A table whose key is the file's name returns its rows by name: the newest ones are all over it.
  const oldestFirst = time === undefined ? rows : sortByTime(rows, texts.length + times.indexOf(time));
  return texts.map((name, index) => {
    const references = [...new Set(oldestFirst.map((row) => row[index] ?? ''))].flatMap(
      (one) => readReference(one) ?? [],
    );
    const shapes = new Map<string, number>();
    const unfound = new Map<string, string[]>();
    for (const [shape, ofShape] of Map.groupBy(references, (one) => one.shape)) {
      if (ofShape.length < ENOUGH) continue;
      const paths = ofShape.map(({ path }) => path);
      if (shape === PLAIN && mayMatchByChance(paths, names)) continue;
      const parts = partsThatMatch(paths, names);
      if (parts !== undefined) shapes.set(shape, parts);
      else if (paths.filter((path) => names.find(path, 1) !== undefined).length * 10 <= paths.length)
        unfound.set(shape, paths.slice(0, ENOUGH));
    }
    return { table, name, label: `${table.label}.${name}`, time, shapes, unfound };
  });
}

const sortByTime = (rows: readonly string[][], column: number): string[][] =>
  rows
    .map((row) => ({ row, time: readTime(row[column] ?? '') ?? 0 }))
    .sort((a, b) => a.time - b.time)
    .map(({ row }) => row);

/** A few words of any column are also names of files. And where files are numbered consecutively, every small number matches. */
function mayMatchByChance(paths: readonly string[], names: FileNames): boolean {
  const hasFile = (path: string): boolean => names.find(path, 1) !== undefined;
  const isCounter = (path: string): boolean => /^\d+$/.test(path) && hasFile(String(BigInt(path) + 1n));
  return paths.filter((path) => hasFile(path) && !isCounter(path)).length * 3 < paths.length;
}

/** Returns undefined unless the values name files: most have one, from the first that does to the last. The newest ones may have none. */
function partsThatMatch(paths: readonly string[], names: FileNames): number | undefined {
  const findAll = (parts: number) => paths.map((path) => names.find(path, parts));
  const countFiles = (parts: number): number =>
    new Set(findAll(parts).filter((file) => file !== undefined)).size;
  const byName = countFiles(1);
  if (byName === 0) return undefined;
  // Each month may have its own photo.jpg.
  let parts = MOST_PARTS;
  while (parts > 1 && countFiles(parts) < byName * 0.9) parts--;
  const rows = findAll(parts).flatMap((file, row) => (file === undefined ? [] : row));
  const span = (rows.at(-1) ?? 0) - (rows[0] ?? 0) + 1;
  return countFiles(parts) >= ENOUGH && rows.length * 2 >= span ? parts : undefined;
}
