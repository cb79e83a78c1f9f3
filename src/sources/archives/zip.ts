// Makes a tar of a zip or 7z file: all that reads archives knows only tars.
import { createWriteStream, ReadStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { type Pack, pack } from 'tar-stream';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { type DrillError, finding, reasonOf, usage } from '../../support/errors.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { cachePlace } from '../../support/space/places.ts';
import { SpaceGuard } from '../../support/space/space-guard.ts';
import { currentSignal } from '../../support/trace.ts';
import { partsOf } from '../find.ts';
import { list7z, readZip, testZip, UNPACK_WITH_FETCH, type Zip, type ZipEntry } from './seven-zip.ts';
import { listZipDirectory } from './zip-directory.ts';

/** @param start the first bytes, one character each */
export const isZip = (start: string): boolean => /^(?:PK\x03\x04|7z\xbc\xaf\x27\x1c)/.test(start);

/**
 * The list of an archive is at its end, so one that is no file of this machine stays in a private folder while the tar is read.
 * @param bytes all of it @param stored the stream that they come from @param start as for `isZip`
 * @throws DrillError `usage` without 7-Zip or a password, else a finding; so does the stream, before the end of the tar
 */
export async function tarOfZip(
  bytes: Readable,
  stored: Readable,
  { start, password }: { readonly start: string; readonly password: string | undefined },
): Promise<Readable> {
  await using unused = new AsyncDisposableStack();
  unused.defer(() => void bytes.destroy());
  const copy = async (): Promise<string> => {
    await mkdir(cacheDirectory(), { recursive: true });
    const file = join(unused.use(await createPrivateFolder({ at: cacheDirectory() })).path, 'archive');
    // An archive is also listed before a drill starts, when nothing else watches the disk.
    using space = new SpaceGuard((error) => bytes.destroy(error));
    await space.watch([cachePlace()]);
    await pipeline(bytes, createWriteStream(file), { signal: currentSignal() });
    return file;
  };
  const zip = { file: stored instanceof ReadStream ? String(stored.path) : await copy(), password };
  const entries = withSafePaths(await (start.startsWith('PK') ? listZip(zip) : listDistinct(zip)));
  const contents = (await readZip(zip)).on('error', () => undefined);
  unused.defer(() => void contents.destroy());
  const held = unused.move();
  const tar = pack();
  addAll(tar, entries, contents).then(
    () => tar.finalize(),
    (error: unknown) => tar.destroy(error as Error),
  );
  return Readable.from(tar, { objectMode: false }).once('close', () => void held.disposeAsync());
}

async function listZip(zip: Zip): Promise<ZipEntry[]> {
  try {
    return await listZipDirectory(zip.file);
  } catch (error) {
    // 7-Zip tells a truncated file from a part of a split archive.
    await testZip(zip);
    throw finding(`is damaged: ${reasonOf(error)}`, { code: 'archive-damaged', cause: error });
  }
}

/** @throws DrillError `usage` if one file would overwrite another: 7-Zip lists a line end in a name as `_` */
async function listDistinct(zip: Zip): Promise<ZipEntry[]> {
  const entries = await list7z(zip);
  if (new Set(entries.map(({ path }) => path)).size === entries.length) return entries;
  throw usage(
    'contains two files that 7-Zip would unpack to the same path, so one would overwrite the other',
    `Unpack the archive with another tool. ${UNPACK_WITH_FETCH}`,
  );
}

/** In bytes, as in Linux. */
const LONGEST_PATH = 4096;

/** @throws DrillError a finding for a name that could lead out of the folder that it is unpacked into */
function withSafePaths(listed: readonly ZipEntry[]): ZipEntry[] {
  const entries = listed.map((entry) => ({ ...entry, path: partsOf(entry.path).join('/') || '.' }));
  const links = new Set(entries.flatMap(({ type, path }) => (type === 'symlink' ? path : [])));
  const leadsOut = ({ path }: ZipEntry): boolean =>
    path
      .split('/')
      .some((part, index, parts) => part === '..' || links.has(parts.slice(0, index).join('/') || '.'));
  if (
    entries.some(
      ({ path, type, bytes }) => Math.max(path.length, type === 'symlink' ? bytes : 0) > LONGEST_PATH,
    )
  )
    throw damaged(`has a name or symlink target of more than ${LONGEST_PATH} characters`);
  if (entries.some(leadsOut))
    throw damaged('has a path that could escape the extraction directory, through ".." or a symlink');
  return entries;
}

const damaged = (reason: string): DrillError =>
  finding(reason, {
    code: 'archive-damaged',
    hint: 'Find out which program created or changed this archive: backup tools do not write archives like this.',
  });

async function addAll(tar: Pack, entries: readonly ZipEntry[], contents: Readable): Promise<void> {
  const chunks = contents.iterator() as AsyncIterator<Buffer, undefined>;
  let rest: Buffer = Buffer.alloc(0);
  async function* take(bytes: number): AsyncGenerator<Buffer> {
    for (let left = bytes; left > 0;) {
      const chunk = rest.length > 0 ? rest : (await chunks.next()).value;
      if (!chunk) throw damaged('has less data than its index lists');
      rest = chunk.subarray(left);
      yield chunk.subarray(0, left);
      left -= chunk.length;
    }
  }
  for (const { path, type, mode, bytes, changedAt, uid = 0, gid = 0 } of entries) {
    const header = { name: path, mode, mtime: new Date(changedAt), uid, gid };
    if (type === 'directory') tar.entry({ ...header, type });
    else if (type === 'symlink') tar.entry({ ...header, type, linkname: String(await buffer(take(bytes))) });
    else await pipeline(take(bytes), tar.entry({ ...header, size: bytes }));
  }
  // Only its end tells whether the checksums were right.
  if (rest.length > 0 || !(await chunks.next()).done) throw damaged('has more data than its index lists');
}
