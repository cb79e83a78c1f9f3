// The images that a TypeScript drill needs for its runbook. They are loaded before any of the drill's functions
// runs, so their names are taken from its source code.
import { managerWith } from '../../lab/image/recipes.ts';
import type { ImageRecipe } from '../../lab/lab.ts';

export interface NeededImages {
  readonly recipes: readonly ImageRecipe[];
  /** The images in `pulls`. */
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
