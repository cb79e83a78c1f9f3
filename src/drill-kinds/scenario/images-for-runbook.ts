// What a drill in TypeScript needs to follow a runbook. Images are loaded before any of its functions runs, so its own text has to say which.
import { managerWith } from '../../lab/image/recipes.ts';
import type { ImageRecipe } from '../../lab/lab.ts';

export interface NeededImages {
  readonly recipes: readonly ImageRecipe[];
  /** Those of `pulls`. */
  readonly names: readonly string[];
}

/** @param drill the text of its file */
export function imagesForRunbook(drill: string): NeededImages {
  if (!/\.runbook\(/.test(drill)) return { recipes: [], names: [] };
  const packages = listsIn(drill, 'packages');
  return {
    recipes: (packages.length > 0 ? packages : [[]]).map(managerWith),
    names: listsIn(drill, 'pulls').flat(),
  };
}

const listsIn = (drill: string, field: string): string[][] =>
  [...drill.matchAll(new RegExp(String.raw`\b${field}:\s*(\[[^\]]*\]|(['"\x60])[^'"\x60]+\2)`, 'g'))].map(
    ([, list = '']) => [...list.matchAll(/(['"`])(.+?)\1/g)].map(([, , name = '']) => name),
  );
