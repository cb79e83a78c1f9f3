// Reads the columns of tables and the times in their rows from the lines of a dump in SQL.
import { newestColumn, type TableRef, TableTimes, type TimeColumn } from './newest-row.ts';

/** A name keeps the quotes that the dump has given it: `order` is no table without them. */
const NAME = '(?:"[^"]*"|`[^`]*`|[^\\s"`(),;])+';
/** Captures the name of a table. */
export const TABLE = String.raw`(?:public\.)?(${NAME})`;

const NAMES = new RegExp(NAME, 'g');
const CREATE = new RegExp(String.raw`CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?${TABLE} \($`);
const COLUMN = new RegExp(`^ +(?!CONSTRAINT |PRIMARY |UNIQUE |KEY |FULLTEXT |SPATIAL )(${NAME}) (.*)`);
const ROWS = new RegExp(String.raw`^(?:COPY|INSERT INTO) ${TABLE} (?:\(([^)]*)\) )?(?:FROM stdin|VALUES)`);

const keyOf = ({ database, name }: TableRef): string => `${database}.${name}`;

export class DumpTimes {
  /** By table, its columns with their types. */
  readonly #declared = new Map<string, (readonly [name: string, type: string])[]>();
  readonly #tables = new Map<string, TableTimes>();
  #declaring: (readonly [string, string])[] | undefined;
  #current: TableTimes | undefined;

  /** Takes a line that is no row of a COPY. @param database the one that the dump has named last */
  take(line: string, database: string | undefined): void {
    if (line.startsWith('(')) return this.#insert(line);
    const column = this.#declaring && COLUMN.exec(line);
    if (column) return void this.#declaring?.push([column[1] ?? '', column[2] ?? '']);
    const [start = '', name, listed] = ROWS.exec(line) ?? [];
    const created = name === undefined ? CREATE.exec(line.trimEnd())?.[1] : undefined;
    this.#declaring = created === undefined ? undefined : [];
    if (created !== undefined) this.#declared.set(keyOf({ name: created, database }), this.#declaring ?? []);
    if (name === undefined) return void (this.#current = undefined);
    const key = keyOf({ name, database });
    const columns = listed?.match(NAMES) ?? this.#declared.get(key)?.map(([one]) => one) ?? [];
    this.#current = this.#tables.get(key) ?? new TableTimes({ name, database }, columns);
    this.#tables.set(key, this.#current);
    if (start.startsWith('INSERT')) this.#insert(line.slice(start.length));
  }

  takeCopied(row: string): void {
    if (this.#current?.isOpen) this.#current.add(row.split('\t'));
  }

  #insert(rows: string): void {
    for (const values of this.#current?.isOpen ? valuesOf(rows) : []) this.#current?.add(values);
  }

  sampleOf(table: TableRef): readonly string[] {
    return this.#tables.get(keyOf(table))?.sample ?? [];
  }

  /** @param tables the largest first */
  newestIn(tables: readonly TableRef[]): TimeColumn[] {
    const newest = newestColumn(tables.flatMap((table) => this.#tables.get(keyOf(table))?.columns() ?? []));
    return newest ? [newest] : [];
  }

  /** Returns a column of each table that is called like a time of writing. */
  declaredIn(tables: readonly TableRef[]): TimeColumn[] {
    return tables.flatMap((table): TimeColumn[] => {
      const times = (this.#declared.get(keyOf(table)) ?? []).filter(
        ([name, type]) => type.startsWith('timestamp') && /creat|updat|modif|insert|^at$/i.test(name),
      );
      const [column] = times.find(([name]) => /updat|modif/i.test(name)) ?? times[0] ?? [];
      return column === undefined ? [] : [{ table: table.name, database: table.database, column }];
    });
  }
}

const VALUE = /\s*(?:(?:_binary |E)?'([^'\\]*(?:(?:\\.|'')[^'\\]*)*)'|([^,()']*))[^,()]*([,)])/y;

/** Yields the values of each row of an INSERT. @param rows `(1,'a'),(2,'b');` */
function* valuesOf(rows: string): Generator<string[]> {
  for (let at = rows.indexOf('('); at >= 0; at = rows.indexOf('(', at)) {
    const values: string[] = [];
    for (let end = ','; end === ',';) {
      VALUE.lastIndex = values.length === 0 ? at + 1 : at;
      const found = VALUE.exec(rows);
      if (!found) return;
      values.push(found[1] ?? found[2] ?? '');
      end = found[3] ?? '';
      at = VALUE.lastIndex;
    }
    yield values;
  }
}
