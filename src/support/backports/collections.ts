// The methods of iterators, which Node.js has since version 22. Unlike there, the result can be iterated more than once.

/** For more items than an array should hold: each one is made when it is asked for. */
export const iterate = <T>(items: Iterable<T>): Lazy<T> => new Lazy(() => items[Symbol.iterator]());

/** Can be iterated as often as what it was made of. */
class Lazy<T> implements Iterable<T> {
  readonly #begin: () => Iterator<T>;

  constructor(begin: () => Iterator<T>) {
    this.#begin = begin;
  }

  [Symbol.iterator](): Iterator<T> {
    return this.#begin();
  }

  map<U>(change: (item: T) => U): Lazy<U> {
    return new Lazy(() => mapped(this, change));
  }

  filter(isWanted: (item: T) => boolean): Lazy<T> {
    return new Lazy(() => filtered(this, isWanted));
  }

  flatMap<U>(change: (item: T) => Iterable<U>): Lazy<U> {
    return new Lazy(() => flattened(this.map(change)));
  }

  take(count: number): Lazy<T> {
    return new Lazy(() => first(this, count));
  }

  toArray(): T[] {
    return [...this];
  }

  find(isWanted: (item: T) => boolean): T | undefined {
    for (const item of this) if (isWanted(item)) return item;
    return undefined;
  }

  some(isWanted: (item: T) => boolean): boolean {
    for (const item of this) if (isWanted(item)) return true;
    return false;
  }

  every(isWanted: (item: T) => boolean): boolean {
    return !this.some((item) => !isWanted(item));
  }
}

function* mapped<T, U>(items: Iterable<T>, change: (item: T) => U): Generator<U> {
  for (const item of items) yield change(item);
}

function* filtered<T>(items: Iterable<T>, isWanted: (item: T) => boolean): Generator<T> {
  for (const item of items) if (isWanted(item)) yield item;
}

function* flattened<T>(lists: Iterable<Iterable<T>>): Generator<T> {
  for (const list of lists) yield* list;
}

/** Asks for no item after the last one. */
function* first<T>(items: Iterable<T>, count: number): Generator<T> {
  let left = count;
  if (left <= 0) return;
  for (const item of items) {
    yield item;
    if (--left === 0) return;
  }
}
