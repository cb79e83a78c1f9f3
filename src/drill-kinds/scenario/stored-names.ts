// Gives restored parts unique names, because results are kept by name. A volume may have the name of a service,
// and a drill may restore several parts into the same volume or database.
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { RestoredData, RestoredEntry } from '../../pipeline/restore/restored-data.ts';

/** A part of a stored backup, with the result of its restore. */
export interface RestoredPart extends StoredTarget {
  readonly entry: RestoredEntry | undefined;
}

export interface RestoredParts {
  readonly stored: readonly StoredTarget[];
  readonly data: RestoredData;
}

/** A volume whose name is taken gets its full name. Names that are still equal are numbered. */
export function withDistinctNames<T extends StoredTarget>(stored: readonly T[]): T[] {
  const ofServices = stored.flatMap(({ target }) => (target.kind === 'files' ? [] : target.name));
  const taken = new Set<string>();
  return stored.map((one) => {
    const { target } = one;
    const base = target.kind === 'files' && ofServices.includes(target.name) ? target.source : target.name;
    let name = base;
    for (let number = 2; taken.has(name); number++) name = `${base} (${number})`;
    taken.add(name);
    return { ...one, target: { ...target, name } };
  });
}

export const listParts = (stored: readonly StoredTarget[], { entries }: RestoredData): RestoredPart[] =>
  stored.map((one) => ({ ...one, entry: entries.get(one.target.name) }));

/** Adds parts that were restored separately. */
export function joinParts({ stored, data }: RestoredParts, others: readonly RestoredPart[]): RestoredParts {
  if (others.length === 0) return { stored, data };
  const all = withDistinctNames([...others, ...listParts(stored, data)]);
  const entries = new Map(all.flatMap(({ target, entry }) => (entry ? [[target.name, entry] as const] : [])));
  return { stored: all, data: { ...data, entries } };
}
