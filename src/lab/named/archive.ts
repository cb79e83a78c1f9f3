// Reads image archives from `docker save`, `podman save` or `skopeo copy`, and streams selected images to `docker load`. Each is read twice
// and never held in memory.
import { createReadStream } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { type Pack, pack } from 'tar-stream';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { decompressorFor, readStart } from '../../support/program/decompress.ts';
import { eachEntry } from '../../support/program/tar-entries.ts';
import { cached, keyOf } from '../image/cache.mjs';
import { type ArchivedImage, type ArchiveTexts, imagesIn } from './archive-index.ts';

/** In bytes; registries accept no larger manifest or configuration. */
const TEXT_LIMIT = 4 * 1024 * 1024;

/** Part of the cache key. Raise it if lists made by older code must not be used. */
const LIST_VERSION = 2;

/** The files in which an archive lists its images. */
const LISTS = ['manifest.json', 'index.json', 'oci-layout', 'repositories'];

/** Lists the images in an archive. Cached, because reading gigabytes takes seconds. @throws DrillError `image-archive` */
export async function listArchive(path: string): Promise<readonly ArchivedImage[]> {
  try {
    const { size, mtimeMs, ino } = await stat(path);
    const name = join('archives', `${keyOf(LIST_VERSION, path, size, mtimeMs, ino)}.json`);
    const list = await cached(name, async (file) =>
      writeFile(file, JSON.stringify(imagesIn(await readTexts(await openTar(path))))),
    );
    return JSON.parse(await readFile(list, 'utf8')) as ArchivedImage[];
  } catch (cause) {
    throw new DrillError(`${path}: ${whatIsWrong(cause)}`, {
      code: 'image-archive',
      hint: 'Write it again with `docker save`.',
      cause,
    });
  }
}

function whatIsWrong(error: unknown): string {
  const { code } = error as { code?: string };
  if (code === 'ENOENT') return 'there is no such file';
  if (code === 'EISDIR') return 'expected a tar, got a directory';
  const reason = reasonOf(error);
  if (/unexpected end/i.test(reason)) return `it is truncated (${reason})`;
  return /invalid tar header/i.test(reason) ? 'it is not a tar archive' : reason;
}

/** Reads the names of all files, and the JSON files. @param copy gets every file, except for the lists of images */
export async function readTexts(archive: Readable, copy?: Pack): Promise<ArchiveTexts> {
  const texts = new Map<string, string>();
  const files = new Set<string>();
  const links = new Map<string, string>();
  await eachEntry(archive, async ({ name: written, type, size, linkname }, content) => {
    const name = posix.normalize(written);
    if (type === 'symlink') links.set(name, posix.join(posix.dirname(name), linkname ?? ''));
    if (type === 'link') links.set(name, posix.normalize(linkname ?? ''));
    if (type !== 'file') return;
    files.add(name);
    const bytes = size > TEXT_LIMIT ? undefined : await buffer(content);
    if (bytes?.[0] === 0x7b || bytes?.[0] === 0x5b) texts.set(name, bytes.toString('utf8'));
    if (copy && !LISTS.includes(name)) await pipeline(bytes ? [bytes] : content, copy.entry({ name, size }));
  });
  return { texts, files, links };
}

interface RenamedImage {
  readonly image: Pick<ArchivedImage, 'config' | 'layers'>;
  readonly name: string;
}

/** Returns a tar for `docker load` with some images of the archive under new names. */
export function streamImages(path: string, images: readonly RenamedImage[]): Readable {
  const tar = pack();
  const needed = new Set(images.flatMap(({ image }) => [image.config, ...image.layers]));
  const write = async (): Promise<void> => {
    await eachEntry(await openTar(path), async (header, content) => {
      const name = posix.normalize(header.name);
      if (header.type !== 'file' || !needed.delete(name)) return;
      await pipeline(content, tar.entry({ name, size: header.size ?? 0, mode: 0o644 }));
    });
    finishArchive(tar, images);
  };
  write().catch((error: unknown) => tar.destroy(error as Error));
  return Readable.from(tar);
}

/** Ends a tar for `docker load` with the list of its images. */
export function finishArchive(tar: Pack, images: readonly RenamedImage[]): void {
  const manifest = images.map(({ image: { config, layers }, name }) => ({
    Config: config,
    RepoTags: [name],
    Layers: layers,
  }));
  tar.entry({ name: 'manifest.json' }, JSON.stringify(manifest));
  tar.finalize();
}

/** Goes by the contents, not the file name. */
async function openTar(path: string): Promise<Readable> {
  const { head, from } = await readStart(createReadStream(path, { highWaterMark: 1024 * 1024 }));
  const decompress = decompressorFor(head.toString('latin1'));
  return decompress ? decompress(from(0)) : from(0);
}
