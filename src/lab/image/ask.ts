// Asks for the images of recipes before anything is pulled or built: for a run, and for `doctor`.
import type { EngineInfo } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { ignoreNotFound } from '../engine/errors.ts';
import type { ImageRecipe } from '../lab.ts';
import { askFor, type Availability, type Unavailable } from './availability.ts';
import { baseOf, canBuildImages, localReference, registryReference } from './images.ts';
import { otherPlatform, platformOf } from './platform.ts';

/** Asks an engine for an image, and its registry for what that needs to get it. Downloads nothing. */
export async function askForRecipe(
  engine: Engine,
  info: EngineInfo,
  recipe: ImageRecipe,
): Promise<Availability> {
  const platform = platformOf(info.Architecture);
  for (const reference of [registryReference(recipe), localReference(recipe)]) {
    const existing = await ignoreNotFound(engine.images.inspect(reference));
    if (!existing) continue;
    const other = otherPlatform(existing, platform);
    if (other === undefined) return { state: 'in the engine' };
    const reason = `the local image is for ${other}, but the engine runs on ${platform}`;
    return { state: 'unavailable', reference, reason, failure: 'other-processor' };
  }
  const answer = await askFor(engine, info, baseOf(recipe));
  return answer.state === 'unavailable' ? { ...answer, loadedAs: registryReference(recipe) } : answer;
}

/** Which of these an engine neither has nor can get. Root on Linux builds them instead. */
export async function findUnavailable(
  engine: Engine,
  info: EngineInfo,
  recipes: readonly ImageRecipe[],
): Promise<Unavailable[]> {
  if (canBuildImages()) return [];
  const answers = await Promise.all(recipes.map((recipe) => askForRecipe(engine, info, recipe)));
  return answers.filter((answer) => answer.state === 'unavailable');
}
