// Counts the rows of an SQLite database in a private copy. Opening the original would lock it, and could write to it.
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monotonic } from '../../support/clock.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { quoteIdentifier } from '../../support/sql.ts';
import { deletedBySerial, type LiveLimits, type LiveTable, OVER_BUDGET } from '../common/live-count.ts';
import type { CountedFile, DatabaseFiles } from '../database.ts';
import { copyLive } from './copy-live.ts';
import { runStatements } from './run-statements.ts';

/** Virtual tables may need the application's extensions, and the tables of their indexes shrink with every merge. */
const LIST = `SELECT hex(name) FROM sqlite_master t WHERE type = 'table' AND rootpage > 0 AND name NOT LIKE 'sqlite_%'
  AND NOT EXISTS (SELECT 1 FROM sqlite_master v WHERE v.type = 'table' AND v.rootpage = 0 AND t.name IN (${['data', 'idx', 'segments', 'segdir', 'node', 'parent'].map((suffix) => `v.name || '_${suffix}'`).join(', ')}))
  UNION ALL SELECT encoding FROM pragma_encoding`;

export async function countCopy(
  files: DatabaseFiles,
  path: string,
  limits: LiveLimits,
): Promise<CountedFile> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), Math.max(0, limits.deadline - monotonic()) * 1000);
  const signal = AbortSignal.any([limits.signal, late.signal]);
  const unknown = (reason: string): CountedFile => ({
    tables: [],
    unknown: signal.aborted ? OVER_BUDGET : reason,
  });
  try {
    await using folder = await createPrivateFolder({ at: tmpdir() });
    const file = join(folder.path, 'copy');
    const copy = await copyLive(files, path, file, signal);
    if ('unknown' in copy) return unknown(copy.unknown);
    const tables = await countTables(file, signal);
    const estimated = 'the file kept changing while it was copied';
    const isConclusive = copy.isConsistent && !signal.aborted;
    if (!tables)
      return { ...unknown(copy.isConsistent ? 'SQLite cannot read the file' : estimated), isConclusive };
    return {
      isConclusive,
      tables: copy.isConsistent ? tables : tables.map((table) => ({ ...table, estimated })),
      walBytes: copy.walBytes,
    };
  } catch {
    return unknown('the file could not be copied to TMPDIR');
  } finally {
    clearTimeout(timer);
  }
}

async function countTables(file: string, signal: AbortSignal): Promise<LiveTable[] | undefined> {
  const listed = await runStatements(file, [LIST], signal);
  const encoding = listed.pop();
  if (!encoding?.startsWith('UTF')) return undefined;
  const names = listed.map((hex) => new TextDecoder(encoding).decode(Buffer.from(hex, 'hex')));
  // A later value replaces an earlier one. Not every table has a rowid or a sequence.
  const statements = names.flatMap((name, index) => [
    `SELECT 'rows ${index}=' || count(*) FROM ${quoteIdentifier(name)}`,
    `SELECT 'last ${index}=' || CAST(max(_rowid_) AS INTEGER) FROM ${quoteIdentifier(name)}`,
    `SELECT 'last ${index}=' || CAST(seq AS INTEGER) FROM sqlite_sequence WHERE hex(name) = '${listed[index]}'`,
  ]);
  const lines = (await runStatements(file, statements, signal)).map((line) => line.split('='));
  const numbers = new Map(lines.map(([key, value]) => [key, Number(value)]));
  return names.map((name, index) => {
    const rows = numbers.get(`rows ${index}`);
    if (rows === undefined)
      return { name, rows: null, estimated: signal.aborted ? OVER_BUDGET : 'the table is unreadable' };
    return { name, rows, ...deletedBySerial(numbers.get(`last ${index}`) ?? NaN, rows) };
  });
}
