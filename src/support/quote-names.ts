// Lists of names in messages.

/** Returns e.g. `"web", "db"`. */
export const quoteNames = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(', ');
