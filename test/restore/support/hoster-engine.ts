// The engine on which a hoster's machines run. It takes their image from the cache of the embedded lab, as links, and gives each machine
// the layers of the usual images in the same way: unpacking them took longer than most tests.
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startCapsule } from '../../../src/lab/capsule.ts';
import { createHome, removeLab, sweepEmbedded } from '../../../src/lab/embedded-homes.ts';
import { connect } from '../../../src/lab/engine/connect.ts';
import type { Engine } from '../../../src/lab/engine/engine.ts';
import { debianImage } from '../../../src/lab/image/debian.ts';
import { nodeRecipe } from '../../../src/lab/image/engine-versions.ts';
import { localReference, toolsRecipe } from '../../../src/lab/image/images.ts';
import { postgresImage } from '../../../src/lab/image/recipes.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { importOf } from '../../../src/lab/named/find.ts';
import { filesOf, LAYERS_MOUNT, linkImages } from '../../../src/lab/unpacked/data-root.ts';
import { provideImages } from '../../../src/lab/unpacked/provide.ts';
import type { UnpackedImage } from '../../../src/lab/unpacked/records.ts';

const USUAL = [toolsRecipe, postgresImage];

export interface HosterEngine extends AsyncDisposable {
  readonly engine: Engine;
  /** Where this process finds the files of a volume. */
  directoryOf(volume: string): string;
  /** Returns the binds for a machine whose Docker has no images yet, and skips the usual layers when it loads one. */
  createDataRoot(): Promise<string[]>;
}

export async function openHosterEngine(machine: ImageRecipe): Promise<HosterEngine> {
  const recipes = [nodeRecipe, machine, ...USUAL];
  await Promise.all([sweepEmbedded(), ...recipes.map((recipe) => debianImage(recipe))]);
  await using opened = new AsyncDisposableStack();
  const home = opened.adopt(await createHome(), async (one) => {
    await removeLab(one);
  });
  const data = join(home, 'data');
  const loads = recipes.map((recipe) => importOf({ reference: localReference(recipe) }, recipe));
  const options = { signal: new AbortController().signal, givesWay: false };
  const unpacked = await provideImages(home, loads, options);
  const imageOf = (recipe: ImageRecipe) => unpacked.get(localReference(recipe)) as UnpackedImage;
  await linkImages(data, [imageOf(machine)]);
  const capsule = await startCapsule(home, filesOf(imageOf(nodeRecipe)), data, options);
  opened.defer(() => capsule.kill());
  const engine = connect(capsule.host);
  const directoryOf = (volume: string): string => join(data, 'volumes', volume, '_data');
  const held = opened.move();
  return {
    engine,
    directoryOf,
    async createDataRoot() {
      const volume = randomUUID();
      await engine.volumes.create({ Name: volume });
      await linkImages(directoryOf(volume), USUAL.map(imageOf), { hasNames: false });
      await rm(join(directoryOf(volume), 'image', imageOf(machine).driver, 'imagedb'), { recursive: true });
      return [`${volume}:/var/lib/docker`, `${LAYERS_MOUNT}:${LAYERS_MOUNT}:ro`];
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}
