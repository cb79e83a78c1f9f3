// What this program needs and Node.js 20 lacks. The polyfills change no global: the library also runs in the processes of its users.
import PureStack from 'core-js-pure/es/async-disposable-stack/index.js';
import pureGroupBy from 'core-js-pure/es/map/group-by.js';
import pureWithResolvers from 'core-js-pure/es/promise/with-resolvers.js';

export { fetchWithProxy } from './fetch.ts';
export { globSync } from './glob.ts';
export { iterate } from './collections.ts';
export { createZstdCompress, createZstdDecompress } from './zstd.ts';

export const AsyncDisposableStack: AsyncDisposableStackConstructor = PureStack;
export type AsyncDisposableStack = globalThis.AsyncDisposableStack;

/** As `Map.groupBy`. core-js-pure returns a class of its own. */
export const groupBy = <K, T>(items: Iterable<T>, keyOf: (item: T, index: number) => K): Map<K, T[]> =>
  new Map(pureGroupBy(items, keyOf));

export interface Resolvers<T> {
  readonly promise: Promise<T>;
  readonly resolve: (value: T | PromiseLike<T>) => void;
  readonly reject: (reason?: unknown) => void;
}

/** As `Promise.withResolvers`. */
export const withResolvers = <T>(): Resolvers<T> => pureWithResolvers.call(Promise) as Resolvers<T>;

/** Returns the file of each function that is running, as a path or URL. The first is that of the caller. */
export function callingFiles(count: number): string[] {
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.stackTraceLimit = count;
    Error.prepareStackTrace = (_, sites) => sites.map((site) => site.getFileName() ?? '');
    const trace: { stack?: string[] } = {};
    Error.captureStackTrace(trace, callingFiles);
    return trace.stack ?? [];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** As `URL.parse`, which the oldest Node.js that runs the file of `swarm bundle` lacks. */
export const parseUrl = (text: string): URL | null => (URL.canParse(text) ? new URL(text) : null);
