// Numbers of things.

/** Returns e.g. `1 node` or `3 nodes`. @param plural where an s is not enough */
export const count = (number: number, noun: string, plural = `${noun}s`): string =>
  `${number} ${number === 1 ? noun : plural}`;

/** Returns the singular of a regular plural: `file` for `files`, `repository` for `repositories`. */
export const singularOf = (plural: string): string =>
  plural
    .split(' and ')
    .map((noun) => noun.replace(/ies$/, 'y').replace(/s$/, ''))
    .join(' or ');

/** Returns how long each list is, by its name. */
export const countEach = (lists: Readonly<Record<string, readonly unknown[]>> = {}): Record<string, number> =>
  Object.fromEntries(Object.entries(lists).map(([name, list]) => [name, list.length]));
