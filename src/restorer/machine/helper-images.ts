// The images that a restore needs for itself on a real engine. Those that it has brought go at its end.
import type { Engine } from '../../lab/engine/engine.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import {
  baseOf,
  ensureImage,
  findImage,
  localReference,
  registryReference,
  toolsRecipe,
} from '../../lab/image/images.ts';
import type { ImageFact, ImageRecipe } from '../../lab/lab.ts';
import { CACHE_LABEL } from '../../lab/labels.ts';
import { saveImage } from '../../lab/named/save.ts';
import { makeOurs, usesOf } from '../../lab/uses.ts';
import { once } from '../../support/once.ts';

/** A plan needs only a shell and `find`: nobody has to wait for the build of the tools before being asked. */
const SHELL: ImageRecipe = { ...toolsRecipe, registry: baseOf(toolsRecipe) };

/** What the steps of a restore need of them. */
export type ToolImages = Pick<
  HelperImages,
  'areNeeded' | 'shell' | 'provide' | 'copyFrom' | 'leave' | 'remove'
>;

export class HelperImages {
  /** Set while a restore is unfinished on the engine: its next attempt needs them. */
  areNeeded = false;
  readonly #engine: Engine;
  readonly #recipes = new Set([toolsRecipe]);

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Returns the name of an image with Debian's basic programs. @throws DrillError `no-image` */
  readonly shell = once(async (): Promise<string> => {
    const there =
      (await findImage(this.#engine, SHELL, 'registry')) ??
      (await findImage(this.#engine, toolsRecipe, 'registry'));
    return (there ?? (await ensureImage(this.#engine, SHELL, 'registry'))).reference;
  });

  /** Pulls or builds the tools, and these images. @throws DrillError `no-image` */
  async provide(others: readonly ImageRecipe[]): Promise<readonly ImageFact[]> {
    for (const recipe of others) this.#recipes.add(recipe);
    const facts: ImageFact[] = [];
    for (const recipe of this.#recipes) facts.push(await ensureImage(this.#engine, recipe, 'registry'));
    return facts;
  }

  /** @param images what `provide` has returned for these recipes on the other engine */
  async copyFrom(
    other: Engine,
    recipes: readonly ImageRecipe[],
    images: readonly ImageFact[],
  ): Promise<void> {
    const engine = this.#engine;
    for (const recipe of recipes) this.#recipes.add(recipe);
    const isAlike = (await other.info()).Architecture === (await engine.info()).Architecture;
    if (!isAlike) await this.provide(recipes);
    for (const { reference } of images)
      if (!(await ignoreNotFound(engine.images.inspect(reference))))
        await makeOurs(engine, reference, async () => engine.images.load(await saveImage(other, reference)));
  }

  /** Makes the image the user's: neither this restore nor `clean` removes it. */
  async leave(image: string): Promise<void> {
    for (const { Name } of await usesOf(this.#engine, `image ${image}`))
      await ignoreNotFound(this.#engine.volumes.remove(Name));
  }

  /** Leaves an image that a container uses, and all of them on an engine that also runs drills. */
  async remove(): Promise<void> {
    if (this.areNeeded) return;
    const cached = await this.#engine.volumes.list({ label: [CACHE_LABEL] });
    if (cached.some(({ Labels }) => Labels?.[CACHE_LABEL] !== 'use')) return;
    const names = [registryReference, localReference, baseOf].flatMap((nameOf) =>
      [...this.#recipes].map(nameOf),
    );
    for (const image of new Set(names))
      if ((await usesOf(this.#engine, `image ${image}`)).length > 0)
        await ignoreNotFound(this.#engine.images.remove(image)).then(
          () => this.leave(image),
          () => undefined,
        );
  }
}
