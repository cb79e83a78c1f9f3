// Numbers a name that is already in use.

/** Returns `base`, or else the first of `base-2`, `base-3` and so on that is not taken. */
export function freeName(base: string, taken: ReadonlySet<string>): string {
  let name = base;
  for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
  return name;
}
