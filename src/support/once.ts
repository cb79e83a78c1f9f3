// Work that several callers wait for, and that is done once.

/** Returns a function that starts the work at its first call. Work that has failed, or was interrupted, is started again. */
export function once<T>(work: () => Promise<T>): () => Promise<T> {
  let started: Promise<T> | undefined;
  return () =>
    (started ??= work().catch((error: unknown) => {
      started = undefined;
      throw error;
    }));
}
