// Sources of users' images: the lab's engine, which may pull them; or this machine, if that engine has no network.
import { createReadStream } from 'node:fs';
import type { EngineInfo, ImageInspection } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { connect } from '../engine/connect.ts';
import { findEngine } from '../engine/endpoint.ts';
import { ignoreNotFound } from '../engine/errors.ts';
import type { ImageFact } from '../lab.ts';
import { addressOfContext } from '../engine/contexts.ts';
import type { ImageLoad, ImageSource } from './find.ts';
import { askFor, whyGone } from '../image/availability.ts';
import { requireEmulation } from '../image/emulation.ts';
import { otherPlatform, platformOf } from '../image/platform.ts';
import { pullThrough } from '../image/pull.ts';
import { type ImageName, repositoryOf } from './name.ts';
import { saveImage, type SaveOptions } from './save.ts';
import { discardTar, pullImage, tarOf } from './skopeo.ts';
import { progress } from '../progress.mjs';
import { noteUseOfOurs } from '../uses.ts';
import { isUnpacked } from '../unpacked/provide.ts';

const HAD_IT = "the lab's engine, which had it";

/** The name for an engine: Docker ignores the tag if there is a digest. */
export const referenceOf = (name: ImageName): string =>
  name.digest === undefined ? name.local : `${repositoryOf(name)}@${name.digest}`;

/** @param info of the same engine */
export function engineSource(engine: Engine, info: EngineInfo): ImageSource {
  const platform = platformOf(info.Architecture);
  return {
    platform,
    async ask(name) {
      const answer = await askFor(engine, info, referenceOf(name), name.platform);
      return answer.state === 'unavailable' ? answer : undefined;
    },
    whyGone: (name) => whyGone(engine, info, referenceOf(name)),
    findBuilt: (name) => findIn(engine, name, HAD_IT),
    async pull(name) {
      const reference = referenceOf(name);
      const inspect = () => engine.images.inspect(reference);
      const existing = await ignoreNotFound(inspect());
      if (existing) await noteUseOfOurs(engine, `image ${reference}`);
      else {
        progress(`pulling ${name.local}`);
        await pullThrough(engine, reference, { platform: name.platform });
      }
      const image = existing ?? (await inspect());
      const other = otherPlatform(image, platform);
      if (other !== undefined) await requireEmulation(engine, reference, other);
      const aliases = digestsOf(image);
      const digest = name.digest ?? aliases[0] ?? image.Id;
      const source = existing === undefined ? 'registry' : HAD_IT;
      const gone = existing && (await whyGone(engine, info, reference));
      return loadOf(name, { digest, aliases, source, ...(gone && { gone }) }, () =>
        saveImage(engine, reference, { name }),
      );
    },
  };
}

export const hostSource: ImageSource = {
  platform: platformOf(process.arch),
  async findBuilt(name) {
    const engine = onThisMachine((await findEngine()).host);
    return engine && readFrom(engine, name);
  },
  async pull(name) {
    const loadWith = (digest: string, source: string): ImageLoad =>
      loadOf(name, { digest, source }, async () => createReadStream(await tarOf(name, digest)));
    const isThere = (digest: string): boolean => isUnpacked(loadWith(digest, ''));
    const { digest, unasked } = await pullImage(name, undefined, isThere);
    const source = unasked === undefined ? 'registry' : `registry, as it was pulled last: ${unasked}`;
    return { ...loadWith(digest, source), discard: () => discardTar(name, digest) };
  },
};

/** For an embedded lab that replaces an engine in use: a drill tests the same images as it would have there. */
export function sourceBeside(address: string): ImageSource {
  const engine = onThisMachine(address);
  if (!engine) return hostSource;
  return {
    ...hostSource,
    async pull(name) {
      const had = name.platform === undefined ? await readFrom(engine, name) : undefined;
      const [image] = had?.images ?? [];
      if (!had || !image || (name.digest !== undefined && !image.aliases?.includes(name.digest)))
        return hostSource.pull(name);
      const gone = await whyGone(engine, await engine.info(), referenceOf(name));
      return { ...had, images: [{ ...image, digest: name.digest ?? image.digest, ...(gone && { gone }) }] };
    },
  };
}

function onThisMachine(address: string | undefined): Engine | undefined {
  const host = address && (addressOfContext(address) ?? address);
  return host?.startsWith('unix:') ? connect(host) : undefined;
}

/** The engine may be production's: it is only read. */
const readFrom = (engine: Engine, name: ImageName): Promise<ImageLoad | undefined> =>
  findIn(engine, name, 'the engine of this machine', { isReadOnly: true });

async function findIn(
  engine: Engine,
  name: ImageName,
  source: string,
  options: SaveOptions = {},
): Promise<ImageLoad | undefined> {
  const image = await ignoreNotFound(engine.images.inspect(name.local));
  if (!image) return undefined;
  const fact = { digest: image.Id, aliases: digestsOf(image), source };
  return loadOf(name, fact, () => saveImage(engine, name.local, { ...options, name }));
}

/** One for each repository that the image was pulled from or pushed to, and then its ID. */
const digestsOf = ({ Id, RepoDigests }: ImageInspection): string[] => [
  ...RepoDigests.flatMap((reference) => reference.split('@')[1] ?? []),
  Id,
];

const loadOf = (
  { local, platform }: ImageName,
  fact: Pick<ImageFact, 'digest' | 'aliases' | 'source' | 'gone'>,
  open: ImageLoad['open'],
): ImageLoad => ({
  images: [{ role: local, reference: local, ...fact, origin: 'registry' }],
  argv: ['docker', 'load'],
  open,
  platform,
});
