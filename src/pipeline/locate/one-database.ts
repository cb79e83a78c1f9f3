// The rules by which several dump files are the tables of one database.
import { posix } from 'node:path';
import { DATABASES, STANDALONE } from '../../databases/all.ts';
import { type Outline, withoutSchema } from '../../databases/common/outline.ts';
import { ABOUT } from '../../sources/age.ts';
import { isNamedAsManifest } from '../../sources/manifest-name.ts';
import { plainNameOf } from '../../support/file-extensions.ts';
import { isNamedAsDump, seriesOf } from './search/stored-dumps.ts';

export interface OutlinedDump {
  /** In the backup. */
  readonly path: string;
  readonly outline: Outline;
  /** As in `Dumps`; undefined if the file does not show it. */
  readonly family: string | undefined;
}

/** Checksums, logs, counts, the manifest and hidden files have no data. */
export const isBesideDumps = (path: string): boolean =>
  ABOUT.test(path) || isNamedAsManifest(path) || /^\.|^(?:md5|sha\d+)sums$/i.test(posix.basename(path));

/** Whether the file shows that its directory is one dump, such as pg_dump writes. */
export const isOfDirectoryFormat = (path: string): boolean =>
  STANDALONE.some(({ alone }) => alone.inDirectory?.some((one) => one.test(posix.basename(path))));

export const mayBeTableDump = (path: string): boolean =>
  isNamedAsDump(plainNameOf(path)) && !isOfDirectoryFormat(path);

const nameOf = ({ path }: OutlinedDump): string => posix.basename(path);
const wordsOf = (name: string): string => ` ${(name.toLowerCase().match(/[a-z\d]+/g) ?? []).join(' ')} `;
const distinct = (all: readonly string[]): string[] => [...new Set(all)];

/** Whether the file has one table, whose name is part of its own. */
export function isNamedAfterTable(dump: OutlinedDump): boolean {
  const [table, other] = dump.outline.tables;
  return (
    table !== undefined &&
    other === undefined &&
    wordsOf(nameOf(dump)).includes(wordsOf(withoutSchema(table)))
  );
}

/** Returns why the files are not one database. */
export function findConflict(dumps: readonly OutlinedDump[]): string | undefined {
  if (distinct(dumps.map(({ path }) => posix.dirname(path))).length > 1)
    return 'its dumps are in several directories';
  const [family, other] = distinct(dumps.flatMap((one) => one.family ?? []));
  if (
    other !== undefined ||
    (family !== undefined && !DATABASES.some((one) => one.sql && one.dumps?.family === family))
  )
    return 'its dumps are not all from one SQL server';
  const databases = distinct(dumps.flatMap(({ outline }) => [...outline.databases]));
  if (databases.length > 1)
    return `its dumps are of several databases, such as ${databases[0]} and ${databases[1]}`;
  const dropping = dumps.find(({ outline }) => outline.dropsDatabase);
  if (dropping) return `${nameOf(dropping)} drops the database, and with it the tables of the other files`;
  return findSeries(dumps) ?? findRepeatedTable(dumps);
}

/** The date in the name of a partition is not that of a backup. */
function findSeries(dumps: readonly OutlinedDump[]): string | undefined {
  const dated = dumps.filter(
    (one) => !isNamedAfterTable(one) || !/\d{4}/.test([...one.outline.tables].join()),
  );
  const series = seriesOf(dated.map((one) => `/${nameOf(one)}`));
  for (const [one, other] of Map.groupBy(dated, (_, index) => series[index]).values())
    if (one && other) return `${nameOf(one)} and ${nameOf(other)} are backups of different dates`;
  return undefined;
}

function findRepeatedTable(dumps: readonly OutlinedDump[]): string | undefined {
  const files = new Map<string, string>();
  for (const dump of dumps)
    for (const table of dump.outline.tables) {
      if (files.has(table)) return `${files.get(table)} and ${nameOf(dump)} both have the table ${table}`;
      files.set(table, nameOf(dump));
    }
  return undefined;
}
