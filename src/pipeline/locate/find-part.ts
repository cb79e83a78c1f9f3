// Tonight's part of an entry with `part`: chosen from what the store lists and what earlier drills have restored, before any node starts.
import { reiterable } from '../../support/reiterable.ts';
import { countFiles } from '../verify/trends/count-files.ts';
import { afterFailure, afterRestore, choosePart, type Measured } from '../verify/trends/parts/choose.ts';
import { readTurns, rememberTurns, type Turns } from '../verify/trends/parts/memory.ts';
import { estimateWhole, measureProgress } from '../verify/trends/parts/progress.ts';
import { SQLITE_LOG } from '../verify/production/manifest/format.ts';
import type { Counted } from '../../model/contents.ts';
import type { PartFact } from '../../model/part.ts';
import { splitAtTar } from '../../sources/archives/inside.ts';
import { matches, partsOf } from '../../sources/find.ts';
import { missing } from '../../sources/match.ts';
import type { StoredFile, StoredItem } from '../../sources/store.ts';
import { utcNow } from '../../support/clock.ts';
import { usage } from '../../support/errors.ts';
import { WHOLE_DATABASE } from '../../project/drill-file/may-be-in-parts.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import { type Tops, topsOf } from './top-folders.ts';

export interface FoundPart {
  readonly item: StoredItem;
  /** The smallest file of it: its restore shows how long the tool takes to start. Undefined for a tar, which would be read again. */
  readonly smallest: (() => StoredItem) | undefined;
  /** Of all that the store lists, for the comparison with earlier backups. */
  readonly ofWhole: { readonly counted: Counted; readonly tops: Tops };
  /** How many files it has. */
  readonly files: number;
  /** Whether the backup has files that are not in it. */
  readonly lacksFiles: boolean;
  /** Remembers that it has come back. @param startUp seconds that `smallest` took */
  readonly cameBack: (seconds: number, startUp: number | undefined) => Promise<PartFact>;
  /** Remembers that it has not: the next drill begins with it. */
  readonly failed: () => Promise<PartFact>;
}

export interface PartMemory {
  /** Undefined: nothing is known, and nothing is kept. */
  readonly file: string | undefined;
  /** Whether this drill's part counts: that of an older backup does not. */
  readonly isKept: boolean;
}

/** What only the folder of a database server has. */
export const OF_SERVERS = /(?:^|\/)(?:PG_VERSION|ibdata1|WiredTiger\.wt|appendonly\.aof\.manifest)$/;
/** Databases that are files, with their logs. Windows calls its thumbnails so, too. */
const DATABASE_FILE = /(?<!(?:^|\/)thumbs)\.(?:db|sqlite3?)(?:-wal|-shm|-journal)?$/i;

/** @throws DrillError `usage` for what can't come back in parts; a finding if the backup has nothing for a pattern in `always` */
export async function findPart(
  { name, part, path: written }: FilesTarget,
  whole: StoredItem,
  { file, isKept }: PartMemory,
): Promise<FoundPart | undefined> {
  if (!part) return undefined;
  const { files, take } = requireParts(name, written, whole);
  const patterns = part.always.map(partsOf);
  const isNamed = (path: string): boolean => patterns.some((pattern) => isBelow(pattern, path));
  const folders = checkListing(name, files, part.always).filter(isNamed);
  const turns = file === undefined ? undefined : (await readTurns(file))[name];
  // A database of any name is damaged without its log.
  const withLog = new Set(
    Iterator.from(files).flatMap(({ path }) => (SQLITE_LOG.test(path) ? [path.replace(SQLITE_LOG, '')] : [])),
  );
  const choice = choosePart(
    reiterable(() => Iterator.from(files).filter(({ type }) => type === 'file' || type === 'symlink')),
    {
      size: part.size,
      isAlways: (path) =>
        isNamed(path) || DATABASE_FILE.test(path) || withLog.has(path.replace(SQLITE_LOG, '')),
    },
    turns,
  );
  const chosen = [...choice.chosen];
  // The check of the restored files reports a backup without any.
  if (chosen.length === 0) return undefined;
  const smallest = chosen.reduce((least, one) => (one.bytes < least.bytes ? one : least));
  const keep = async (after: Turns) => {
    if (file !== undefined && isKept) await rememberTurns(file, { [name]: after });
    return { of: name, ...measureProgress(choice, after) };
  };
  return {
    item: take(new Set([...chosen.map(({ path }) => path), ...folders])),
    smallest: whole.isSlow ? undefined : () => take(new Set([smallest.path])),
    ofWhole: { counted: countFiles(whole.entries), tops: topsOf(whole.entries) },
    files: chosen.length,
    lacksFiles: chosen.length < choice.files.length,
    async cameBack(seconds, startUp) {
      const measured: Measured = { at: utcNow(), seconds: Math.max(0, seconds - (startUp ?? 0)) };
      const after = afterRestore(choice, turns, measured);
      const progress = await keep(after);
      return { ...progress, estimate: estimateWhole(progress.all, after.nights, startUp) };
    },
    failed: async () => ({ ...(await keep(afterFailure(choice, turns, utcNow()))), estimate: null }),
  };
}

/** Whether the pattern matches the path, or a folder that has it. */
function isBelow(pattern: readonly string[], path: string): boolean {
  const parts = path.split('/', pattern.length);
  return (
    parts.length === pattern.length &&
    pattern.every(
      (one, index) =>
        one === parts[index] || (/[*?\P{ASCII}]/u.test(one) && matches(one, parts[index] ?? '')),
    )
  );
}

/** @param written the value of `files` in the drill file */
function requireParts(
  name: string,
  written: string,
  { inParts, kind, path }: StoredItem,
): NonNullable<StoredItem['inParts']> {
  if (inParts) return inParts;
  if (kind === 'file')
    throw usage(
      `restore.${name}: the field \`part\` restores a subset of the files in a directory, but ${path} is one file`,
      splitAtTar(`${written}/`)?.inside === '/'
        ? `To restore a subset of the files inside this archive, end the path with a slash in the drill file, so that the archive is read as a directory: \`files: ${written}/\`.`
        : 'In the drill file, remove `part` from this entry to restore the whole file, or set `files` to a directory.',
    );
  throw usage(
    `restore.${name}: \`part\` can't be used, because some files in ${path} were backed up through a symlink to a directory`,
    'In the drill file, remove `part` from this entry, so that each run restores all files. A partial restore could follow the symlink and write to the wrong place on this machine.',
  );
}

/** @returns the paths of the folders */
function checkListing(name: string, files: Iterable<StoredFile>, always: readonly string[]): string[] {
  const folders: string[] = [];
  const absent = new Map(always.map((pattern) => [pattern, partsOf(pattern)]));
  for (const { path, type } of files) {
    if (OF_SERVERS.test(path) && !always.some((pattern) => isBelow(partsOf(pattern), path)))
      throw usage(
        `restore.${name}: \`part\` can't be used, because this target contains the data files of a database server`,
        WHOLE_DATABASE,
      );
    if (type === 'directory') folders.push(path);
    for (const [pattern, parts] of absent) if (isBelow(parts, path)) absent.delete(pattern);
  }
  const [first] = absent.keys();
  if (first !== undefined)
    throw missing(
      `the backup does not contain the path "${first}", which is listed in \`always\``,
      'In the drill file, `always` lists the paths that every run must restore. Correct the path there (it is relative to the restored directory), or add the missing files to the backup.',
    );
  return folders;
}
