// Finds the images that users name, in parallel: in archives, then at the lab's source, then as a stand-in if no registry answers. Missing
// ones only stop the drills that need them.
import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { DrillError, hintOf, reasonOf, type Blame } from '../../support/errors.ts';
import { howToGet, type Unavailable } from '../image/availability.ts';
import { canBuildImages, builtFact, builtOf } from '../image/images.ts';
import { debianImage } from '../image/debian.ts';
import type { ImageFact, ImageRecipe, LabFacts, MissingImage, NamedImage } from '../lab.ts';
import { type ArchivedImage, describeMissing } from './archive-index.ts';
import { listArchive, streamImages } from './archive.ts';
import { fullName, type ImageName, parseImageName } from './name.ts';
import { isOffline } from './offline.ts';
import { type PullFailure, pullFailure } from './pull-failure.ts';
import { isSameMajor, type StandIn, standInFor } from './stand-ins.ts';
import { progress } from '../progress.mjs';

/** How to load images into the engine of a node. */
export interface ImageLoad<Image = ImageFact> {
  readonly images: readonly Image[];
  /** Command in the node, with the tar as input. */
  readonly argv: readonly string[];
  readonly open: () => Promise<Readable>;
  /** Set if a compose file asks for one: a digest may stand for images of several platforms. */
  readonly platform?: string | undefined;
  /** Removes the tar, when the cache has the images unpacked. */
  readonly discard?: () => Promise<void>;
}

/** Where the lab gets images that are in no archive. */
export interface ImageSource {
  /** Platform of the nodes, e.g. `linux/amd64`. */
  readonly platform: string;
  /** Asks, without a download, why a pull would fail; undefined if it may succeed. */
  ask?(name: ImageName): Promise<Unavailable | undefined>;
  /** Returns why the registry refuses an image that the engine has. */
  whyGone?(name: ImageName): Promise<string | undefined>;
  /** Returns the image if an engine has it already: that of the lab, or, for the embedded lab, that of this machine. */
  findBuilt(name: ImageName): Promise<ImageLoad | undefined>;
  /** @throws DrillError or EngineError with the reason of the program that pulls */
  pull(name: ImageName): Promise<ImageLoad>;
}

export const NOT_BUILT = {
  reason: 'no Docker engine on this machine has the image, and its Dockerfile is not available here',
  blame: 'lab',
  hint: 'Run `docker compose build` on this machine. Or write the image to a file with `docker save`, and list the file under `images` in the drill.',
} as const;

/** @param beforePulling is called once it is known what can't be had; it may throw */
export async function findImages(
  images: readonly NamedImage[],
  source: ImageSource,
  beforePulling: (missing: readonly MissingImage[]) => void | Promise<void> = () => {},
) {
  const { wanted, missing } = group(images);
  const paths = new Set(wanted.flatMap(({ archives }) => archives));
  const lists = new Map([...paths].map((path) => [path, listOrReport(path)]));
  const loads: ImageLoad[] = [];
  const archived = new Map<string, { fact: ImageFact; image: ArchivedImage }[]>();
  const elsewhere: { readonly one: Wanted; readonly reasons: readonly string[] }[] = [];
  const lacks = ({ required }: Wanted, reasons: readonly string[], why: Omit<MissingImage, 'name'>): void =>
    void missing.push(
      ...required.map((name) => ({ ...why, name, reason: [...reasons, why.reason].join('; ') })),
    );
  await Promise.all(
    wanted.map(async (one) => {
      const reasons: string[] = [];
      for (const path of one.archives) {
        const found = findInArchive(one.name, path, (await lists.get(path)) ?? [], source.platform);
        if (typeof found === 'string') reasons.push(found);
        else return void archived.set(path, [...(archived.get(path) ?? []), found]);
      }
      const built = one.isBuilt ? await source.findBuilt(one.name) : undefined;
      if (built) return void loads.push(built);
      if (!one.mayBePulled) return lacks(one, reasons, NOT_BUILT);
      const { name, refusal } = await askSource(one.name, source);
      if (refusal === undefined || standInAfter(one, refusal.failure))
        elsewhere.push({ one: { ...one, name }, reasons });
      else
        lacks(one, reasons, {
          reason: refusal.reason + whyNoStandIn(one, refusal.failure),
          blame: blameOfPull(refusal.failure),
          hint: howToGet(refusal.failure, [refusal.reference]),
        });
    }),
  );
  await beforePulling(missing);
  await Promise.all(
    elsewhere.map(async ({ one, reasons }) => {
      try {
        loads.push(await pullOrReplace(one, source));
      } catch (error) {
        const reason = reasonOf(error) + whyNoStandIn(one, pullFailure(error));
        lacks(one, reasons, { reason, blame: blameOf(error), hint: hintOf(error) });
      }
    }),
  );
  for (const [path, found] of archived)
    loads.push({
      images: found.map(({ fact }) => fact),
      argv: ['docker', 'load'],
      open: async () =>
        streamImages(
          path,
          found.map(({ fact, image }) => ({ image, name: fact.reference })),
        ),
    });
  return { loads, missing: missing.sort((a, b) => a.name.localeCompare(b.name)) };
}

