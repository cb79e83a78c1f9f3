// Finds the contents of a file or directory among the files of a copy of the storage.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { openPlain } from '../../../databases/common/dump-format.ts';
import { ABOUT } from '../../../sources/age.ts';
import { HOUR } from '../../../support/dates-in-names.ts';

export interface StoredBytes {
  readonly path: string;
  readonly digest: string;
  readonly changedAt: number;
}

/** Whether the drill has moved this time back, which it does by at least a day. */
export const isAged = (time: number): boolean => time < Date.now() - 12 * HOUR;

async function digestOf(stream: Readable): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(stream, hash);
  return hash.digest('hex');
}

/** Lists the file, or the regular files below the directory. Empty files prove nothing, and names that are not text can't be opened. */
export async function listBytes(root: string): Promise<StoredBytes[]> {
  const paths = (await stat(root)).isFile()
    ? [root]
    : (await readdir(root, { recursive: true, withFileTypes: true }))
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name));
  const files: StoredBytes[] = [];
  for (const path of paths.filter((one) => !one.includes('\uFFFD'))) {
    const { size, mtimeMs } = await stat(path);
    if (size > 0) files.push({ path, digest: await digestOf(createReadStream(path)), changedAt: mtimeMs });
  }
  return files;
}

/**
 * @param options.mayHoldNights whether a directory may have the backups of several nights, and a tool's catalogue
 * @returns `in-pieces` if only a person can tell whether the files that are left make a backup
 */
export async function findBytes(
  root: string,
  candidates: readonly StoredBytes[],
  { mayHoldNights }: { readonly mayHoldNights: boolean },
): Promise<'whole' | 'in-pieces' | 'gone'> {
  const files = await listBytes(root);
  const digests = new Map(candidates.map(({ path, digest }) => [path, digest]));
  const below = (files[0]?.path.length ?? 0) - root.length;
  const isIn = (top: string): boolean =>
    files.every(({ path, digest }) => digests.get(top + path.slice(root.length)) === digest);
  if (candidates.some(({ path }) => isIn(path.slice(0, path.length - below)))) return 'whole';
  if (files[0]?.path === root) return (await isCompressedIn(root, candidates)) ? 'whole' : 'gone';

  const known = new Set(digests.values());
  if (!mayHoldNights) return files.every(({ digest }) => known.has(digest)) ? 'in-pieces' : 'gone';
  const ofNight = files.filter(({ path, changedAt }) => !isAged(changedAt) && !ABOUT.test(path));
  const { length: left } = ofNight.filter(({ digest }) => known.has(digest));
  if (left === ofNight.length) return 'whole';
  return left > 0 ? 'in-pieces' : 'gone';
}

/** A rotation may compress the backups of earlier nights. */
async function isCompressedIn(file: string, candidates: readonly StoredBytes[]): Promise<boolean> {
  const plainDigest = async (path: string): Promise<string> =>
    digestOf((await openPlain(createReadStream(path), path)).stream);
  const wanted = await plainDigest(file).catch(() => undefined);
  for (const { path } of wanted === undefined ? [] : candidates)
    if ((await plainDigest(path).catch(() => undefined)) === wanted) return true;
  return false;
}
