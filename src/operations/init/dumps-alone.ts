// `init --from` for a backup with dumps and no compose file: a drill for each series of dumps.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { OF_DAMAGED_DUMP } from '../../databases/all.ts';
import { Outline } from '../../databases/common/outline.ts';
import { isNamedAfterTable, isOfDirectoryFormat } from '../../pipeline/locate/one-database.ts';
import { findTableDirectories } from '../../pipeline/locate/search/table-directories.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import { DrillError } from '../../support/errors.ts';
import { withoutEncryption } from '../../support/file-extensions.ts';
import { writeAtomically } from '../../support/write-file.ts';
import { findItem, type FindOptions } from '../../pipeline/locate/find-stored.ts';
import { type Identified, identifyDump, nameOfDump } from '../../pipeline/locate/identify-dump.ts';
import { listMachines } from '../../pipeline/locate/search/look-into.ts';
import { dumpName, isNamedAsDump, onlyOf, seriesOf } from '../../pipeline/locate/search/stored-dumps.ts';
import { isNamedAsManifest } from '../../sources/manifest-name.ts';
import { Choices } from './choices.ts';
import { DrillText } from './drill-text.ts';
import type { InitialisedProject } from './initialised.ts';

type Store = Pick<FindOptions, 'base' | 'open'>;

/** More series than this are the files of an application, and each has to be opened. */
const MOST_SERIES = 200;

/** Returns nothing if the backup has no dump. Leaves a drill that exists as it is, unless `force` is set. */
export async function initDumps(
  from: StoreSource,
  store: Store,
  force: boolean,
): Promise<InitialisedProject[]> {
  const dumps = await findSeries(from, store);
  const roles = dumps.filter(({ dump }) => dump && hasOnlyRoles(dump));
  const initialised: InitialisedProject[] = [];
  for (const { pattern, dump } of dumps.filter((one) => !roles.includes(one))) {
    const name = nameOfDump(
      pattern,
      initialised.map((one) => one.name),
    );
    const file = join(store.base, `${name}.drill.yml`);
    if (existsSync(file) && !force) {
      initialised.push({ name, state: 'has a drill', todos: [], notes: [] });
      continue;
    }
    // A damaged dump gets a drill, too, which says what is wrong with it.
    const database = dump?.database ?? OF_DAMAGED_DUMP;
    const ownRoles = roles.length === 1 && database.dumps?.hasRolesApart ? roles[0]?.pattern : undefined;
    const entry = dump && !dump.database ? { 'TODO-database': pattern } : database.alone.entry(pattern);
    const text = new DrillText(
      `Restores the newest ${pattern}, without an application.`,
      new Choices(undefined),
    );
    text.add({ name: 'from', value: from });
    text.addAll('restore', [
      {
        name: 'db',
        value: { ...entry, ...(ownRoles !== undefined && { roles: ownRoles }) },
        todo:
          'TODO-database' in entry
            ? 'the dump does not show its database: postgres, mariadb, mysql or sqlite'
            : undefined,
      },
    ]);
    text.add({ name: 'rpo', value: '26h', comment: 'How old the newest dump may be.' });
    await mkdir(store.base, { recursive: true });
    await writeAtomically(file, text.toString());
    const { todos } = text;
    const notes = [`tests ${pattern} without an application`];
    initialised.push({ name, state: todos.length > 0 ? 'needs an answer' : 'ready', file, todos, notes });
  }
  return initialised.map((one) => ({ ...one, isDump: true }));
}

/** As `pg_dumpall --roles-only` and `--globals-only` write it. */
const hasOnlyRoles = ({ text, isWhole }: Identified): boolean =>
  isWhole && /^CREATE ROLE /m.test(text) && !/^CREATE TABLE /m.test(text);

interface Series {
  readonly pattern: string;
  /** Undefined if the newest one is damaged. */
  readonly dump: Identified | undefined;
}

async function findSeries(from: StoreSource, store: Store): Promise<Series[]> {
  const { machines } = await listMachines(await store.open(from));
  const files = machines.flatMap((one) => [...one.files.values()]).filter(({ file }) => file.type === 'file');
  const paths = withDirectories(files.map(({ file }) => file.path)).filter(
    (path) => !isNamedAsManifest(path),
  );
  const copies = Map.groupBy(new Set(seriesOf(paths)), (pattern) => dumpName(withoutEncryption(pattern)));
  const patterns = [...copies.values()]
    .flatMap((all) => onlyOf(all.map((pattern) => ({ pattern })))?.pattern ?? all)
    .sort((a, b) => Number(isNamedAsDump(b)) - Number(isNamedAsDump(a)) || a.localeCompare(b));
  const find = (path: string) => findItem(from, path, { ...store, rpo: undefined });
  const found: Series[] = [];
  for (const pattern of patterns.slice(0, MOST_SERIES)) {
    const isNamed = isNamedAsDump(withoutEncryption(pattern));
    try {
      const dump = await identifyDump(await find(pattern), find);
      if (dump.tables?.some((one) => one.outline.tables.size > 0 && !isNamedAfterTable(one))) continue;
      if (dump.database ?? isNamed) found.push({ pattern, dump });
    } catch (error) {
      if (!(error instanceof DrillError)) throw error;
      const isUnreadable = error.code === 'damaged-dump' && !/\.(?:tar|tgz)\b/i.test(pattern);
      if (isNamed || isUnreadable) found.push({ pattern, dump: undefined });
    }
  }
  return joinTableDumps(found, paths);
}

/** Replaces the series in each directory that has one dump for each table by that directory. */
function joinTableDumps(series: readonly Series[], paths: readonly string[]): Series[] {
  const outlined = series.map(({ pattern, dump }) => {
    const outline = new Outline();
    outline.take(`${dump?.text ?? ''}\n`);
    return { path: pattern, outline, family: dump?.database?.dumps?.family, dump };
  });
  const directories = findTableDirectories(outlined, paths);
  return [
    ...[...directories].map(([pattern, all]) => ({
      pattern,
      dump: all.find(({ outline }) => outline.tables.size > 0)?.dump,
    })),
    ...series.filter(({ pattern }) => !directories.has(posix.dirname(pattern))),
  ];
}

/** Replaces the files of each dump that is a directory by that directory. */
function withDirectories(paths: readonly string[]): string[] {
  const directories = new Set(paths.filter(isOfDirectoryFormat).map((path) => posix.dirname(path)));
  const outermost = (path: string): string | undefined =>
    path === '/' ? undefined : (outermost(posix.dirname(path)) ?? (directories.has(path) ? path : undefined));
  return [...new Set(paths.map((path) => outermost(path) ?? path))];
}