/** Returns the name under which to pull an image, and why that would fail. Downloads nothing. */
export async function askSource(
  name: ImageName,
  source: ImageSource,
): Promise<{ name: ImageName; refusal: Unavailable | undefined }> {
  const refusal = await source.ask?.(name);
  const emulated = refusal && emulatedAfter(name, refusal.failure, source.platform);
  return emulated && !(await source.ask?.(emulated))
    ? { name: emulated, refusal: undefined }
    : { name, refusal };
}

/** Adds the images of users to those that were prepared. */
export const factsOf = (
  prepared: Pick<LabFacts, 'images'>,
  { loads, missing }: Awaited<ReturnType<typeof findImages>>,
): Pick<LabFacts, 'images' | 'missingImages'> => ({
  images: [...prepared.images, ...loads.flatMap(({ images }) => images)],
  missingImages: missing,
});

interface Wanted {
  readonly name: ImageName;
  /** Its spellings in the drills that can't start without it. */
  readonly required: readonly string[];
  readonly isBuilt: boolean;
  readonly mayBePulled: boolean;
  readonly isExact: boolean;
  readonly archives: readonly string[];
}

/** Nodes have one image per name, so drills that want different digests can't run together. */
function group(images: readonly NamedImage[]): { wanted: Wanted[]; missing: MissingImage[] } {
  const wanted = new Map<string, Wanted>();
  const missing: MissingImage[] = [];
  // Names with a digest first: those without one use the same image.
  for (const {
    name: written,
    archives = [],
    built,
    isOptional = false,
    isExact = false,
    platform,
  } of images.toSorted(
    (a, b) => Number(b.name.includes('@')) - Number(a.name.includes('@')) || a.name.localeCompare(b.name),
  ))
    try {
      const name = parseImageName(written, platform);
      const same = wanted.get(fullName(name));
      if (same && name.digest !== undefined && name.digest !== same.name.digest)
        throw new DrillError(
          `another drill of this run uses the image ${name.local} with a different digest, ${same.name.digest}`,
          {
            code: 'no-image',
            blame: 'usage',
            hint: 'Run the two drills separately, or use the same digest in both.',
          },
        );
      wanted.set(fullName(name), {
        name: same?.name ?? name,
        required: [...new Set([...(same?.required ?? []), ...(isOptional ? [] : [written])])],
        isBuilt: same?.isBuilt === true || built !== undefined,
        mayBePulled: same?.mayBePulled === true || built?.mayBePulled !== false,
        isExact: same?.isExact === true || isExact,
        archives: [...new Set([...(same?.archives ?? []), ...archives])],
      });
    } catch (error) {
      if (!isOptional)
        missing.push({ name: written, reason: reasonOf(error), blame: blameOf(error), hint: hintOf(error) });
    }
  return { wanted: [...wanted.values()], missing };
}

type Listed = readonly ArchivedImage[] | DrillError;

/** Reports an unreadable archive at once; its images may still be found elsewhere. */
const listOrReport = (path: string): Promise<Listed> =>
  listArchive(path).catch((error: DrillError) => {
    progress(reasonOf(error));
    return error;
  });

