// Finds when the newest row of a restored database was written. The report shows it, and no verdict depends on it.
import type { RowSource, Selection } from '../../../../databases/common/row-source.ts';
import type { Numbers } from '../../../../model/contents.ts';
import { listAllTables, readRows, type Table } from './tables.ts';
import { readTime } from './values.ts';

export interface NewestRecord {
  /** `orders.created_at`. */
  readonly column: string;
  /** In ms since 1970. */
  readonly at: number;
}

const MOST_TABLES = 20;
/** The restored application may already have added some. */
const LAST_ROWS = 200;
/** A table without a numeric key has to be read in full. */
const MOST_SORTED_ROWS = 500_000;
/** A column without a time zone may be ahead of UTC. */
const AHEAD_MS = 14 * 3_600_000;

/**
 * Looks at the last rows of the largest tables. A column with times in the future, such as an expiry date, does not count.
 * @param rows by table @param until ms since 1970: later rows are not from the backup
 */
export async function findNewestRecord(
  source: RowSource,
  rows: Numbers,
  until: number,
): Promise<NewestRecord | undefined> {
  const sizeOf = ({ label }: Table): number => rows[label] ?? 0;
  const tables = (await listAllTables(source))
    .filter((one) => one.times.length > 0 && (one.serial !== undefined || sizeOf(one) <= MOST_SORTED_ROWS))
    .sort((a, b) => sizeOf(b) - sizeOf(a))
    .slice(0, MOST_TABLES);
  if (tables.length === 0) return undefined;
  const selections = tables.map(({ schema, name, serial, times }): Selection => ({
    schema,
    table: name,
    columns: times,
    descendingBy: serial ?? times[0] ?? '',
    limit: LAST_ROWS,
  }));
  const byColumn = new Map<string, number[]>();
  const take = ([index, ...values]: string[]): void => {
    const { label, times = [] } = tables[Number(index)] ?? {};
    for (const [position, name] of times.entries()) {
      const column = `${label}.${name}`;
      byColumn.set(column, [byColumn.get(column) ?? [], readTime(values[position] ?? '') ?? []].flat());
    }
  };
  await source.select(selections, (output) => readRows(output, take), { mayFail: true });
  return [...byColumn]
    .filter(([, times]) => times.every((at) => at <= Date.now() + AHEAD_MS))
    .map(([column, times]) => ({ column, at: Math.max(0, ...times.filter((at) => at <= until)) }))
    .filter(({ at }) => at > 0)
    .sort((a, b) => b.at - a.at)[0];
}
