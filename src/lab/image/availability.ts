// Asks an engine and its registry for images before anything is pulled or built, and says what brings those that can't be had.
import { knowNames } from '../../support/redaction/names.ts';
import { seconds } from '../../support/clock.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import type { EngineInfo } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { ignoreNotFound } from '../engine/errors.ts';
import { type PullFailure, pullFailure } from '../named/pull-failure.ts';
import type { MissingImage } from '../lab.ts';
import { platformOf } from './platform.ts';
import { isOffline, requireOnline } from '../named/offline.ts';

/** A registry that is slow may still do for a pull. */
const ANSWER_LIMIT = seconds(8);

/** An image that a pull would not bring. */
export interface Unavailable {
  /** As it is pulled. */
  readonly reference: string;
  /** The name under which the engine would have it, if that is another. */
  readonly loadedAs?: string;
  readonly reason: string;
  readonly failure: PullFailure;
}

export type Availability =
  | { readonly state: 'in the engine' | 'in the registry' }
  /** Only a pull can tell. */
  | { readonly state: 'unknown'; readonly reason: string }
  | ({ readonly state: 'unavailable' } & Unavailable);

/** Downloads nothing. @param info of the same engine */
export async function askFor(
  engine: Engine,
  info: EngineInfo,
  reference: string,
  platform = platformOf(info.Architecture),
): Promise<Availability> {
  knowNames([reference]);
  const existing = await ignoreNotFound(engine.images.inspect(reference));
  return existing ? { state: 'in the engine' } : askRegistry(engine, info, reference, platform);
}

async function askRegistry(
  engine: Engine,
  info: EngineInfo,
  reference: string,
  platform: string,
): Promise<Availability> {
  const unavailable = (reason: string, failure: PullFailure): Availability => ({
    state: 'unavailable',
    reference,
    reason,
    failure,
  });
  try {
    requireOnline();
    const { Platforms } = await engine.withLimit(ANSWER_LIMIT).images.inspectInRegistry(reference);
    const offered = (Platforms ?? []).map(({ os, architecture }) => `${os}/${architecture}`);
    // Engines pull an image for a single processor anywhere: the machine may emulate it.
    if (offered.length > 1 && !offered.includes(platform))
      return unavailable(
        `the registry has this image only for ${offered.join(', ')}, not for ${platform}`,
        'other-processor',
      );
    return { state: 'in the registry' };
  } catch (error) {
    const reason = reasonOf(error);
    const failure = pullFailure(error);
    const hasMirrors = (info.RegistryConfig?.Mirrors ?? []).length > 0;
    // Not every engine can ask. Older engines ask only the first mirror, while a pull goes on to the registry.
    const isKnown = failure !== 'other' && !(failure === 'refused' && hasMirrors);
    return isKnown ? unavailable(reason, failure) : { state: 'unknown', reason };
  }
}

/** Asks the registry for an image that the engine has. @returns why it refuses; undefined if it has the image, or can't be asked */
export async function whyGone(
  engine: Engine,
  info: EngineInfo,
  reference: string,
): Promise<string | undefined> {
  const answer = await askRegistry(engine, info, reference, platformOf(info.Architecture));
  return answer.state === 'unavailable' && answer.failure === 'refused' ? answer.reason : undefined;
}

/** Says how to get images that failed in this way. @param loadable their names in the engine */
export function howToGet(
  failure: PullFailure,
  references: readonly string[],
  loadable: readonly string[] = references,
): string {
  switch (failure) {
    case 'limited':
      return `Log in with \`${loginTo(references)}\`, because the registry has a higher pull limit for signed-in users.`;
    case 'refused':
      return `Log in with \`${loginTo(references)}\`, or correct the image name.`;
    case 'other-processor':
      return "Get the image for the engine's CPU architecture (`docker pull --platform …`, `docker buildx build --platform …`), or use --engine to select an engine that can run the image.";
    default:
      return [
        isOffline()
          ? 'Run the command without --offline, and without SWARM_DRILL_OFFLINE.'
          : 'Check that the Docker engine can reach the registry.',
        'Or run the drill once on a machine with registry access, and save the images there with',
        `\`docker save --output images.tar ${loadable.join(' ')}\`. Then load the file here with \`docker load --input images.tar\`.`,
        ...(references.every((reference) => loadable.includes(reference))
          ? []
          : ['The swarm-drill/* images in that command contain the missing base images.']),
      ].join(' ');
  }
}

/** Docker Hub needs no name. */
function loginTo([reference = '']: readonly string[]): string {
  const [host = '', ...rest] = reference.split('/');
  return rest.length > 0 && /[.:]|^localhost$/.test(host) ? `docker login ${host}` : 'docker login';
}

/** One error for everything that is missing. @param named by users */
export function unavailableError(
  missing: readonly Unavailable[],
  named: readonly MissingImage[] = [],
): DrillError {
  const groups = [...Map.groupBy(missing, ({ failure }) => failure)];
  const namesOf = (group: readonly Unavailable[]): string[] => group.map(({ reference }) => reference);
  const reason = [
    ...groups.map(([, group]) => `${namesOf(group).join(', ')} (${group[0]?.reason})`),
    ...named.map((one) => `${one.name} (${one.reason})`),
  ].join('; ');
  const hints = groups.map(([failure, group]) =>
    howToGet(
      failure,
      namesOf(group),
      group.map(({ reference, loadedAs = reference }) => loadedAs),
    ),
  );
  return new DrillError(`the engine is missing images and cannot get them: ${reason}`, {
    code: 'no-image',
    hint: [...new Set([...hints, ...named.flatMap(({ hint }) => hint ?? [])])].join(' '),
  });
}