/** @returns the image, or why the archive does not have it */
export function findInArchive(
  name: ImageName,
  path: string,
  list: Listed,
  platform: string,
): string | { fact: ImageFact; image: ArchivedImage } {
  if (list instanceof DrillError) return list.message;
  const { digest } = name;
  const called = list.filter(
    ({ names, digests }) =>
      names.includes(fullName(name)) || (digest !== undefined && digests.includes(digest)),
  );
  if (called.length === 0) {
    const names = list.flatMap((image) => image.names);
    return `${path} has ${names.length > 0 ? `only ${names.join(', ')}` : 'images without names'}`;
  }
  // Without digests in the archive, only names can be compared.
  const same = called.filter(
    ({ digests }) => digest === undefined || digests.length === 0 || digests.includes(digest),
  );
  if (same.length === 0) return `${path} has ${name.local} with ${called[0]?.digests.join(', ')}`;
  const image = [name.platform, platform].flatMap((wanted) =>
    same.filter((one) => one.platform === wanted),
  )[0];
  const { missing } = image ?? same.find((one) => one.missing !== undefined) ?? {};
  if (missing !== undefined) return `${path} has only a part of ${name.local}: ${describeMissing(missing)}`;
  if (!image)
    return `${path} has the image for ${same.map((one) => one.platform).join(', ')}, but the lab runs on ${platform}`;
  const isUnchecked = digest !== undefined && image.digests.length === 0;
  return {
    image,
    fact: {
      role: name.local,
      reference: name.local,
      digest: (isUnchecked ? undefined : digest) ?? image.digests[0] ?? image.id,
      aliases: [image.id, ...image.digests, ...(image.localDigests ?? [])],
      source: `archive ${path}${isUnchecked ? `, which keeps no digests: not compared with ${digest}` : ''}`,
      origin: 'archive',
    },
  };
}

export type Replaceable = Pick<Wanted, 'name' | 'isExact'>;

const USUAL_PLATFORM = 'linux/amd64';

/**
 * Some images, such as those of PostGIS and MySQL 5.7, exist only for amd64. The pull checks that the machine emulates it.
 * @param platform of the nodes
 */
export const emulatedAfter = (
  name: ImageName,
  failure: PullFailure,
  platform: string,
): ImageName | undefined =>
  failure === 'other-processor' && name.platform === undefined && platform !== USUAL_PLATFORM
    ? { ...name, platform: USUAL_PLATFORM }
    : undefined;

/** Only where no registry answers does something take an image's place; only root can build that. */
const candidateAfter = (name: ImageName, failure: PullFailure): StandIn | undefined =>
  failure === 'unreachable' && canBuildImages() ? standInFor(name) : undefined;

/** A registry that is down for one night must not change the version that the drill tests. */
export function standInAfter({ name, isExact }: Replaceable, failure: PullFailure): StandIn | undefined {
  const standIn = isExact ? undefined : candidateAfter(name, failure);
  return standIn && (isOffline() || isSameMajor(standIn, name)) ? standIn : undefined;
}

/** Returns the suffix of the reason why an image is missing; empty unless the lab has a substitute that it may not use. */
export function whyNoStandIn(wanted: Replaceable, failure: PullFailure): string {
  const candidate = candidateAfter(wanted.name, failure);
  if (!candidate || standInAfter(wanted, failure)) return '';
  return wanted.isExact
    ? '; an image that --image names is never substituted'
    : `; with --offline, the drill would test ${candidate.software} instead`;
}

async function pullOrReplace(wanted: Replaceable, source: ImageSource): Promise<ImageLoad> {
  const { name } = wanted;
  try {
    return await source.pull(name);
  } catch (error) {
    const emulated = emulatedAfter(name, pullFailure(error), source.platform);
    if (emulated) return source.pull(emulated);
    const standIn = standInAfter(wanted, pullFailure(error));
    if (standIn === undefined) throw error;
    const { recipe, software, declares } = standIn;
    progress(
      `cannot pull the image ${name.local}, because no registry can be reached. The drill uses a substitute image with ${software} from Debian packages`,
    );
    const fact = {
      ...(await builtFact(recipe)),
      role: name.local,
      reference: name.local,
      source: `substitute image, because no registry answers: ${software} in place of the tag ${name.tag}, ${builtOf(recipe)}`,
    };
    return importOf(fact, recipe, declares);
  }
}

/** Returns how to load an image that was built from Debian packages. @param declares more Dockerfile instructions */
export function importOf<Image extends Pick<ImageFact, 'reference'>>(
  image: Image,
  recipe: ImageRecipe,
  declares: readonly string[] = [],
): ImageLoad<Image> {
  const changes = [...(recipe.debian.changes ?? []), ...declares].flatMap((change) => ['--change', change]);
  return {
    images: [image],
    argv: ['docker', 'import', ...changes, '-', image.reference],
    open: async () => createReadStream(await debianImage(recipe)),
  };
}

function blameOf(error: unknown): Blame {
  if (error instanceof DrillError && error.blame !== 'harness') return error.blame;
  return blameOfPull(pullFailure(error));
}

/** After a refusal, a real recovery would get the same answer. */
const blameOfPull = (failure: PullFailure): Blame => (failure === 'refused' ? 'finding' : 'lab');
