// Finds in the rows of a dump the column whose times show until when the application has written. A dump of a replica that has stopped is new,
// and its rows are not.

/** A column with times, to ask the restored database for. */
export interface TimeColumn {
  readonly table: string;
  readonly database: string | undefined;
  readonly column: string;
  /** Undefined if the rows were not read. */
  readonly written?: Written;
}

interface Written {
  /** The last day with a row, in days since 1970. */
  readonly lastDay: number;
  /** The most days between two days with rows, in the year up to then. */
  readonly pause: number;
  /** Days from the first to the last row of that year. */
  readonly history: number;
}

type ReadColumn = TimeColumn & { readonly written: Written };

export interface TableRef {
  readonly name: string;
  readonly database: string | undefined;
}

export const DAY_MS = 86_400_000;
/** A long weekend. */
const QUIET_DAYS = 4;
/** A company's holidays. */
const HOLIDAYS = 21;
/** Times that say nothing about the last write. */
const OTHER_TIMES = /expir|until|due|valid|birth|born|delet|next|sched|publish|release|taken|start|end/i;
/** Numbers are times only in a column that is called so. */
const OF_WRITING = /creat|updat|modif|insert|changed|(?:^`?|_)(?:at|ts|[mc]?time|timestamp)["`]?$/i;

/** Returns the day of a time in ISO form, or of seconds or milliseconds since 1970. */
function dayOf(value: string, column: string): string | number | undefined {
  if (value.charAt(4) === '-')
    return /^\d{4}-\d\d-\d\d[ T]\d\d:/.test(value) ? value.slice(0, 10) : undefined;
  if (!/^1[3-9]\d{8}(?:\d{3})?$/.test(value) || !OF_WRITING.test(column)) return undefined;
  return Math.floor(Number(value.slice(0, 10)) / 86_400);
}

/** Returns after how many days without a new row something is wrong. Only what was written daily, also on two weekends, has no holidays. */
export const quietDaysOf = ({ pause, history }: Written): number =>
  pause === 1 && history >= 14 ? QUIET_DAYS : Math.max(HOLIDAYS, 2 * pause);

/** A column that has had no time in so many rows has none. */
const PATIENCE = 1000;

const SAMPLED_ROWS = 50;

/** A part of a text keeps all of it in memory, and a line of a dump may have megabytes. */
const detached = (value: string): string => Buffer.from(value).toString();

/** Takes the rows of one table. */
export class TableTimes {
  readonly #table: TableRef;
  readonly #columns: readonly string[];
  /** By the number of a column, the days that it has; only of those that may still be times. */
  readonly #days: Map<number, Set<string | number>>;
  #rows = 0;
  /** Values of its first rows that are short enough to name a file. */
  readonly sample: string[] = [];

  constructor(table: TableRef, columns: readonly string[]) {
    this.#table = table;
    this.#columns = columns;
    const usable = [...columns.entries()].filter(([, name]) => !OTHER_TIMES.test(name));
    this.#days = new Map(usable.map(([index]) => [index, new Set()]));
  }

  /** Whether further rows can tell anything. */
  get isOpen(): boolean {
    return this.#days.size > 0 || this.#rows < SAMPLED_ROWS;
  }

  add(values: readonly string[]): void {
    if (this.#rows < SAMPLED_ROWS)
      this.sample.push(...values.filter(({ length }) => length < 500).map(detached));
    const isDecided = ++this.#rows === PATIENCE;
    for (const [index, days] of this.#days) {
      const day = dayOf(values[index] ?? '', this.#columns[index] ?? '');
      if (day !== undefined) days.add(day);
      else if (isDecided && days.size === 0) this.#days.delete(index);
    }
  }

  /** Without those that have times in the future: they are no times of writing. */
  columns(today = Date.now() / DAY_MS): ReadColumn[] {
    return [...this.#days].flatMap(([index, found]) => {
      const numbers = [...found].map((day) => (typeof day === 'number' ? day : Date.parse(day) / DAY_MS));
      const all = numbers.filter(Number.isFinite).sort((a, b) => b - a);
      const [lastDay] = all;
      if (lastDay === undefined || lastDay > today + 1) return [];
      const days = all.filter((day) => lastDay - day <= 365);
      const pause = Math.max(...days.map((day, after) => (days[after - 1] ?? day) - day));
      const { name: table, database } = this.#table;
      const written = { lastDay, pause, history: lastDay - Math.min(...days) };
      return { table, database, column: this.#columns[index] ?? '', written };
    });
  }
}

/**
 * Returns the column that is still written and has the shortest pauses. A table with at most a week of rows is never chosen: it may expire
 * its rows, or be too young to show how long the application rests.
 * @param columns those of the largest table first
 */
export function newestColumn(columns: readonly ReadColumn[]): TimeColumn | undefined {
  const lastWrite = Math.max(...columns.map(({ written }) => written.lastDay));
  return columns
    .filter(({ written: { lastDay, history } }) => history > 7 && lastWrite - lastDay < QUIET_DAYS)
    .sort((a, b) => a.written.pause - b.written.pause)[0];
}
