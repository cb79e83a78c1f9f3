// One dump for each table, in a directory or an archive: reads what each file has, and hands the files to the loader.
import { posix } from 'node:path';
import { type Dump, openDump, openPlain } from '../../databases/common/dump-format.ts';
import { filesOfTar, requireNoMessage, type TarFile } from '../../databases/common/dump-in-tar.ts';
import { TRUNCATED_DUMP_HINT } from '../../databases/common/load-hints.ts';
import { Outline, readOutline } from '../../databases/common/outline.ts';
import { type DumpFile, inRounds } from '../../databases/common/dump-files.ts';
import { writerOf } from '../../databases/writer.ts';
import type { DumpStart } from '../../databases/alone.ts';
import { decrypt, openDecrypted } from '../../sources/archives/decrypt.ts';
import { partsOf } from '../../sources/find.ts';
import type { StoredItem } from '../../sources/store.ts';
import { HOUR } from '../../support/dates-in-names.ts';
import { type DrillError, finding, isFinding, usage } from '../../support/errors.ts';
import { isCalledZip, isTar } from '../../support/file-extensions.ts';
import {
  findConflict,
  isBesideDumps,
  isOfDirectoryFormat,
  mayBeTableDump,
  type OutlinedDump,
} from './one-database.ts';

export interface TableDump extends OutlinedDump {
  readonly start: DumpStart;
  /** Why it can't be loaded. */
  readonly damage: DrillError | undefined;
}

const found = new WeakMap<object, Promise<readonly TableDump[] | undefined>>();

/**
 * Reads a directory or an archive once.
 * @returns undefined unless it has several dumps
 * @throws DrillError `usage` if they are not one database; a finding if the archive is damaged
 */
export function findTableDumps(item: StoredItem): Promise<readonly TableDump[] | undefined> {
  const key = item.location?.file ?? item;
  if (!found.has(key)) found.set(key, survey(item));
  return found.get(key) as Promise<readonly TableDump[] | undefined>;
}

/** Yields the files in an order in which they can be loaded. Each has to be read before the next one is asked for. */
export async function* openTableDumps(
  item: StoredItem,
  dumps: readonly TableDump[],
): AsyncGenerator<DumpFile> {
  for (const round of inRounds(dumps)) {
    const byPath = new Map(round.map((one) => [one.path, one]));
    for await (const file of filesIn(item)) {
      const { path, damage } = byPath.get(file.path) ?? {};
      if (path !== undefined)
        yield { path, open: () => (damage ? Promise.reject(damage) : open(item, file)) };
    }
  }
}

/** Returns the first dump that shows its database, or else the first one. */
export const leadingDump = (dumps: readonly TableDump[]): TableDump =>
  (dumps.find(({ family, damage }) => family !== undefined && !damage) ?? dumps[0]) as TableDump;

/** A job that fails for one table leaves its old file, and a snapshot is new although the job has died. */
export function dateByOldestDump(item: StoredItem): StoredItem {
  const files = [...(item.location?.below ?? [])].filter(
    ({ type, path }) => type === 'file' && !isBesideDumps(path),
  );
  const [oldest] = files.sort((a, b) => a.changedAt - b.changedAt);
  if (!oldest || Number(item.changedAt) - oldest.changedAt < SAME_NIGHT) return item;
  return {
    ...item,
    changedAt: new Date(oldest.changedAt),
    datedBy: `its oldest dump, ${posix.basename(oldest.path)}`,
  };
}

const SAME_NIGHT = 20 * HOUR;

/** In bytes. An archive that begins with so large a dump of several tables is not read to its end in search of others. */
const WHOLE_DUMP = 64 * 2 ** 20;

