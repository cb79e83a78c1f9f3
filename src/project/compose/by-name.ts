// Finds the services and volumes of a stack by name, without a look at all of them each time: a stack may have thousands.

type Named = { readonly name: string; readonly fullName: string };

const indexes = new WeakMap<readonly Named[], ReadonlyMap<string, readonly (readonly [string, Named])[]>>();

/** Returns those that have this name in the compose file, or in the swarm. */
export function allNamed<T extends Named>(all: readonly T[], name: string): T[] {
  let index = indexes.get(all);
  if (!index) {
    const entries = all.flatMap((one) =>
      [...new Set([one.name, one.fullName])].map((key) => [key, one] as const),
    );
    index = Map.groupBy(entries, ([key]) => key);
    indexes.set(all, index);
  }
  return (index.get(name) ?? []).map(([, one]) => one as T);
}

/** Returns the one that has this name in the compose file. */
export const oneNamed = <T extends Named>(all: readonly T[], name: string): T | undefined =>
  allNamed(all, name).find((one) => one.name === name);
