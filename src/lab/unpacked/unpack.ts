// Lets an engine unpack images, which then move into the cache. It has all images of the cache, so it skips the layers that are there.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { orAborted } from '../../support/abort.ts';
import { runProgram, streamProgram } from '../../support/program/command.ts';
import { type Capsule, startCapsule } from '../capsule.ts';
import { createHome, removeLab } from '../embedded-homes.ts';
import { connect } from '../engine/connect.ts';
import { debianImage } from '../image/debian.ts';
import { nodeRecipe } from '../image/engine-versions.ts';
import { localReference } from '../image/images.ts';
import { type LoadRunner, loadAll } from '../named/load.ts';
import { filesOf, linkImages, takeImage } from './data-root.ts';
import { keyIn, type Unpackable, type UnpackedImage, writeRecord } from './records.ts';

export interface UnpackOptions {
  readonly signal: AbortSignal;
  /** As for `startCapsule`. */
  readonly givesWay: boolean;
}

/** @param known all that the cache has @throws DrillError `image-load`, `no-engine` */
export async function unpack(
  loads: readonly Unpackable[],
  known: readonly UnpackedImage[],
  { signal, givesWay }: UnpackOptions,
): Promise<void> {
  const home = await createHome();
  const data = join(home, 'data');
  try {
    await linkImages(data, known, { hasNames: false });
    const node = known.find(({ reference }) => reference === localReference(nodeRecipe));
    const capsule = await startCapsule(home, node ? filesOf(node) : await extractNode(home), data, {
      givesWay,
    });
    const loaded = await orAborted(signal, () => loadInto(capsule, loads)).finally(() => capsule.kill());
    for (const image of loaded) await writeRecord(await takeImage(data, image));
    for (const load of loads) await load.discard?.();
  } finally {
    await removeLab(home);
  }
}

/** For the first engine of this cache. */
async function extractNode(home: string): Promise<string> {
  const rootfs = join(home, 'rootfs');
  await mkdir(rootfs);
  const tar = await debianImage(nodeRecipe);
  await runProgram('tar', ['--extract', '--numeric-owner', '--file', tar, '--directory', rootfs]);
  return rootfs;
}

async function loadInto(capsule: Capsule, loads: readonly Unpackable[]) {
  const root = await capsule.root();
  const run: LoadRunner = async (argv, input) => {
    const env = { DOCKER_HOST: 'unix:///run/lab/docker.sock', PATH: '/usr/sbin:/usr/bin:/sbin:/bin' };
    return text(streamProgram('chroot', [root, ...argv], { env, extendEnv: false, ...(input && { input }) }));
  };
  await loadAll(loads, run);
  const engine = connect(capsule.host);
  const { Driver: driver = '' } = await engine.info();
  return Promise.all(
    loads.flatMap((load) =>
      load.images.map(async (image) => {
        const { reference } = image;
        return {
          key: keyIn(load, image),
          reference,
          id: (await engine.images.inspect(reference)).Id,
          driver,
        };
      }),
    ),
  );
}
