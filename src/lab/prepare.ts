// Prepares an engine of the user's for drills: its images, and a template volume with unpacked workload images, so that nodes need not load them.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Engine } from './engine/engine.ts';
import { orAborted } from '../support/abort.ts';
import { seconds } from '../support/clock.ts';
import { DrillError, labFailure, reasonOf, usage } from '../support/errors.ts';
import { withLock } from '../support/lock.mjs';
import { waitUntil } from '../support/poll.ts';
import { keyOf } from './image/cache.mjs';
import { ignoreNotFound } from './engine/errors.ts';
import { execInContainer } from './engine/process.ts';
import { nodeRecipe, nodeRecipeOf, nodeRole } from './image/engine-versions.ts';
import { isTested } from '../support/engine-version.ts';
import {
  builtFact,
  canBuildImages,
  ensureImage,
  findImage,
  localReference,
  toolsRecipe,
} from './image/images.ts';
import { CACHE_LABEL, OWNER_LABEL, ownerOf, RUN_LABEL } from './labels.ts';
import type { ImageFact, ImageRecipe, LabFacts, MissingEngine, EngineVersion } from './lab.ts';
import { type ImageLoad, importOf } from './named/find.ts';
import { progress } from './progress.mjs';
import { withCleanup } from './stopping.ts';
import { noteUse } from './uses.ts';
import { loadAll } from './named/load.ts';
import { saveImage } from './named/save.ts';

/** Part of cache keys. Raise it if templates made by older code must not be used. */
const TEMPLATE_VERSION = 1;
export const NODE_START = join(import.meta.dirname, 'node-start.sh');

interface PrepareOptions {
  /** Images that the drills need beyond those of nodes and helpers. */
  readonly workloads: readonly ImageRecipe[];
  /** Engine versions that the drills need beyond the lab's own. Only the tested ones are prepared here. */
  readonly engineVersions: readonly EngineVersion[];
  /** Images that users name. */
  readonly named: readonly ImageLoad[];
}

type Prepared = Required<Pick<LabFacts, 'images' | 'template' | 'missingEngines'>>;

/** @throws DrillError `no-image`, but not for other engine versions; `usage` if two images have the same role */
export async function prepare(
  engine: Engine,
  { workloads, engineVersions, named }: PrepareOptions,
): Promise<Prepared> {
  // The vault runs on the lab's engine, its clients in the nodes.
  const node = ensureImage(engine, nodeRecipe, 'registry');
  const basic = [node, ensureImage(engine, toolsRecipe, 'registry')];
  const recipes = inTemplate(workloads);
  const others = recipes.map(async (recipe) => {
    const hasRegistry = (await Promise.all(basic)).some(({ origin }) => origin === 'registry');
    // Without a registry, workload images go straight into the template.
    const isDirect = !hasRegistry && canBuildImages() && !(await findImage(engine, recipe, 'registry'));
    return isDirect ? builtFact(recipe) : ensureImage(engine, recipe, 'registry');
  });
  const images = await Promise.all([...basic, ...others]);
  const unpacked = [toolsRecipe, ...recipes];
  const keys = images.map(({ digest }) => digest);
  const template = `swarm-drill-template-${keyOf(TEMPLATE_VERSION, keys, ...keysOf(named))}`;
  const loads = unpacked.map((recipe, index) => loadOf(engine, recipe, images[index + 1] as ImageFact));
  const ensureTemplate = async (): Promise<void> => {
    const { reference } = await node;
    const { Name } = await engine.info();
    await noteUse(engine, `template ${template}`);
    // Two runs may need the same new template.
    await withLock(
      `/template/${Name}/${template}`,
      async () => {
        if (await isWhole(engine, template)) return;
        progress('unpacking the workload images once, for all nodes');
        await withCleanup((signal) =>
          makeTemplate(engine, template, reference, [...loads, ...named], signal),
        );
      },
      { waiting: () => progress('waiting for another swarm-drill that is unpacking the workload images') },
    );
  };
  await ensureTemplate();
  const versions = await prepareEngineVersions(engine, engineVersions);
  return { images: [...images, ...versions.images], template, missingEngines: versions.missing };
}

/** What users' images add to cache keys. The digest of an index stands for several platforms, which the aliases tell apart. */
const keysOf = (named: readonly ImageLoad[]): string[] =>
  named
    .flatMap(({ images }) =>
      images.map(({ reference, digest, aliases = [] }) => [reference, digest, ...aliases].join(' ')),
    )
    .sort();

