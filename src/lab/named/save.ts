// Reads an image from an engine as a tar for `docker load`. The containerd image store does not download a layer that it has unpacked under
// another compression, and then saves the image without that layer (https://github.com/moby/moby/issues/49473). Such an image is exported.
import { createHash, randomUUID } from 'node:crypto';
import { type FileHandle, mkdir, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type Pack, pack } from 'tar-stream';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { type DrillError, labFailure, reasonOf } from '../../support/errors.ts';
import type { ImageInspection } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { OWNER_LABEL, ownerOf, RUN_LABEL } from '../labels.ts';
import { progress } from '../progress.mjs';
import { withCleanup } from '../stopping.ts';
import { createTool, removeTool } from '../tool-container.ts';
import { type ArchivedImage, describeMissing, imagesIn } from './archive-index.ts';
import { finishArchive, readTexts } from './archive.ts';
import { type ImageName, parseImageName } from './name.ts';

type ImageFiles = Pick<ArchivedImage, 'config' | 'layers'>;

export interface SaveOptions {
  /** The image's name in the tar, and its platform if the engine has several. Default: the reference. */
  readonly name?: ImageName;
  /** Forbids the export, which creates a container. Default false. */
  readonly isReadOnly?: boolean;
}

/** The stream fails with a DrillError `image-save` if the image can be neither saved nor exported. */
export async function saveImage(
  engine: Engine,
  reference: string,
  { name = parseImageName(reference), isReadOnly = false }: SaveOptions = {},
): Promise<Readable> {
  const inspection = await engine.images.inspect(reference);
  const platform = name.platform ?? `${inspection.Os}/${inspection.Architecture}`;
  const tar = pack();
  const exportAfter = async (cause: unknown): Promise<ImageFiles> => {
    if (tar.destroyed) throw cause;
    const reason = `the Docker engine can't save the image ${name.local}: ${reasonOf(cause)}`;
    if (isReadOnly) throw notSaved(reason, cause, EXPORT_THERE);
    progress(`${reason}. Exporting its files instead`);
    return addExport(tar, engine, reference, inspection).catch((error: unknown) => {
      throw notSaved(`${reason}. Exporting its files failed, too: ${reasonOf(error)}`, error);
    });
  };
  addSaved(tar, engine, reference, platform)
    .catch(exportAfter)
    .then((image) => finishArchive(tar, [{ image, name: name.local }]))
    .catch((error: unknown) => tar.destroy(error as Error));
  return Readable.from(tar);
}

const COPY_ELSEWHERE =
  'Write the image to a file with `skopeo copy docker://<image> docker-archive:<file>:<image>`, or with `docker save` on another machine, and list the file under `images` in the drill.';
const EXPORT_THERE = 'Or select that engine with --engine, which allows swarm-drill to export the image.';

const notSaved = (reason: string, cause: unknown, ...more: readonly string[]): DrillError =>
  labFailure(reason, { code: 'image-save', hint: [COPY_ELSEWHERE, ...more].join(' '), cause });

/** Copies what `docker save` writes, except for its lists of images. @throws if the image is incomplete */
async function addSaved(tar: Pack, engine: Engine, reference: string, platform: string): Promise<ImageFiles> {
  const saved = imagesIn(await readTexts(await engine.images.save(reference), tar));
  const image = saved.find((one) => one.platform === platform);
  if (image && image.missing === undefined) return image;
  // Without its configuration, an image has no platform.
  const missing = image?.missing ?? saved.find((one) => one.missing !== undefined)?.missing;
  throw new Error(missing === undefined ? `it has no image for ${platform}` : describeMissing(missing));
}

/** Adds the image's files as a single layer, and its settings. The image gets a new ID, and loses its history. */
async function addExport(
  tar: Pack,
  engine: Engine,
  image: string,
  { Os, Architecture, Created, Config }: ImageInspection,
): Promise<ImageFiles> {
  // A tar states the size of a file before its contents.
  await using file = await openUnlinked();
  const digest = await withCleanup((signal) => exportTo(file, engine, image, signal));
  const { size } = await file.stat();
  if (size === 0) throw new Error('the export is empty');
  const [layer, config] = ['exported.tar', 'exported.json'];
  await pipeline(file.createReadStream({ start: 0 }), tar.entry({ name: layer, size }));
  const rootfs = { type: 'layers', diff_ids: [digest] };
  const settings = { os: Os, architecture: Architecture, created: Created || undefined, config: Config };
  tar.entry({ name: config }, JSON.stringify({ ...settings, rootfs }));
  return { config, layers: [layer] };
}

/** The container is never started. @returns the digest of the export */
async function exportTo(
  file: FileHandle,
  engine: Engine,
  image: string,
  signal: AbortSignal,
): Promise<string> {
  const Labels = { [RUN_LABEL]: 'export', [OWNER_LABEL]: ownerOf(process.pid) };
  const container = await createTool(engine, { image, argv: ['true'] }, { Labels });
  try {
    const hash = createHash('sha256');
    for await (const chunk of (await engine.containers.export(container)) as AsyncIterable<Buffer>) {
      signal.throwIfAborted();
      hash.update(chunk);
      await file.appendFile(chunk);
    }
    return `sha256:${hash.digest('hex')}`;
  } finally {
    await removeTool(engine, container);
  }
}

/** A killed run leaves nothing of this file. It is in the cache, because /tmp is often in memory. */
async function openUnlinked(): Promise<FileHandle> {
  await mkdir(cacheDirectory(), { recursive: true });
  const path = join(cacheDirectory(), `export-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  await rm(path);
  return file;
}
