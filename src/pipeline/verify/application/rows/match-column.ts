// Looks for the file of each value of one column, and says which of the rows lack theirs: the newest ones, or some in between.
import { MOST_MISSING_FILES, noteInFull } from '../../../../support/redaction/in-full.ts';
import type { SampledColumn } from './find-columns.ts';
import { type FileNames, hashOfEnd } from './file-names.ts';
import { readRows } from './tables.ts';
import { isSet, readReference, readTime } from './values.ts';
import { describeMissingFile } from './wording.ts';

export interface Matched {
  readonly column: SampledColumn;
  /** By the number of a file: 1 if a row names it. */
  readonly files: Uint8Array;
  /** Of each different value that has its file, and of each that has none: the first row with it, in ascending order. */
  readonly found: Float64Array;
  readonly missing: Float64Array;
  /** Whether these are times, in ms since 1970. Otherwise they only tell the order of the rows. */
  readonly isDated: boolean;
  /** Of the files that were found; undefined if none has kept its time. */
  readonly newestFile: number | undefined;
  /** When the backup job copied them; undefined if none was found. */
  readonly copiedAt: number | undefined;
}

/** Different values without a file that are counted: memory is for a million of them. */
const MOST_MISSING = 1_000_000;

/** Reads the whole column. @throws DrillError if the database can't be asked */
export async function matchColumn(column: SampledColumn, names: FileNames): Promise<Matched> {
  const { table, name, time, shapes } = column;
  const order = time ?? table.serial;
  const firstRows = new Float64Array(names.size).fill(Infinity);
  const missing = new Map<number, number>();
  let rows = 0;
  const take = ([, value = '', position = '', deleted = '']: readonly string[]): void => {
    rows++;
    const reference = readReference(value);
    const parts = reference && shapes.get(reference.shape);
    if (!reference || parts === undefined || (table.deleted !== undefined && isSet(deleted))) return;
    const row =
      time !== undefined ? (readTime(position) ?? 0) : order !== undefined ? Number(position) || 0 : rows;
    const file = names.find(reference.path, parts);
    if (file !== undefined) firstRows[file] = Math.min(firstRows[file] ?? row, row);
    else if (missing.size < MOST_MISSING) {
      const key = hashOfEnd(reference.path, Infinity);
      if (missing.size < MOST_MISSING_FILES && !missing.has(key))
        noteInFull(describeMissingFile(column.label, value));
      missing.set(key, Math.min(missing.get(key) ?? row, row));
    }
  };
  const columns = [name, order ?? name, ...(table.deleted === undefined ? [] : [table.deleted])];
  const selection = { schema: table.schema, table: table.name, columns };
  await table.source.select([selection], (output) => readRows(output, take), { mayFail: false });
  const files = new Uint8Array(names.size).map((_, file) => Number(firstRows[file] !== Infinity));
  return {
    column,
    files,
    found: firstRows.filter((row) => row !== Infinity).sort(),
    missing: Float64Array.from(missing.values()).sort(),
    isDated: time !== undefined,
    ...timesOf(files, names),
  };
}

function timesOf(files: Uint8Array, names: FileNames): Pick<Matched, 'newestFile' | 'copiedAt'> {
  let newestFile: number | undefined;
  let copiedAt: number | undefined;
  for (let file = files.indexOf(1); file >= 0; file = files.indexOf(1, file + 1)) {
    const times = names.timesOf(file);
    if (times.changedAt !== undefined) newestFile = Math.max(newestFile ?? 0, times.changedAt);
    copiedAt = Math.min(copiedAt ?? Infinity, times.copiedAt);
  }
  return { newestFile, copiedAt };
}
