// Compares the readings of one database.
import type { Reading } from '../../../../databases/common/reading.ts';
import type { Observation } from '../../../../model/check.ts';
import type { Item, ItemKind } from '../../../../model/item.ts';
import { observed, unproven } from '../../../../model/observation.ts';
import { withoutSecrets } from '../../../../support/redaction/names.ts';
import type { Policy } from './aspects.ts';
import { compare } from './compare.ts';
import { Tally } from './tally.ts';
import { found } from './wording.ts';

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

/** An application may use extensions of its own, without which its database file is unreadable. An exact copy is good all the same. */
export const compareUnreadable = (
  error: string,
  bytes: string | undefined,
  restored: readonly (string | undefined)[],
): Observation =>
  bytes !== undefined && restored.includes(bytes)
    ? observed({
        compared: 1,
        differences: [],
        detail: 'its rows cannot be read, but its bytes are unchanged',
      })
    : unproven(found('baseline-unreadable', { error: withoutSecrets(error) }));

/** @param database its name in a sentence */
export function unreadable(database: string, error: string): Observation {
  const fault = found('database-unreadable', { database, error: withoutSecrets(error) });
  return observed({ compared: 1, differences: [fault], detail: fault });
}
