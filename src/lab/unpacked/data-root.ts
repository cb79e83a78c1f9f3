// Moves images between the data root of an engine and the cache. This file alone knows how the engine of the embedded lab stores them.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '../../support/program/command.ts';
import { parseImageName, repositoryOf } from '../named/name.ts';
import { type Layer, layersDirectory, type UnpackedImage } from './records.ts';

/** Where the lab's engine and its nodes have the layers of the cache, read-only. */
export const LAYERS_MOUNT = '/layers';

const OVERLAY = 'overlay2';

/** A layer in the cache has its `facts` from the engine's list, and its `folder`. */
const inCache = ({ chain }: Pick<Layer, 'chain'>, part: 'facts' | 'folder'): string =>
  join(layersDirectory(), chain, part);
const factsIn = (root: string, driver: string, chain: string): string =>
  join(root, 'image', driver, 'layerdb/sha256', chain);
const folderIn = (root: string, driver: string, name: string): string =>
  driver === OVERLAY ? join(root, driver, name) : join(root, driver, 'dir', name);
const configIn = (root: string, driver: string, id: string): string =>
  join(root, 'image', driver, 'imagedb/content', id.replace(':', '/'));

/** Returns the folder with all files of an image that has one layer. */
export const filesOf = ({ driver, layers: [layer] }: UnpackedImage): string =>
  join(inCache(layer as Layer, 'folder'), driver === OVERLAY ? 'diff' : '');

/** Gives an empty data root these images. It takes no room for their files. @param options.hasNames default true */
export async function linkImages(
  root: string,
  images: readonly UnpackedImage[],
  { hasNames = true } = {},
): Promise<void> {
  await mkdir(root, { recursive: true });
  const driver = images[0]?.driver;
  if (driver === undefined) return;
  const layers = new Map(images.flatMap((image) => image.layers.map((layer) => [layer.chain, layer])));
  await Promise.all([...layers.values()].map((layer) => linkLayer(root, driver, layer)));
  await mkdir(configIn(root, driver, 'sha256:'), { recursive: true });
  for (const { id, config } of images) await writeFile(configIn(root, driver, id), config);
  if (hasNames) await writeFile(join(root, 'image', driver, 'repositories.json'), namesOf(images));
}

async function linkLayer(root: string, driver: string, layer: Layer): Promise<void> {
  const [from, to] = [inCache(layer, 'folder'), folderIn(root, driver, layer.name)];
  await copyFiles(inCache(layer, 'facts'), factsIn(root, driver, layer.chain));
  await mkdir(to, { recursive: true });
  // The other driver copies a layer for each container, and follows no symbolic link for that.
  if (driver !== OVERLAY) {
    await runProgram('cp', ['-alT', from, to]);
    return;
  }
  await copyFiles(from, to);
  await symlink(join(LAYERS_MOUNT, layer.chain, 'folder/diff'), join(to, 'diff'));
  // Options of a mount have these short names.
  await mkdir(join(root, driver, 'l'), { recursive: true });
  await symlink(`../${layer.name}/diff`, join(root, driver, 'l', await readFile(join(to, 'link'), 'utf8')));
  if (existsSync(join(to, 'lower'))) await mkdir(join(to, 'work'));
}

/** Without the folders in it. */
async function copyFiles(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const entry of await readdir(from, { withFileTypes: true }))
    if (entry.isFile()) await copyFile(join(from, entry.name), join(to, entry.name));
}

/** The engine looks for an image under its shortest name. */
function namesOf(images: readonly UnpackedImage[]): string {
  const named = images.map(({ reference, id }) => {
    const name = parseImageName(reference);
    return { short: repositoryOf(name).replace(/^docker\.io\/(?:library\/(?=[^/]+$))?/, ''), name, id };
  });
  const repositories = [...Map.groupBy(named, ({ short }) => short)].map(
    ([short, same]) =>
      [short, Object.fromEntries(same.map(({ name, id }) => [`${short}:${name.tag}`, id]))] as const,
  );
  return JSON.stringify({ Repositories: Object.fromEntries(repositories) });
}

/** Moves the layers that the cache lacks there. @param root of an engine that has ended */
export async function takeImage(
  root: string,
  image: Omit<UnpackedImage, 'config' | 'layers'>,
): Promise<UnpackedImage> {
  const { driver } = image;
  const config = await readFile(configIn(root, driver, image.id), 'utf8');
  const layers: Layer[] = [];
  for (const chain of chainsOf(config)) {
    const isNew = !existsSync(join(layersDirectory(), chain));
    if (isNew) {
      await mkdir(join(layersDirectory(), chain));
      await rename(factsIn(root, driver, chain), inCache({ chain }, 'facts'));
    }
    const read = (fact: string): Promise<string> => readFile(join(inCache({ chain }, 'facts'), fact), 'utf8');
    const layer = { chain, name: await read('cache-id'), bytes: Number(await read('size')) };
    if (isNew) await rename(folderIn(root, driver, layer.name), inCache(layer, 'folder'));
    layers.push(layer);
  }
  return { ...image, config, layers };
}

/** https://github.com/opencontainers/image-spec/blob/main/config.md#layer-chainid */
function chainsOf(config: string): string[] {
  const { rootfs } = JSON.parse(config) as { rootfs: { diff_ids?: readonly string[] | null } };
  const chains: string[] = [];
  for (const diff of rootfs.diff_ids ?? []) {
    const below = chains.at(-1);
    chains.push(
      below === undefined
        ? diff.replace('sha256:', '')
        : createHash('sha256').update(`sha256:${below} ${diff}`).digest('hex'),
    );
  }
  return chains;
}
