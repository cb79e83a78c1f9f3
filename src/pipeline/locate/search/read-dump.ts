// Reads a dump as far as `init` needs it: which database wrote it, whether it has roles, and which table an expectation can ask for.
import type { Readable } from 'node:stream';
import { SQL_SERVERS } from '../../../databases/all.ts';
import { openPackedDump } from '../../../databases/common/dump-in-tar.ts';
import type { Dumps } from '../../../databases/dumps.ts';
import { Outline } from '../../../databases/common/outline.ts';
import { preambleOf } from '../../../databases/common/preamble.ts';
import { databaseSwitchedTo } from '../../../databases/common/switch-line.ts';
import { writerOf } from '../../../databases/writer.ts';
import { linesOf } from '../../../sources/tool.ts';
import { comesAndGoes } from './comes-and-goes.ts';
import { DumpTimes, TABLE } from './dump-times.ts';
import type { TimeColumn } from './newest-row.ts';

export interface ReadDump {
  readonly family: Dumps['family'];
  /** It has nothing but the roles of a cluster. */
  readonly isRoles: boolean;
  readonly hasRoles: boolean;
  /** Those of the application, the largest first. In an archive of pg_dump, rows are packed, and none is counted. */
  readonly tables: readonly CountedTable[];
  /** The column that was written to last. Of an archive, those that are called so: its rows are packed. */
  readonly times: readonly TimeColumn[];
  /** Whether it names its databases itself, as a dump of a whole server does. */
  readonly hasDatabases: boolean;
  /** Options that mysqldump was not given, as its comments show: `--routines`. */
  readonly lacksOptions: readonly string[];
  readonly outline: Outline;
}

export interface CountedTable {
  readonly name: string;
  /** Undefined if it is the one that the server creates. */
  readonly database: string | undefined;
  /** At least. */
  readonly rows: number;
  /** Whether a foreign key leads to it, or from it. */
  readonly isLinked: boolean;
  /** Values of its first rows. */
  readonly sample: readonly string[];
}

/** Enough for the first screen of a shop; more would keep a person waiting. */
const MOST_BYTES = 256 * 2 ** 20;
/** The statements that load each table are in the table of contents of an archive. */
const MOST_BYTES_OF_CONTENTS = 2 ** 20;

const COPY = new RegExp(String.raw`^([^]*)COPY ${TABLE} \(.*FROM stdin;`);
const INSERT = new RegExp(String.raw`^INSERT INTO ${TABLE} (?:.*VALUES\s*$)?`);
const DEFINES = new RegExp(`^(?:CREATE|ALTER) TABLE (?:ONLY |IF NOT EXISTS )?${TABLE}`);
const REFERS = new RegExp(`^ +(?:ADD )?CONSTRAINT .* REFERENCES ${TABLE}`);

/** @returns undefined for what is no dump of a server */
export async function readDump(open: () => Promise<Readable>, name: string): Promise<ReadDump | undefined> {
  const { kind, head, stream } = await openPackedDump(await open(), name);
  stream.on('error', () => undefined);
  const isArchive = kind === 'pg-custom' || kind === 'pg-tar';
  // Applications bring scripts of their own, which show their database only in their tables.
  const from = writerOf({ kind, text: preambleOf(head.toString('latin1')) });
  const writer = from && 'sql' in from ? from.dumps : undefined;
  if (!writer) {
    stream.destroy();
    return undefined;
  }
  const found = new Map<string, Pick<CountedTable, 'name' | 'database' | 'rows'>>();
  const linked = new Set<string | undefined>();
  let defined: string | undefined;
  let hasRoles = false;
  let database: string | undefined;
  let copied: string | undefined;
  let inserted: string | undefined;
  const add = (table: string, count: number): void => {
    const key = `${database}.${table}`;
    found.set(key, { name: table, database, rows: (found.get(key)?.rows ?? 0) + count });
  };
  const times = new DumpTimes();
  const sections = new Set<string>();
  const outline = new Outline();
  let bytes = 0;
  for await (const line of linesOf(stream, 'utf8')) {
    if ((bytes += line.length) > (isArchive ? MOST_BYTES_OF_CONTENTS : MOST_BYTES)) break;
    // With two tables, it is not the dump of one.
    if (outline.tables.size < 2) outline.take(`${line}\n`);
    if (copied !== undefined) {
      if (/^\\\.\r?$/.test(line)) copied = undefined;
      else {
        add(copied, 1);
        times.takeCopied(line);
      }
      continue;
    }
    times.take(line, database);
    sections.add(/^-- (?:Dumping (\w+) for |Dump (completed))/.exec(line)?.slice(1).join('') ?? '');
    defined = DEFINES.exec(line)?.[1] ?? defined;
    const [, referred] = REFERS.exec(line) ?? [];
    if (referred !== undefined) linked.add(referred).add(defined);
    const [, before, table] = COPY.exec(line) ?? [];
    if (table !== undefined && (isArchive || before === '')) {
      add(table, 0);
      if (!isArchive) copied = table;
    }
    // Several rows are one statement, and a comma may be part of a text: half of them is certain enough.
    const [start = '', into] = INSERT.exec(line) ?? [];
    if (into) add(into, start.length >= line.length ? 0 : Math.ceil(line.split('),(').length / 2));
    // Newer versions of mariadb-dump write each row on a line of its own.
    inserted = into ?? (line.startsWith('(') ? inserted : undefined);
    if (inserted && !into) add(inserted, 1);
    hasRoles ||= line.startsWith('CREATE ROLE ');
    // The tar of pg_dump has a script, too, which nothing runs.
    if (isArchive) continue;
    database = databaseSwitchedTo(line) ?? database;
  }
  const tables = [...found.values()]
    .map((one) => ({ ...one, isLinked: linked.has(one.name), sample: times.sampleOf(one) }))
    .filter((one) => !SQL_SERVERS.some(({ systemDatabases }) => systemDatabases.includes(one.database ?? '')))
    .sort((a, b) => b.rows - a.rows);
  const kept = tables.filter((one) => !comesAndGoes(one.name));
  const isCommented = sections.has('data') && sections.has('completed');
  return {
    family: writer.family,
    isRoles: hasRoles && found.size === 0,
    hasRoles,
    tables,
    times: isArchive ? times.declaredIn(kept) : times.newestIn(kept),
    hasDatabases: database !== undefined,
    outline,
    lacksOptions: isCommented
      ? ['routines', 'events'].filter((one) => !sections.has(one)).map((one) => `--${one}`)
      : [],
  };
}