async function makeTemplate(
  engine: Engine,
  template: string,
  nodeImage: string,
  loads: readonly TemplateLoad[],
  signal: AbortSignal,
): Promise<void> {
  await ignoreNotFound(engine.volumes.remove(markerOf(template)));
  await ignoreNotFound(engine.volumes.remove(template, { force: true })).catch((cause: unknown) => {
    throw new DrillError(
      `swarm-drill must rebuild its image cache, but can't remove the old cache volume (the engine says: ${reasonOf(cause)})`,
      {
        code: 'template-in-use',
        hint: 'Another swarm-drill run on the same Docker engine may be using this volume: wait until that run ends. Otherwise run `swarm-drill clean --all`, which also removes the cached images, and the nodes of any drill that you kept with --keep.',
        cause,
      },
    );
  });
  await engine.volumes.create({ Name: template, Labels: { [CACHE_LABEL]: 'template' } });
  const container = await engine.containers.create({
    Image: nodeImage,
    Hostname: 'template',
    Entrypoint: ['sh', '-c', await readFile(NODE_START, 'utf8')],
    Labels: { [RUN_LABEL]: 'template', [OWNER_LABEL]: ownerOf(process.pid) },
    HostConfig: {
      Privileged: true,
      NetworkMode: 'none',
      Tmpfs: { '/run': '' },
      Binds: [`${template}:/var/lib/docker`],
    },
  });
  try {
    await engine.containers.start(container);
    await orAborted(signal, () => fillTemplate(engine, container, loads));
    await engine.volumes.create({ Name: markerOf(template), Labels: { [CACHE_LABEL]: 'template' } });
  } finally {
    await engine.containers.remove(container, { keepVolumes: true }).catch(() => undefined);
    if (!(await isWhole(engine, template))) await engine.volumes.remove(template).catch(() => undefined);
  }
}

async function fillTemplate(engine: Engine, node: string, loads: readonly TemplateLoad[]): Promise<void> {
  await waitUntil(
    'the engine that unpacks images',
    async () => ({ done: await execInContainer(engine, node, ['docker', 'version']) }),
    { limit: seconds(60) },
  );
  await loadAll(loads, (argv, input) => execInContainer(engine, node, argv, input && { input }));
  await requireContainers(engine, node);
  await engine.containers.stop(node, { grace: seconds(30) });
}

/** A node that can't start containers fails each drill, minutes later. @throws DrillError `unfit-engine` */
async function requireContainers(engine: Engine, node: string): Promise<void> {
  const images = await execInContainer(engine, node, ['docker', 'images', '--quiet', 'swarm-drill/tools*']);
  const [image] = images.split('\n');
  if (!image) return;
  const nothing = ['--rm', '--network', 'none', '--entrypoint', 'true', image];
  await execInContainer(engine, node, ['docker', 'run', ...nothing]).catch((cause: unknown) => {
    throw labFailure(
      `this Docker engine cannot run drills, because a test container failed to start inside a lab node: ${reasonOf(cause)}`,
      {
        code: 'unfit-engine',
        hint: 'Drills need a Docker engine that runs as root and can use cgroups. Select such an engine with --engine.',
        cause,
      },
    );
  });
}

/** A missing version only affects the drills that need it. */
async function prepareEngineVersions(engine: Engine, versions: readonly EngineVersion[]) {
  const images: ImageFact[] = [];
  const missing: MissingEngine[] = [];
  for (const version of versions.filter(isTested))
    try {
      const fact = await ensureImage(engine, nodeRecipeOf(version), 'registry');
      images.push({ ...fact, role: nodeRole(version) });
    } catch (error) {
      if (!(error instanceof DrillError)) throw error;
      missing.push({ version, reason: reasonOf(error) });
    }
  return { images, missing };
}

/** Sorted and without duplicates, because they are part of the template's name. */
export function inTemplate(workloads: readonly ImageRecipe[]): ImageRecipe[] {
  const recipes = new Map<string, ImageRecipe>();
  for (const recipe of [toolsRecipe, ...workloads]) {
    const { role } = recipe;
    if (recipes.has(role) && !isDeepStrictEqual(recipes.get(role), recipe))
      throw usage(
        `the drills of this run define two different images under the same alias, "${role}"`,
        `The field \`role\` of an image definition is its alias. Search the code of the drills for \`role: '${role}'\`, and change that value in one of the two definitions.`,
      );
    recipes.set(role, recipe);
  }
  recipes.delete(toolsRecipe.role);
  return [...recipes.values()].sort((a, b) => a.role.localeCompare(b.role));
}

type TemplateLoad = ImageLoad<Pick<ImageFact, 'reference'>>;

/** Returns how to get an image into a node. */
const loadOf = (engine: Engine, recipe: ImageRecipe, fact: ImageFact): TemplateLoad =>
  fact.origin === 'debian'
    ? importOf({ reference: localReference(recipe) }, recipe)
    : { images: [fact], argv: ['docker', 'load'], open: () => saveImage(engine, fact.reference) };

/** Created last: a template without this volume is incomplete. */
const markerOf = (template: string): string => `${template}.swarm-drill-template-is-whole`;

async function isWhole({ volumes }: Engine, template: string): Promise<boolean> {
  const names = [template, markerOf(template)];
  const found = await Promise.all(names.map((name) => volumes.inspect(name).catch(() => undefined)));
  return found.every((volume) => volume !== undefined);
}
