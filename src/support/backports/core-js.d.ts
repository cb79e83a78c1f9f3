// core-js has no types.

declare module 'core-js/modules/*';

declare module 'core-js-pure/es/async-disposable-stack/index.js' {
  export default AsyncDisposableStack;
}

declare module 'core-js-pure/es/map/group-by.js' {
  export default function <K, T>(
    items: Iterable<T>,
    keyOf: (item: T, index: number) => K,
  ): Iterable<[K, T[]]>;
}

declare module 'core-js-pure/es/promise/with-resolvers.js' {
  export default function (this: PromiseConstructor): unknown;
}
