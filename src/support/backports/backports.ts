// What this program needs and Node.js 20 lacks. Nothing here changes a global: the library also runs in the processes of its users.
export { groupBy, iterate } from './collections.ts';
export { AsyncDisposableStack } from './disposable-stack.ts';
export { fetchWithProxy } from './fetch.ts';
export { globSync } from './glob.ts';
export { createZstdCompress, createZstdDecompress } from './zstd.ts';

export interface Resolvers<T> {
  readonly promise: Promise<T>;
  readonly resolve: (value: T | PromiseLike<T>) => void;
  readonly reject: (reason?: unknown) => void;
}

/** As `Promise.withResolvers`. */
export function withResolvers<T>(): Resolvers<T> {
  let settle!: Omit<Resolvers<T>, 'promise'>;
  const promise = new Promise<T>((resolve, reject) => (settle = { resolve, reject }));
  return { promise, ...settle };
}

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
