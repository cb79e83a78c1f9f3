// Reads which database wrote a dump, for a drill that has no compose file to say so.
import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { type StandaloneDatabase, STANDALONE } from '../../databases/all.ts';
import type { DumpStart } from '../../databases/alone.ts';
import { type DumpKind, openPlain } from '../../databases/common/dump-format.ts';
import { openPackedDump } from '../../databases/common/dump-in-tar.ts';
import { writerOf } from '../../databases/writer.ts';
import { openDecrypted } from '../../sources/archives/decrypt.ts';
import { asPattern } from '../../sources/find.ts';
import type { StoredItem } from '../../sources/store.ts';
import { DrillError, usage } from '../../support/errors.ts';
import { freeName } from '../../support/free-name.ts';
import { commonFolders } from './search/top-folder.ts';
import { findTableDumps, leadingDump, type TableDump } from './table-dumps.ts';

interface ReadStart extends DumpStart {
  /** Whether the dump ends there. */
  readonly isWhole: boolean;
}

export interface Identified extends ReadStart {
  readonly path: string;
  /** Undefined for a text that does not say it. */
  readonly database: StandaloneDatabase | undefined;
  /** Set if it is one dump for each table. */
  readonly tables?: readonly TableDump[];
}

/** In bytes. Extensions come before all tables, but after the roles and schemas. */
const READ = 2 ** 20;

type Find = (path: string) => Promise<StoredItem>;

/**
 * @param find looks up a file inside of a directory or tar
 * @throws DrillError as `openPackedDump`; `usage` for a directory or tar that is not one database
 */
export async function identifyDump(item: StoredItem, find: Find): Promise<Identified> {
  const { path } = item;
  const tables = await findTableDumps(item);
  if (tables) {
    const { start, family, damage } = leadingDump(tables);
    if (damage && family === undefined) throw damage;
    return { ...start, isWhole: false, path, database: writerOf(start), tables };
  }
  if (item.kind === 'directory') return identifyDirectory(path, [...item.entries], find, 0);
  const start = await readStart(item);
  if (start.kind !== 'tar') return { ...start, path, database: writerOf(start) };
  const files = [...((await item.asFolder?.())?.entries ?? [])].filter(({ type }) => type === 'file');
  const top = files.reduce<readonly string[] | undefined>(
    (folders, file) => commonFolders(folders, file.path),
    undefined,
  );
  return identifyDirectory(path, files, find, top?.length ?? 0);
}

async function readStart(item: StoredItem): Promise<ReadStart> {
  try {
    const { kind, stream } = await openPackedDump(await openDecrypted(item), item.path);
    return await take(kind, stream);
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'unknown-dump') throw error;
    const start = await take(undefined, (await openPlain(await openDecrypted(item), item.path)).stream);
    if (writerOf(start)) return start;
    throw error;
  }
}

async function take(kind: DumpKind | undefined, stream: Readable): Promise<ReadStart> {
  let text = '';
  stream.on('error', () => undefined);
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    text += chunk.toString('latin1');
    if (text.length >= READ) return { kind, text, isWhole: false };
  }
  return { kind, text, isWhole: true };
}

/** @param depth of the directory inside a tar that has all files */
async function identifyDirectory(
  path: string,
  entries: readonly { readonly path: string }[],
  find: Find,
  depth: number,
): Promise<Identified> {
  for (const database of STANDALONE)
    for (const pattern of database.alone.inDirectory ?? []) {
      const entry = entries.find((one) => pattern.test(one.path.split('/').slice(depth).join('/')));
      if (!entry) continue;
      const file = await find(asPattern(posix.join(path, entry.path)));
      const { stream } = await openPlain(await openDecrypted(file), file.path);
      return { ...(await take(undefined, stream)), path, database };
    }
  const names = entries.slice(0, 3).map((one) => one.path);
  throw usage(
    `${path} is not a single dump: it contains ${names.join(', ') || 'no files'}${entries.length > names.length ? ' and more' : ''}`,
    'Name one dump in it. To write a drill for each dump of a directory, run `swarm-drill init --from <directory>`.',
  );
}

export const showsNoDatabase = ({ path }: Identified): DrillError =>
  usage(
    `${path} is a text file that does not show which database it is for`,
    'If it is a dump, pass the image of its server with --image. For SQLite, write a drill file with a `sqlite` restore target.',
  );

/** Returns the name of its drill: `shop-dump` for `backups/shop-2027-01-04.sql.gz`. */
export function nameOfDump(path: string, taken: readonly string[]): string {
  const [stem = ''] = /[a-z][a-z\d]*(?:[-_][a-z][a-z\d]*)*/.exec(posix.basename(path).toLowerCase()) ?? [];
  const usual = stem.endsWith('dump') ? stem : [stem, 'dump'].filter(Boolean).join('-');
  return freeName(usual, new Set(taken));
}
