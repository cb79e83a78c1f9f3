// Gets a lab its images from the cache, and unpacks those that it lacks.
import { existsSync } from 'node:fs';
import { withLock } from '../../support/lock.mjs';
import { listImagesInUse, noteImagesInUse } from '../embedded-homes.ts';
import { progress } from '../progress.mjs';
import { makeRoom, readLimit } from './limit.ts';
import {
  createDirectories,
  keyIn,
  noteUsed,
  readRecords,
  recordFile,
  type Unpackable,
  unpackedDirectory,
  type UnpackedImage,
} from './records.ts';
import { unpack, type UnpackOptions } from './unpack.ts';

const keysOf = (load: Unpackable): string[] => load.images.map((image) => keyIn(load, image));

export const isUnpacked = (load: Unpackable): boolean =>
  keysOf(load).every((key) => existsSync(recordFile(key)));

/** The images stay in the cache as long as the lab's directory. @returns them by their references @throws DrillError as `unpack` */
export async function provideImages(
  home: string,
  loads: readonly Unpackable[],
  options: UnpackOptions,
): Promise<Map<string, UnpackedImage>> {
  const limit = readLimit();
  const keys = loads.flatMap(keysOf);
  await createDirectories();
  const provide = async (): Promise<Map<string, UnpackedImage>> => {
    await noteImagesInUse(home, keys);
    for (const key of keys) await noteUsed(key).catch(() => undefined);
    const inUse = await listImagesInUse();
    // Also removes the layers that a killed run has left without a record.
    await makeRoom(limit, inUse);
    const missing = loads.filter((load) => !isUnpacked(load));
    if (missing.length > 0) {
      progress('unpacking the images once, for all drills');
      await unpack(missing, await readRecords(), options);
      await makeRoom(limit, inUse);
    }
    const wanted = (await readRecords()).filter(({ key }) => keys.includes(key));
    return new Map(wanted.map((image) => [image.reference, image]));
  };
  const waiting = (): void => progress('waiting for another swarm-drill that is unpacking images');
  return withLock(unpackedDirectory(), provide, { waiting, signal: options.signal });
}
