// The embedded lab: a Docker engine in separate namespaces, for machines without one (Linux, root). Its data root is new for each run, and has
// only links to the layers in the cache.
import { utimes } from 'node:fs/promises';
import { platform } from 'node:os';
import { join } from 'node:path';
import { reasonOf } from '../support/errors.ts';
import { formatSize } from '../support/size.ts';
import { runProgram } from '../support/program/command.ts';
import { isInImage } from '../support/project.ts';
import { writeAtomically } from '../support/write-file.ts';
import { startCapsule, tryNamespaces } from './capsule.ts';
import { createHome, KEPT, removeLab, sweepEmbedded } from './embedded-homes.ts';
import { isEngineInUseHere } from './engine-use.ts';
import { debianImage } from './image/debian.ts';
import { nodeRecipe, nodeRecipeOf, nodeRole } from './image/engine-versions.ts';
import { isTested, ENGINE_VERSIONS, type TestedVersion } from '../support/engine-version.ts';
import { builtFrom, isNamed, isRecipe, localReference, toolsRecipe } from './image/images.ts';
import { pullUntested } from './image/untested-versions.ts';
import { ownerOf } from './labels.ts';
import type {
  ImageFact,
  ImageRecipe,
  Lab,
  LabLimits,
  LabOptions,
  MissingEngine,
  StoppableOptions,
} from './lab.ts';
import { factsOf, findImages, type ImageSource, importOf } from './named/find.ts';
import { hostSource, sourceBeside } from './named/sources.ts';
import { inTemplate } from './prepare.ts';
import { progress } from './progress.mjs';
import { untilStopped } from './stopping.ts';
import { filesOf, LAYERS_MOUNT, linkImages } from './unpacked/data-root.ts';
import { isUnpacked, provideImages } from './unpacked/provide.ts';
import type { Unpackable, UnpackedImage } from './unpacked/records.ts';

const TEMPLATE = 'swarm-drill-template';

/** Returns why this machine can't run an embedded lab; undefined if it can. */
export function embeddedObstacle(): string | undefined {
  if (platform() !== 'linux')
    return `it needs Linux, but this machine runs ${platform() === 'darwin' ? 'macOS' : platform()}`;
  if (isInImage) return 'the container image does not include one';
  return process.getuid?.() === 0 ? undefined : 'it needs root (namespaces, mounts, cgroups)';
}

/** As `embeddedObstacle`, and it also tries what root may lack: in a container, or on another distribution. */
export async function findEmbeddedObstacle(): Promise<string | undefined> {
  const obstacle = embeddedObstacle();
  if (obstacle !== undefined) return obstacle;
  const succeeds = (running: Promise<unknown>): Promise<boolean> =>
    running.then(
      () => true,
      () => false,
    );
  if (!(await succeeds(tryNamespaces()))) return 'this process may not create namespaces';
  const builders = ['mmdebstrap', 'apt-get'].map((program) => runProgram(program, ['--version']));
  return (await succeeds(Promise.any(builders)))
    ? undefined
    : 'it needs mmdebstrap, a package of Debian and Ubuntu';
}

/**
 * @param insteadOf the engine that the drills keep off; they get the images that it has
 * @throws DrillError; nothing is left of the lab then
 */
