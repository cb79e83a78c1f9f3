// Up to 0.4.0, an attempt saved the files of a container as an image. The restore that it began may still be unfinished.
import { sha256 } from '../../support/sha256.ts';

/** The repository of those images. */
export const LAYERS = 'swarm-drill-aside';

/** A tag has at most 128 characters. */
const LONGEST_NAME = 90;

/** Returns the tag of the image in which an attempt saved a container. A long name was truncated, since 0.4.0 with its hash at the end. */
export function findLayerImage(
  tags: readonly string[],
  container: string,
  attempt: string,
): string | undefined {
  const hash = `-${sha256(container).slice(0, 12)}`;
  return [container.slice(0, LONGEST_NAME - hash.length) + hash, container.slice(0, LONGEST_NAME)]
    .map((name) => `${LAYERS}:${name}-${attempt}`)
    .find((image) => tags.includes(image));
}
