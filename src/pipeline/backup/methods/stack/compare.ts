// How objects of a swarm differ from what they should be, one sentence for each difference.
import { listDifferences } from '../../../../lab/swarm/differences.ts';

/** @param what begins each sentence. The bytes of a config do not belong in an error. */
export const differencesOf = (what: string, desired: unknown, now: unknown): string[] =>
  listDifferences(desired, now).map(
    (where) => `${what}${where.startsWith('.Data:') ? ': its bytes differ' : where}`,
  );

/**
 * Compares each object of `desired` with the one of the same name.
 * @param toComparable is also given the desired object, which may leave something open
 */
export const findShortfalls = <T>(
  kind: string,
  desired: Iterable<readonly [name: string, object: T]>,
  now: ReadonlyMap<string, T>,
  toComparable: (object: T, desired: T) => unknown = (object) => object,
): string[] =>
  [...desired].flatMap(([name, object]) => {
    const found = now.get(name);
    if (found === undefined) return [`no ${kind} ${name}`];
    return differencesOf(`${kind} ${name}`, toComparable(object, object), toComparable(found, object));
  });

export const byName = <T extends { readonly Name: string }>(objects: readonly T[]): ReadonlyMap<string, T> =>
  new Map(objects.map((one) => [one.Name, one]));
