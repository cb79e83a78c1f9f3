// Gets images into an engine: finds, pulls or builds them.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { platform } from 'node:os';
import { Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { pack } from 'tar-stream';
import type { Engine } from '../engine/engine.ts';
import { ignoreNotFound } from '../engine/errors.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { isInImage } from '../../support/project.ts';
import { quoteNames } from '../../support/quote-names.ts';
import { harmless } from '../../support/redaction/sentence.ts';
import { pullFailure } from '../named/pull-failure.ts';
import { howToGet } from './availability.ts';
import { cached, keyOf } from './cache.mjs';
import { debianImage, recipeKey, suiteOf } from './debian.ts';
import { pullThrough } from './pull.ts';
import type { ImageFact, ImageRecipe, LabFacts, NamedImage } from '../lab.ts';
import { CACHE_LABEL } from '../labels.ts';
import { requireOnline } from '../named/offline.ts';
import { progress } from '../progress.mjs';
import { makeOurs, noteUseOfOurs } from '../uses.ts';

/** Backup programs, the tools of disasters, Python, and GNU tar with attributes and ACLs. */
export const toolsRecipe: ImageRecipe = {
  role: 'tools',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: [
      'age',
      'acl',
      'attr',
      'borgbackup',
      'e2fsprogs',
      'git',
      'iproute2',
      'iptables',
      'openssh-client',
      'openssh-server',
      'openssl',
      'python3',
      // With qpdf, it reads the pictures and documents that came back.
      'python3-pil',
      'qpdf',
      'restic',
      'rsync',
      'socat',
      // Instead of all of systemd.
      'systemd-standalone-sysusers',
      'zstd',
    ],
    // Git only needs them for rare commands and for repositories on web servers.
    without: ['libcurl3t64-gnutls', 'perl'],
  },
};

/** OpenStack Swift, as an S3-compatible store for vaults. */
export const objectStoreRecipe: ImageRecipe = {
  role: 'object-store',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['swift-account', 'swift-container', 'swift-object', 'swift-proxy'] },
};

/** Whether it is software to pull or build, not a user's own image. */
export const isRecipe = (image: ImageRecipe | NamedImage): image is ImageRecipe => 'role' in image;

export const isNamed = (image: ImageRecipe | NamedImage): image is NamedImage => !isRecipe(image);

export const localReference = (recipe: ImageRecipe): string =>
  `swarm-drill/${recipe.role}:${recipeKey(recipe)}`;

/** The official image, or what is built on one. */
export const registryReference = (recipe: ImageRecipe): string =>
  typeof recipe.registry === 'string'
    ? recipe.registry
    : `swarm-drill/${recipe.role}-on-${recipe.registry.base.replaceAll(/\W/g, '-')}:${recipeKey(recipe)}`;

export const builtOf = (recipe: ImageRecipe): string =>
  `Debian ${suiteOf(recipe)} packages: ${recipe.debian.packages.join(', ')}`;

/** What a registry has to have for it. */
export const baseOf = ({ registry }: ImageRecipe): string =>
  typeof registry === 'string' ? registry : registry.base;

/**
 * Makes sure that the engine has the image.
 * @param prefer `debian` never asks a registry
 * @throws DrillError `no-image` with everything that was tried
 */
export async function ensureImage(
  engine: Engine,
  recipe: ImageRecipe,
  prefer: 'registry' | 'debian',
): Promise<ImageFact> {
  const existing = await findImage(engine, recipe, prefer);
  if (existing) {
    if (prefer === 'registry')
      await noteUseOfOurs(engine, `image ${existing.reference}`, `image ${baseOf(recipe)}`);
    return existing;
  }

  const tried: string[] = [];
  const base = baseOf(recipe);
  let failure: unknown;
  if (prefer === 'registry') {
    let doing = `pulling ${base}`;
    try {
      if (await ignoreNotFound(engine.images.inspect(base))) await noteUseOfOurs(engine, `image ${base}`);
      else {
        requireOnline();
        progress(doing);
        await pullThrough(engine, base);
      }
      if (typeof recipe.registry !== 'string') {
        doing = `building the ${recipe.role} image on ${base}`;
        progress(doing);
        await makeOurs(engine, registryReference(recipe), () => buildOn(engine, base, recipe));
      }
      return await registryImage(engine, recipe);
    } catch (error) {
      failure = error;
      tried.push(`${doing.replace(/@sha256:\w+/, '')} failed (${reasonOf(error).replace(`${doing}: `, '')})`);
    }
  }
  if (canBuildImages()) {
    try {
      const tar = createReadStream(await debianImage(recipe));
      progress(`loading the ${recipe.role} image into the engine`);
      const load = () => engine.images.import(localReference(recipe), tar, recipe.debian.changes);
      await (prefer === 'registry' ? makeOurs(engine, localReference(recipe), load) : load());
      return await builtImage(engine, recipe);
    } catch (error) {
      tried.push(`building the ${recipe.role} image from Debian packages failed (${reasonOf(error)})`);
    }
  } else tried.push(`building the ${recipe.role} image from packages needs root on Debian or Ubuntu`);
  const ofBuild = failure instanceof DrillError && failure.code === 'image-build' ? failure : undefined;
  throw new DrillError(tried.join(', and '), {
    code: 'no-image',
    output: ofBuild?.output,
    hint: ofBuild?.hint ?? howToGet(pullFailure(failure), [base], [registryReference(recipe)]),
  });
}

