// For more items than an array should hold. An iterator alone would be empty for its second reader.

/** @param begin is called for each reader */
export const reiterable = <T>(begin: () => Iterator<T>): Iterable<T> => ({ [Symbol.iterator]: begin });
