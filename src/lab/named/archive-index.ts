// Lists the images in an archive from its JSON files: manifest.json in Docker's format, index.json in an OCI layout
// (https://github.com/opencontainers/image-spec/blob/main/image-layout.md). Newer engines write both.
import { sha256 } from '../../support/sha256.ts';
import { fullName, parseImageName } from './name.ts';

export interface ArchivedImage {
  /** Complete, e.g. `docker.io/library/postgres:15-alpine`. */
  readonly names: readonly string[];
  /** Digests in a registry: of the index for all platforms, then of the manifest. Empty if the archive has none. */
  readonly digests: readonly string[];
  /** Digests of manifests that an engine wrote. No registry has them, but the containerd image store uses them as image IDs. */
  readonly localDigests?: readonly string[];
  /** Digest of the configuration, which is the image ID on the classic image store. */
  readonly id: string;
  /** E.g. `linux/amd64`. */
  readonly platform: string;
  /** Paths in the archive. */
  readonly config: string;
  readonly layers: readonly string[];
  /** The first of these paths that the archive does not have. Such an image can't be loaded. */
  readonly missing?: string | undefined;
}

export interface ArchiveTexts {
  readonly texts: ReadonlyMap<string, string>;
  readonly files: ReadonlySet<string>;
  /** Link targets: older engines store a layer only once if images share it. */
  readonly links: ReadonlyMap<string, string>;
}

interface Descriptor {
  readonly digest: string;
  readonly mediaType?: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

interface Manifest {
  readonly manifests?: readonly Descriptor[];
  readonly config?: Descriptor;
  readonly layers?: readonly Descriptor[];
}

interface Saved {
  readonly Config: string;
  readonly RepoTags: readonly string[] | null;
  readonly Layers: readonly string[];
}

export const describeMissing = (path: string): string =>
  `${path.replace(/^blobs\/sha256\/(\w{12})\w+$/, 'the blob $1')} is missing. The containerd image store leaves out a layer if another image has it with a different compression`;

/** @returns also the incomplete images @throws if it is no archive of images */
export function imagesIn(archive: ArchiveTexts): readonly ArchivedImage[] {
  const { texts, files } = archive;
  if (!texts.has('manifest.json') && !texts.has('index.json'))
    throw new Error('it has no manifest.json and no index.json, so it is not a `docker save` archive');
  const found = new Map<string, ArchivedImage>();
  for (const image of [...savedImages(archive), ...layoutImages(archive)]) {
    const same = found.get(image.id);
    const missing = [image.config, ...image.layers].find((path) => !files.has(path));
    found.set(image.id, {
      ...(same && missing !== undefined ? same : { ...image, missing }),
      names: union(same?.names, image.names),
      digests: union(same?.digests, image.digests),
      localDigests: union(same?.localDigests, image.localDigests),
    });
  }
  if (found.size === 0) throw new Error('it is truncated: every image is missing');
  return [...found.values()];
}

const union = (one: readonly string[] = [], other: readonly string[] = []): string[] => [
  ...new Set([...one, ...other]),
];

function savedImages({ texts, links }: ArchiveTexts): ArchivedImage[] {
  return parse<readonly Saved[]>(texts, 'manifest.json', []).map(({ Config, RepoTags, Layers }) => ({
    names: (RepoTags ?? []).flatMap(nameIn),
    digests: [],
    ...describe(texts, Config),
    layers: Layers.map((path) => links.get(path) ?? path),
  }));
}

function layoutImages({ texts }: ArchiveTexts): ArchivedImage[] {
  const visit = (
    manifest: Manifest,
    names: readonly string[],
    digests: readonly string[],
  ): ArchivedImage[] => {
    const { manifests = [], config, layers = [] } = manifest;
    const below = manifests.flatMap((one) => {
      const next = parse<Manifest>(texts, pathOf(one), {});
      return visit(next, [...names, ...namesOf(one)], [...digests, one.digest]);
    });
    // Builders store provenance as a manifest beside the image.
    if (!config || layers.some(({ mediaType }) => mediaType?.includes('in-toto'))) return below;
    const image: ArchivedImage = {
      names,
      ...(isOfRegistry(layers) ? { digests } : { digests: [], localDigests: digests }),
      ...describe(texts, pathOf(config)),
      layers: layers.map(pathOf),
    };
    return [...below, image];
  };
  return visit(parse<Manifest>(texts, 'index.json', {}), [], []);
}

/** Engines with unpacked images write new manifests, whose uncompressed layers no registry has. */
const isOfRegistry = (layers: readonly Descriptor[]): boolean =>
  layers.length > 0 && layers.every(({ mediaType = '' }) => /[+.](gzip|zstd)$/.test(mediaType));

const pathOf = ({ digest }: Descriptor): string => `blobs/${digest.replace(':', '/')}`;

/** `ref.name` may only be a tag, which does not identify an image. */
function namesOf({ annotations = {} }: Descriptor): string[] {
  const written = annotations['io.containerd.image.name'] ?? annotations['org.opencontainers.image.ref.name'];
  return written?.includes(':') ? nameIn(written) : [];
}

/** Skips names that are invalid in a compose file. */
function nameIn(written: string): string[] {
  try {
    return [fullName(parseImageName(written))];
  } catch {
    return [];
  }
}

function describe(texts: ArchiveTexts['texts'], config: string) {
  const { os = 'linux', architecture = 'unknown' } = parse<{ os?: string; architecture?: string }>(
    texts,
    config,
    {},
  );
  return { id: `sha256:${sha256(texts.get(config) ?? config)}`, platform: `${os}/${architecture}`, config };
}

function parse<T>(texts: ArchiveTexts['texts'], path: string, missing: T): T {
  const text = texts.get(path);
  if (text === undefined) return missing;
  try {
    return JSON.parse(text) as T;
  } catch (cause) {
    throw new Error(`${path} is damaged`, { cause });
  }
}
