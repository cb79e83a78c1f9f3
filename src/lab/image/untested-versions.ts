// Node images for engine versions that swarm-drill does not list: Docker's official image, by its tag. Debian has none to build them from.
import { reasonOf } from '../../support/errors.ts';
import type { EngineVersion, ImageFact, MissingEngine } from '../lab.ts';
import type { ImageLoad, ImageSource } from '../named/find.ts';
import { parseImageName } from '../named/name.ts';
import { isOffline } from '../named/offline.ts';
import { type PullFailure, pullFailure } from '../named/pull-failure.ts';
import { howToGet } from './availability.ts';
import { nodeRole } from './engine-versions.ts';
import { isTested } from '../../support/engine-version.ts';

interface PulledVersions {
  readonly loads: ImageLoad[];
  readonly images: ImageFact[];
  /** A missing version only affects the drills that need it. */
  readonly missing: MissingEngine[];
}

/** Skips the tested versions. */
export async function pullUntested(
  versions: readonly EngineVersion[],
  source: ImageSource,
): Promise<PulledVersions> {
  const pulled: PulledVersions = { loads: [], images: [], missing: [] };
  for (const version of versions.filter((one) => !isTested(one))) {
    const image = `docker:${version}-dind`;
    try {
      const load = await source.pull(parseImageName(image));
      pulled.loads.push(load);
      // No real recovery needs this image, so it does not matter whether its registry still has it.
      pulled.images.push(
        ...load.images.map(({ gone: _, ...fact }) => ({ ...fact, role: nodeRole(version) })),
      );
    } catch (error) {
      const reason = `pulling ${image} failed (${reasonOf(error)})`;
      pulled.missing.push({ version, reason, hint: howToPull(image, pullFailure(error)) });
    }
  }
  return pulled;
}

function howToPull(image: string, failure: PullFailure): string {
  if (isOffline()) return 'Run the drill without --offline, so that swarm-drill can pull the image.';
  if (failure === 'limited') return howToGet(failure, [image]);
  return failure === 'unreachable'
    ? 'Check that Docker Hub or its mirror can be reached, and run the drill again.'
    : `Check that the image ${image} exists: https://hub.docker.com/_/docker lists the tags.`;
}