async function survey(item: StoredItem): Promise<TableDump[] | undefined> {
  if (item.kind === 'file' ? !isTar(item.path) && !isCalledZip(item.path) : !listsSeveral(item))
    return undefined;
  const dumps: TableDump[] = [];
  try {
    for await (const file of filesIn(item)) {
      if (!file.isRegular || !mayBeTableDump(file.path)) {
        if (dumps.length === 0 && item.kind === 'file') return undefined;
        throw refuseFile(item, file.path);
      }
      const outline = new Outline();
      const isWhole = (): boolean =>
        item.kind === 'file' && dumps.length === 0 && file.bytes > WHOLE_DUMP && outline.tables.size > 1;
      const dump = await readFile(item, file, outline, isWhole);
      if (isWhole()) return undefined;
      dumps.push(dump);
    }
  } catch (error) {
    // The loader reports what is wrong with a single dump, after it has loaded what it can.
    if (dumps.length < 2 && item.kind === 'file' && isFinding(error)) return undefined;
    throw error;
  }
  if (dumps.length < 2) return undefined;
  const conflict = findConflict(dumps.sort((a, b) => a.path.localeCompare(b.path)));
  if (conflict !== undefined) throw refuse(item, conflict);
  return dumps;
}

/** @throws DrillError `usage` if it lists other files, too: the directory may be large, and is then not read */
function listsSeveral(item: StoredItem): boolean {
  const paths = (): IteratorObject<string> =>
    Iterator.from(item.entries)
      .filter(({ type, path }) => type !== 'directory' && !isBesideDumps(path))
      .map(({ path }) => path);
  if (paths().filter(mayBeTableDump).take(2).toArray().length < 2) return false;
  if (paths().some(isOfDirectoryFormat)) return false;
  const other = paths().find((path) => !mayBeTableDump(path));
  if (other !== undefined) throw refuseFile(item, other);
  return true;
}

/** A store streams a directory as a tar, too. */
async function* filesIn(item: StoredItem): AsyncGenerator<TarFile> {
  const root = item.kind === 'directory' ? partsOf((await item.packed()).root) : [];
  const { stream } = await openPlain(await openDecrypted(item), item.path);
  for await (const file of filesOfTar(stream, item.path)) {
    const parts = partsOf(file.path);
    if (root.some((name, index) => name !== parts[index]) || isBesideDumps(file.path)) continue;
    yield { ...file, path: posix.join(item.path, ...parts.slice(root.length)) };
  }
}

async function open({ location }: StoredItem, { path, stream }: TarFile): Promise<Dump> {
  const bytes = location ? await decrypt(stream, { path }, location.point) : stream;
  return requireNoMessage(await openDump(bytes, path), path);
}

async function readFile(
  item: StoredItem,
  file: TarFile,
  outline: Outline,
  isEnough: () => boolean,
): Promise<TableDump> {
  const { path } = file;
  let start: DumpStart = { kind: undefined, text: '' };
  let damage: DrillError | undefined;
  try {
    const dump = await open(item, file);
    start = { kind: dump.kind, text: dump.head.toString('latin1') };
    await readOutline(dump, outline, isEnough);
    // So early, a file has not yet begun what its end would close.
    if (!outline.isFinished && outline.tables.size === 0 && !/\bCREATE\b|dump complete/i.test(outline.start))
      damage = finding(`${path} is truncated: it ends before its first table`, {
        code: 'dump-cut-off',
        hint: TRUNCATED_DUMP_HINT,
      });
  } catch (error) {
    if (!isFinding(error)) throw error;
    damage = error;
  }
  return { path, outline, start, family: start.kind && writerOf(start)?.dumps?.family, damage };
}

const refuse = ({ path }: StoredItem, reason: string): DrillError =>
  usage(
    `${path} is neither a single dump nor one dump for each table: ${reason}`,
    'Name one dump in it, such as `/dumps/all.tar.gz/shop.sql` in a drill file. To write a drill for each dump, run `swarm-drill init --from <directory>`. If a tool such as mydumper wrote the files, see "Use your own command" in docs/reference/drill-file.md.',
  );

const refuseFile = (item: StoredItem, path: string): DrillError =>
  refuse(item, `${posix.basename(path)} is not a dump file`);
