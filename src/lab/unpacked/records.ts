// The images that the embedded lab has unpacked. The cache has a folder for each layer, whichever images have it, and a record for each image.
import { mkdir, readdir, readFile, rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { writeAtomically } from '../../support/write-file.ts';
import { keyOf } from '../image/cache.mjs';
import type { ImageFact } from '../lab.ts';
import type { ImageLoad } from '../named/find.ts';

export interface UnpackedImage {
  /** As `keyIn` returns it. */
  readonly key: string;
  readonly reference: string;
  /** `sha256:…` of `config`. */
  readonly id: string;
  /** The JSON of its settings, as the engine has it. */
  readonly config: string;
  /** The engine's storage driver: `vfs` on a disk that can't have overlays. */
  readonly driver: string;
  /** The lowest first. */
  readonly layers: readonly Layer[];
}

export interface Layer {
  /** Docker's digest of this layer and all below it, without `sha256:`. */
  readonly chain: string;
  /** Of its folder in a data root. */
  readonly name: string;
  readonly bytes: number;
}

/** An image that is built from a recipe has the recipe's digest in its reference. */
export type Unpackable = ImageLoad<Pick<ImageFact, 'reference' | 'aliases'> & { readonly digest?: string }>;

export const unpackedDirectory = (): string => join(cacheDirectory(), 'unpacked');
export const layersDirectory = (): string => join(unpackedDirectory(), 'layers');
const recordsDirectory = (): string => join(unpackedDirectory(), 'images');
export const recordFile = (key: string): string => join(recordsDirectory(), `${key}.json`);

/** Versions of an image have the same text before the `@`. */
export const keyIn = ({ argv, platform }: Unpackable, image: Unpackable['images'][number]): string =>
  `${keyOf(image.reference, platform)}@${keyOf(image.digest, argv, ...(image.aliases ?? []))}`;

/** Only root may enter: images have programs that run as root. */
export async function createDirectories(): Promise<void> {
  await mkdir(cacheDirectory(), { recursive: true });
  for (const path of [unpackedDirectory(), layersDirectory(), recordsDirectory()])
    await mkdir(path, { recursive: true, mode: 0o700 });
}

export const writeRecord = (image: UnpackedImage): Promise<void> =>
  writeAtomically(recordFile(image.key), JSON.stringify(image));

export const noteUsed = (key: string): Promise<void> => utimes(recordFile(key), new Date(), new Date());

/** Removes the record of an image that somebody has damaged. @returns with when each was used last, in ms since 1970 */
export async function readRecords(): Promise<(UnpackedImage & { readonly usedAt: number })[]> {
  const chains = new Set(await readdir(layersDirectory()));
  const read = async (name: string) => {
    const file = join(recordsDirectory(), name);
    const image = await readFile(file, 'utf8')
      .then((text) => JSON.parse(text) as UnpackedImage)
      .catch(() => undefined);
    if (image && file === recordFile(image.key) && image.layers.every(({ chain }) => chains.has(chain)))
      return [{ ...image, usedAt: (await stat(file)).mtimeMs }];
    await rm(file, { force: true });
    return [];
  };
  return (await Promise.all((await readdir(recordsDirectory())).map(read))).flat();
}
