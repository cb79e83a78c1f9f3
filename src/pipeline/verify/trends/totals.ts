// Adds up what was counted of a database or volume, for its row in the report.
import { AMOUNTS, type Counted, type Retained } from '../../../model/contents.ts';
import type { DataFact } from '../../../model/data.ts';
import type { Compared } from './compared.ts';
import { total } from './count-files.ts';

/** Earlier backups in the trend. */
const HISTORY = 13;

/** Returns undefined if only the size of the backup is known. */
export function totalsOf(
  { of, now, before, production }: Compared,
  retained: Retained | undefined,
): DataFact | undefined {
  const kind = (['tables', 'folders', 'objects'] as const).find((one) => now.amounts[one]);
  if (kind === undefined) return undefined;
  const countIn = ({ amounts }: Pick<Counted, 'amounts'>): number | undefined =>
    amounts[kind] && Math.round(total(amounts[kind]));
  const history = before
    .flatMap((one) => {
      const count = countIn(one);
      return count === undefined ? [] : { takenAt: one.takenAt, count };
    })
    .slice(-HISTORY);
  const inProduction = production && countIn(production);
  const last = history.at(-1);
  const expected =
    inProduction === undefined
      ? last && { count: last.count, from: 'previous backup' as const }
      : { count: inProduction, from: 'production' as const };
  return {
    name: of,
    unit: now.words?.unit ?? (kind === 'objects' ? 'keys' : AMOUNTS[kind]),
    restored: countIn(now) ?? 0,
    ...(kind === 'tables' && !now.words && { tables: Object.keys(now.amounts.tables ?? {}).length }),
    ...(kind === 'folders' && { bytes: total(now.amounts.bytes) }),
    ...(expected && { expected }),
    ...(last && { history }),
    ...(retained && { backups: { count: retained.backups, oldestAt: retained.oldestAt } }),
  };
}