export async function openEmbedded(
  options: StoppableOptions,
  insteadOf?: { readonly address: string; readonly reason: string },
): Promise<Lab> {
  const { keep = false, signal } = options;
  if (insteadOf)
    progress(`${insteadOf.reason}, so the drills run in the embedded lab, swarm-drill's own engine`);
  const givesWay = insteadOf !== undefined || (await isEngineInUseHere());
  await sweepEmbedded();
  const source = insteadOf ? sourceBeside(insteadOf.address) : hostSource;
  const { versions, untested, ofNodes, named, missingEngines } = await untilStopped(signal, () =>
    gatherImages(options, source),
  );
  // The vault runs on the lab's engine, its clients in the nodes.
  const ofLab = [nodeRecipe, toolsRecipe, ...versions.map(nodeRecipeOf)];
  const home = await createHome();
  const data = join(home, 'data');
  const loads = new Map([...ofLab, ...ofNodes].map((recipe) => [localReference(recipe), loadOf(recipe)]));
  const unpacked = await provideImages(home, [...loads.values(), ...untested.loads, ...named.loads], {
    signal,
    givesWay,
  }).catch(async (error: unknown) => {
    await removeLab(home);
    throw error;
  });
  const imageOf = (recipe: ImageRecipe) => unpacked.get(localReference(recipe)) as UnpackedImage;
  const imagesOf = (some: readonly Unpackable[]): UnpackedImage[] =>
    some.flatMap(({ images }) => images.flatMap((one) => unpacked.get(one.reference) ?? []));
  await linkImages(data, [...ofLab.map(imageOf), ...imagesOf(untested.loads)]);
  await linkImages(join(data, 'volumes', TEMPLATE, '_data'), [
    ...ofNodes.map(imageOf),
    ...imagesOf(named.loads),
  ]);
  const capsule = await startCapsule(home, filesOf(imageOf(nodeRecipe)), data, { keep, givesWay });
  const { limits } = capsule;
  if (limits) progress(describeLimits(limits));
  if (keep) {
    await writeAtomically(join(home, 'owner'), ownerOf(capsule.process.pid ?? 0));
    await writeAtomically(join(home, KEPT), ownerOf(process.pid));
  }
  const factOf = (recipe: ImageRecipe): ImageFact => builtFrom(recipe, imageOf(recipe).id);
  const images = [
    ...[nodeRecipe, ...ofNodes].map(factOf),
    ...versions.map((version) => ({ ...factOf(nodeRecipeOf(version)), role: nodeRole(version) })),
    ...untested.images,
  ];
  return {
    host: capsule.host,
    kind: 'embedded',
    description: `embedded lab: an engine in its own process, mount and network namespaces, without a route to anything${givesWay ? '; at low priority' : ''}`,
    limits,
    log: capsule.log,
    root: await capsule.root(),
    volumes: join(data, 'volumes'),
    dataRoot: '/var/lib/docker',
    layers: LAYERS_MOUNT,
    template: TEMPLATE,
    ...factsOf({ images }, named),
    missingEngines,
    async [Symbol.asyncDispose]() {
      // The day for which it is kept starts now. A lab that was stopped before its first drill has nothing to keep.
      if (keep && !signal.aborted) return utimes(join(home, KEPT), new Date(), new Date());
      await capsule.kill();
      await removeLab(home);
    },
  };
}

const describeLimits = ({ memoryBytes }: LabLimits): string =>
  memoryBytes === undefined
    ? 'starting at low priority, but without a memory limit, because the kernel offers no memory cgroup'
    : `starting at low priority, with at most ${formatSize(memoryBytes)} of memory`;

const loadOf = (recipe: ImageRecipe): Unpackable => importOf({ reference: localReference(recipe) }, recipe);

/** Pulls and builds what the cache lacks, while other runs may unpack their images. */
async function gatherImages({ images, engineVersions = [], onMissing }: LabOptions, source: ImageSource) {
  const ofNodes = [toolsRecipe, ...inTemplate(images.filter(isRecipe))];
  const [{ available, missing }, untested, named] = await Promise.all([
    buildEngineVersions(engineVersions.filter(isTested)),
    pullUntested(engineVersions, hostSource),
    findImages(images.filter(isNamed), source),
  ]);
  onMissing?.(named.missing);
  for (const built of await Promise.allSettled([nodeRecipe, ...ofNodes].map(build)))
    if (built.status === 'rejected') throw built.reason;
  return { versions: available, untested, ofNodes, named, missingEngines: [...missing, ...untested.missing] };
}

async function build(recipe: ImageRecipe): Promise<void> {
  if (!isUnpacked(loadOf(recipe))) await debianImage(recipe);
}

/** A version that can't be built only affects the drills that need it. */
async function buildEngineVersions(versions: readonly TestedVersion[]) {
  const missing: MissingEngine[] = [];
  await Promise.all(
    versions.map((version) =>
      build(nodeRecipeOf(version)).catch((error: unknown) =>
        missing.push({ version, reason: reasonOf(error) }),
      ),
    ),
  );
  const isMissing = (version: string): boolean => missing.some((one) => one.version === version);
  const available = ENGINE_VERSIONS.filter((version) => versions.includes(version) && !isMissing(version));
  return { available, missing };
}
