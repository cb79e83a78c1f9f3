// Parses image names as Docker does: https://github.com/distribution/reference
import { usage } from '../../support/errors.ts';

export interface ImageName {
  /** Host and port. Default `docker.io`. */
  readonly registry: string;
  /** In the registry, e.g. `library/postgres`. */
  readonly repository: string;
  readonly tag: string;
  /** `sha256:…`, if the name has one. */
  readonly digest: string | undefined;
  /** The name in nodes: as written, with a tag and without the digest. */
  readonly local: string;
  /** Set if a compose file asks for one: `linux/amd64`. */
  readonly platform?: string | undefined;
}

const DOCKER_HUB = 'docker.io';
const COMPONENT = '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*';
const NAME = new RegExp(
  `^(?<path>(?:[a-zA-Z0-9.-]+(?::\\d+)?/|\\[[0-9a-fA-F:]+\\](?::\\d+)?/)?${COMPONENT}(?:/${COMPONENT})*)` +
    '(?::(?<tag>\\w[\\w.-]{0,127}))?(?:@(?<digest>sha256:[0-9a-f]{64}))?$',
);

/** @throws DrillError `usage` */
export function parseImageName(name: string, platform?: string): ImageName {
  const { path, tag = 'latest', digest } = NAME.exec(name)?.groups ?? {};
  if (path === undefined)
    throw usage(
      `expected the name of an image like postgres:15-alpine, got "${name}"`,
      'Correct the image name in the compose file or the drill file. Image names must be lower-case. If the name contains a variable, check that the variable is set.',
    );
  const [first = '', ...rest] = path.split('/');
  const hasRegistry = rest.length > 0 && (/[.:A-Z]/.test(first) || first === 'localhost');
  const registry = hasRegistry ? first.replace(/^index\.docker\.io$/, DOCKER_HUB) : DOCKER_HUB;
  const inRegistry = hasRegistry ? rest.join('/') : path;
  const isOfficial = registry === DOCKER_HUB && !inRegistry.includes('/');
  return {
    registry,
    repository: isOfficial ? `library/${inRegistry}` : inRegistry,
    tag,
    digest,
    local: `${path}:${tag}`,
    // Without the variant: `linux/arm64/v8`.
    ...(platform !== undefined && { platform: `linux/${platform.replace(/^linux\//, '').split('/')[0]}` }),
  };
}

/** `registry/repository`, however the name was written. */
export const repositoryOf = ({ registry, repository }: ImageName): string => `${registry}/${repository}`;

/** Equal for names that mean the same image in a node. */
export const fullName = (name: ImageName): string => `${repositoryOf(name)}:${name.tag}`;

/**
 * Last part of the repository, e.g. `postgresql`. Accepts any text, since a variable without a value leaves an incomplete name such as
 * `postgres:`.
 */
export const shortNameOf = (image: string): string =>
  image.toLowerCase().replace(/@.*/, '').replace(/.*\//, '').replace(/:.*/, '');
