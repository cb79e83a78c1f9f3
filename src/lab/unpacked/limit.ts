// Keeps the images in the cache within its limit: those go first that were not used for the longest time.
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { usage } from '../../support/errors.ts';
import { parseSize } from '../../support/size.ts';
import { REPLACED_LIMIT_MS, UNUSED_LIMIT_MS } from '../image/cache.mjs';
import { layersDirectory, readRecords, recordFile } from './records.ts';

const VARIABLE = 'SWARM_DRILL_CACHE_LIMIT';
const USUAL_LIMIT = '20GB';

/** Another run may be about to read a tar that it has just built or pulled. */
const TAR_IN_USE_MS = 60 * 60_000;

/** @returns bytes @throws DrillError `usage` */
export function readLimit(): number {
  const written = process.env[VARIABLE] || USUAL_LIMIT;
  const bytes = parseSize(written);
  if (bytes !== undefined) return bytes;
  throw usage(
    `${VARIABLE}: expected a size like ${USUAL_LIMIT}, got "${written}"`,
    `Set the environment variable ${VARIABLE} to a size with a unit, or unset it to use the default of ${USUAL_LIMIT}.`,
  );
}

interface Entry {
  readonly file: string;
  readonly usedAt: number;
  readonly isInUse: boolean;
  readonly isOutdated: boolean;
  /** Bytes by the name of each part; entries may share parts. */
  readonly parts: readonly (readonly [string, number])[];
}

/** @param inUse keys of the images that stay, whatever the limit is */
export async function makeRoom(limit: number, inUse: ReadonlySet<string>): Promise<void> {
  const entries = [...(await listImages(inUse)), ...(await listTars())].sort((a, b) => a.usedAt - b.usedAt);
  const kept = new Set(entries);
  const partsKept = (): Map<string, number> => new Map([...kept].flatMap(({ parts }) => parts));
  const isFull = (): boolean => [...partsKept().values()].reduce((sum, bytes) => sum + bytes, 0) > limit;
  const unused = entries.filter(({ isInUse }) => !isInUse);
  for (const entry of unused) if (entry.isOutdated) kept.delete(entry);
  for (const entry of unused) if (isFull()) kept.delete(entry);
  // The records first: a layer without one counts as not there.
  for (const entry of unused) if (!kept.has(entry)) await rm(entry.file, { force: true });
  const needed = partsKept();
  for (const chain of await readdir(layersDirectory()))
    if (!needed.has(chain)) await rm(join(layersDirectory(), chain), { recursive: true });
}

async function listImages(inUse: ReadonlySet<string>): Promise<Entry[]> {
  const images = await readRecords();
  const nameOf = ({ key }: { readonly key: string }): string | undefined => key.split('@')[0];
  return images.map((image) => {
    const { key, usedAt, layers } = image;
    const isReplaced = images.some((other) => nameOf(other) === nameOf(image) && other.usedAt > usedAt);
    return {
      file: recordFile(key),
      usedAt,
      isInUse: inUse.has(key),
      isOutdated: Date.now() - usedAt > (isReplaced ? REPLACED_LIMIT_MS : UNUSED_LIMIT_MS),
      parts: layers.map(({ chain, bytes }) => [chain, bytes]),
    };
  });
}

async function listTars(): Promise<Entry[]> {
  const files = [...(await listFolder('images')), ...(await listFolder('pulled'))];
  return files
    .filter(({ file }) => file.endsWith('.tar'))
    .map(({ file, usedAt, bytes }) => ({
      file,
      usedAt,
      isInUse: Date.now() - usedAt < TAR_IN_USE_MS,
      isOutdated: false,
      parts: [[file, bytes]],
    }));
}

async function listFolder(name: string) {
  const folder = join(cacheDirectory(), name);
  const found = (await readdir(folder).catch(() => [])).map(async (one) => {
    const file = join(folder, one);
    const stats = await stat(file).catch(() => undefined);
    return stats ? [{ file, usedAt: stats.mtimeMs, bytes: stats.size }] : [];
  });
  return (await Promise.all(found)).flat();
}
