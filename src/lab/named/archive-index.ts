// Lists the images in an archive from its JSON files: manifest.json in Docker's format, index.json in an OCI layout
// (https://github.com/opencontainers/image-spec/blob/main/image-layout.md). Newer engines write both.
import { sha256 } from '../../support/sha256.ts';
import { fullName, parseImageName } from './name.ts';

export interface ArchivedImage {
  /** Complete, e.g. `docker.io/library/postgres:15-alpine`. */
  readonly names: readonly string[];
  /** Digests in a registry: of the manifest, and of the list for all platforms. Empty if the archive has none. */
  readonly digests: readonly string[];
  /** Digest of the configuration, which engines use as image id. */
  readonly id: string;
  /** E.g. `linux/amd64`. */
  readonly platform: string;
  /** Paths in the archive. */
  readonly config: string;
  readonly layers: readonly string[];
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

/** @returns the complete images @throws if there is none */
export function imagesIn(archive: ArchiveTexts): readonly ArchivedImage[] {
  const { texts, files } = archive;
  if (!texts.has('manifest.json') && !texts.has('index.json'))
    throw new Error('it has no manifest.json and no index.json, so it is not a `docker save` archive');
  const found = new Map<string, ArchivedImage>();
  const lacking = new Set<string>();
  for (const image of [...savedImages(archive), ...layoutImages(archive)]) {
    const missing = [image.config, ...image.layers].find((path) => !files.has(path));
    if (missing !== undefined) {
      lacking.add(missing);
      continue;
    }
    const same = found.get(image.id);
    found.set(image.id, {
      ...image,
      names: [...new Set([...(same?.names ?? []), ...image.names])],
      digests: [...new Set([...(same?.digests ?? []), ...image.digests])],
    });
  }
  if (found.size === 0) throw new Error(`it is truncated: ${[...lacking][0] ?? 'every image'} is missing`);
  return [...found.values()];
}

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
      digests: isOfRegistry(layers) ? digests : [],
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
