// Which directories and archives of a backup have one dump for each table. `init` proposes each as one dump.
import { posix } from 'node:path';
import { partsOf } from '../../../sources/find.ts';
import { covers } from '../newer-sibling.ts';
import {
  findConflict,
  isBesideDumps,
  isNamedAfterTable,
  mayBeTableDump,
  type OutlinedDump,
} from '../one-database.ts';
import { newestColumn } from './newest-row.ts';
import type { StoredDump } from './stored-dumps.ts';
import type { Stored } from './tars.ts';

/**
 * Nobody has named the directory as one dump, so each file has to be named after its table: the dumps of two databases may share no table.
 * @param dumps with `*` for the date in their paths; it may be only some of those in a directory @param paths all files of the backup
 * @returns the dumps of each, by its path
 */
export function findTableDirectories<Dump extends OutlinedDump>(
  dumps: readonly Dump[],
  paths: readonly string[],
): Map<string, Dump[]> {
  const hasOnlyDumps = (directory: string): boolean =>
    paths
      .filter(
        (path) =>
          partsOf(path).length > partsOf(directory).length && covers(directory, path) && !isBesideDumps(path),
      )
      .every((path) => mayBeTableDump(path) && partsOf(path).length === partsOf(directory).length + 1);
  const isOneDatabase = ([directory, all]: readonly [string, readonly Dump[]]): boolean => {
    const withTables = all.filter(({ outline }) => outline.tables.size > 0);
    // Tomorrow's files will be beside these.
    const isSeries = !directory.includes('*') && all.some(({ path }) => path.includes('*'));
    return (
      withTables.length > 1 &&
      withTables.every(isNamedAfterTable) &&
      !isSeries &&
      findConflict(all) === undefined &&
      hasOnlyDumps(directory)
    );
  };
  return new Map([...Map.groupBy(dumps, ({ path }) => posix.dirname(path))].filter(isOneDatabase));
}

/** Returns the dumps with one in the place of those of each such directory. */
export function joinTableDumps(dumps: readonly StoredDump[], files: Iterable<Stored>): StoredDump[] {
  const directories = findTableDirectories(
    dumps.map((one) => ({ ...one, path: one.pattern })),
    Array.from(files, ({ file }) => file).flatMap(({ type, path }) => (type === 'directory' ? [] : path)),
  );
  const joined = [...directories].map(([pattern, all]): StoredDump => {
    const times = all.flatMap((one) => one.times);
    const read = times.flatMap(({ written, ...column }) => (written ? { ...column, written } : []));
    return {
      ...(all.find(({ outline }) => outline.tables.size > 0) as StoredDump),
      pattern,
      bytes: all.reduce((sum, { bytes }) => sum + bytes, 0),
      hasRoles: all.some(({ hasRoles }) => hasRoles),
      tables: all.flatMap(({ tables }) => tables).sort((a, b) => b.rows - a.rows),
      times: read.length > 0 ? [newestColumn(read) ?? []].flat() : times,
    };
  });
  return [...joined, ...dumps.filter(({ pattern }) => !directories.has(posix.dirname(pattern)))];
}
