// Finds the new row or file with which a starting application may have replaced a missing one.
import { posix } from 'node:path';
import type { Item } from '../../../../../model/item.ts';
import { compare, type Versions } from '../../compare/compare.ts';

/** `beside`: in the same directory or table. `numbered`: a file whose name differs only in a number, as `000015.log` from `000012.log`. */
export type FindSuccessor = (missing: Item, how: keyof typeof GROUPS) => boolean;

const GROUPS = {
  beside: ({ kind, name }: Item): string | undefined => (kind === 'file' ? posix.dirname(name) : name),
  numbered: ({ kind, name }: Item): string | undefined =>
    kind === 'file'
      ? posix.join(posix.dirname(name), posix.basename(name).replaceAll(/\d[\da-f]*/g, '0'))
      : undefined,
};

/** Each new row or file accounts for one that is missing. */
export async function findSuccessors(versions: Versions): Promise<FindSuccessor> {
  const added = { beside: new Map<string, number>(), numbered: new Map<string, number>() };
  const change = (item: Item, how: keyof typeof GROUPS, by: number): boolean => {
    const group = GROUPS[how](item);
    if (group === undefined) return false;
    const left = (added[how].get(group) ?? 0) + by;
    if (left >= 0) added[how].set(group, left);
    return left >= 0;
  };
  await compare({ ...versions, after: undefined, unseeded: undefined }, {}, ({ item, outcome, count }) => {
    if (outcome !== 'extra' || (item.kind !== 'file' && item.kind !== 'row')) return;
    change(item, 'beside', count);
    change(item, 'numbered', count);
  });
  return (missing, how) => change(missing, how, -1);
}
