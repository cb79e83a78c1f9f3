// Compares the readings of one database.
import type { Reading } from '../../../../databases/common/reading.ts';
import type { Item, ItemKind } from '../../../../model/item.ts';
import type { Policy } from './aspects.ts';
import { compare } from './compare.ts';
import { Tally } from './tally.ts';

export const ROWS: readonly ItemKind[] = ['table', 'row', 'counter'];

/** For a drill whose data does not change during the backup. @param kinds default: all */
export async function compareDatabase(
  before: Reading,
  restored: Reading | undefined,
  policy: Policy,
  kinds?: readonly ItemKind[],
): Promise<Tally> {
  const tally = new Tally();
  // The definitions tell which objects are missing as a whole.
  const isNeeded = ({ kind }: Item): boolean => kind === 'definition' || (kinds?.includes(kind) ?? true);
  await compare(
    { before: [before.items.filter(isNeeded)], restored: [restored?.items.filter(isNeeded) ?? []] },
    policy,
    (judged) => {
      if (kinds?.includes(judged.item.kind) ?? true) tally.take(judged);
    },
  );
  return tally;
}