async function registryImage(engine: Engine, recipe: ImageRecipe): Promise<ImageFact> {
  const reference = registryReference(recipe);
  const { Id, RepoDigests } = await engine.images.inspect(reference);
  return {
    role: recipe.role,
    reference,
    digest: RepoDigests[0] ?? Id,
    source:
      typeof recipe.registry === 'string'
        ? 'registry'
        : `registry: ${recipe.registry.base}, and on it ${builtOf(recipe)}`,
    origin: 'registry',
  };
}

/** @param digest of the image that was built from Debian packages */
export const builtFrom = (recipe: ImageRecipe, digest: string): ImageFact => ({
  role: recipe.role,
  reference: localReference(recipe),
  digest,
  source: builtOf(recipe),
  origin: 'debian',
});

const builtImage = async (engine: Engine, recipe: ImageRecipe): Promise<ImageFact> =>
  builtFrom(recipe, (await engine.images.inspect(localReference(recipe))).Id);

/** Describes the image that `debianImage` builds, as nodes import it. */
export async function builtFact(recipe: ImageRecipe): Promise<ImageFact> {
  const tar = await debianImage(recipe);
  const { ino, size, birthtimeMs } = await stat(tar);
  const digest = await cached(`digests/${keyOf(tar, ino, size, birthtimeMs)}`, async (file) => {
    const hash = createHash('sha256');
    for await (const chunk of createReadStream(tar)) hash.update(chunk as Buffer);
    await writeFile(file, `sha256:${hash.digest('hex')}`);
  });
  return builtFrom(recipe, await readFile(digest, 'utf8'));
}

export const canBuildImages = (): boolean => platform() === 'linux' && process.getuid?.() === 0 && !isInImage;

/** @param prefer `debian` only accepts images built from Debian packages */
export const findImage = async (
  engine: Engine,
  recipe: ImageRecipe,
  prefer: 'registry' | 'debian',
): Promise<ImageFact | undefined> =>
  (prefer === 'registry' ? await ignoreNotFound(registryImage(engine, recipe)) : undefined) ??
  (await ignoreNotFound(builtImage(engine, recipe)));

/** Adds the same packages, files and settings to an official image. */
async function buildOn(engine: Engine, base: string, { debian, ...recipe }: ImageRecipe): Promise<void> {
  const hook = (command: string): string => `RUN set -- ""; ${command}`;
  const dockerfile = [
    `FROM ${base}`,
    // Another run must not take the containers of this build for somebody else's.
    `LABEL ${CACHE_LABEL}=image`,
    ...(debian.before ?? []).map(hook),
    `RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${debian.packages.join(' ')} && rm -rf /var/lib/apt/lists/*`,
    ...Object.keys(debian.files ?? {}).map((path) => `COPY ${path} /${path}`),
    ...(debian.after ?? []).map(hook),
    ...(debian.changes ?? []),
  ].join('\n');
  const context = pack();
  context.entry({ name: 'Dockerfile' }, `${dockerfile}\n`);
  for (const [path, text] of Object.entries(debian.files ?? {}))
    context.entry({ name: path, mode: 0o755 }, text);
  context.finalize();
  const reference = registryReference({ ...recipe, debian });
  let log = '';
  try {
    await engine.images.build(reference, Readable.from(context), {
      onLine: ({ stream = '' }) => (log += stream),
    });
  } catch (error) {
    throw log === '' ? error : buildFailure(error, stripVTControlCharacters(log), reference);
  }
}

const SHOWN_LINES = 15;

/** The engine's own error has only an exit code. If apt has failed, its first warning or error is the cause of the others. */
function buildFailure(error: unknown, log: string, reference: string): DrillError {
  const [, ofApt] = /^[WE]: (?:Failed to fetch \S+ +)?(.+)/m.exec(log) ?? [];
  const elsewhere = `Or run the drill once on another machine, and copy the image with \`docker save ${reference}\` and \`docker load\`.`;
  return new DrillError(ofApt === undefined ? reasonOf(error) : `apt: ${harmless(ofApt)}`, {
    code: 'image-build',
    output: log.trimEnd().split('\n').slice(-SHOWN_LINES).join('\n'),
    hint: `Check that the engine has free disk space, and that its containers can reach Debian's package mirrors. Behind a proxy, set \`proxies\` in ~/.docker/config.json. ${elsewhere}`,
  });
}

/** @returns the reference of the image with that role @throws DrillError `no-image` */
export function imageReference({ images }: Pick<LabFacts, 'images'>, role: string): string {
  const image = images.find((candidate) => candidate.role === role);
  if (image) return image.reference;
  throw new DrillError(
    `the drill uses the image "${role}", but does not declare it (declared: ${quoteNames(images.map((known) => known.role))})`,
    {
      code: 'no-image',
      blame: 'usage',
      hint: `In the drill's code, add an image definition with \`role: '${role}'\` to the list \`images\` of \`drill()\`. For common databases, you can import a ready-made definition from "swarm-drill/workload", such as \`postgresImage\`.`,
    },
  );
}
