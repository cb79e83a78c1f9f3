import type { Aftermath, Reversible } from '../../model/disaster.ts';

/**
 * Combines several disasters, already caused in this order, into one. Its survivors are those of the last. `undo` exists if all of them
 * have it: it reverses the last one first, goes on after a failure, and then throws the first error.
 */
export function combine<S>(...failures: readonly [...Reversible<unknown>[], Reversible<S>]): Reversible<S>;
export function combine<S>(...failures: readonly [...Aftermath<unknown>[], Aftermath<S>]): Aftermath<S>;
export function combine<S>(...failures: readonly [...Aftermath<unknown>[], Aftermath<S>]): Aftermath<S> {
  const last = failures[failures.length - 1] as Aftermath<S>;
  const combined = { proof: failures.flatMap(({ proof }) => proof), survivors: last.survivors };
  const reversible = failures.filter((failure): failure is Reversible<unknown> => 'undo' in failure);
  if (reversible.length < failures.length) return combined;
  return {
    ...combined,
    undo: async (): Promise<void> => {
      const errors: unknown[] = [];
      // Go on after a failure: a node that does not thaw is no reason to leave the network cut.
      for (const failure of reversible.toReversed())
        await failure.undo().catch((error: unknown) => errors.push(error));
      if (errors.length > 0) throw errors[0];
    },
  } as Reversible<S>;
}
