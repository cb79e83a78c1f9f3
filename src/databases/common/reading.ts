// Everything in one database at one time, as items for the exact comparison. Each database's reader fills a `Reading`.
import type { Client } from '../../lab/containers/connection.ts';
import type { Item, ItemAspect, ItemKind } from '../../model/item.ts';
import { OWN_SCHEMA } from '../../model/own-writes.ts';
import type { DatabaseObjects } from './contents.ts';
import type { PairRow, PairScript } from './pair.ts';
import { RowDigests } from './row-digests.ts';

/** Has one row for each marker of a backup job drill. */
export const MARKER_TABLE = `${OWN_SCHEMA}_markers`;

/** Readers print this for a row that the drill has written itself. */
export const OWN_ROW = '-';

/** The databases of one running container. */
export interface DataSource {
  /** The database that a dump is loaded into by default. */
  readonly defaultDatabase: string | undefined;
  /** Omits system databases, and unused ones that the image creates unasked. */
  listDatabases(): Promise<string[]>;
  /** Returns the accounts that can log in, or none if the drill may not read them. */
  readAccounts(): Promise<Account[]>;
  /** @param replaces a marker to remove */
  writeMarker(database: string, id: string, replaces?: string): Promise<void>;
  /** Deletes the rows of every table, as a wrong `DELETE` would. */
  deleteRows(database: string): Promise<void>;
  readonly pair: PairScript;
  /** Starts a client for the requests of `pair`. */
  startClient(database: string): Promise<Omit<Client, 'name'>>;
  /** Returns undefined if the database does not exist. */
  read(database: string, options: ReadOptions): Promise<Reading | undefined>;
}

export interface ReadOptions {
  /** The users whose effective privileges are read. */
  readonly users: readonly string[];
  /** Matches the text of rows that the drill has written itself. Default none. */
  readonly own?: RegExp | undefined;
  /** The tables whose rows are not compared. */
  readonly excluded?: readonly string[];
}

export interface Account {
  /** For messages: `web`, or `'web'@'%'`. */
  readonly name: string;
  /** What a client logs in with. */
  readonly user: string;
  /** A keyed digest of the password's hash, which cannot be used to guess the password. Empty without a password. */
  readonly digest: string;
  readonly accepts: (password: string) => boolean;
}

/** Returns what a backup needs in order to have an item, if that follows from its kind or name. */
export type Advise = (item: Pick<Item, 'kind' | 'name'>) => string | undefined;

/** A line that announces the rows of a table, or has another item. Any other line is a row, as `RowDigests` takes it. */
type Line =
  | readonly ['table', name: string, aspect?: ItemAspect]
  | readonly ['counter', name: string, value: string, partOf: string]
  | readonly ['definition', name: string, printed: string, normalised: string, partOf: readonly string[]]
  | readonly ['privileges', user: string, object: string | null, privileges: readonly string[]]
  | readonly ['item', item: Omit<Item, 'key' | 'advice' | 'rows'>]
  | readonly ['marker', id: string]
  | readonly ['pair', table: string, service: string, counter: number]
  | readonly ['changes', transactions: number, ofSchema: number]
  | readonly ['error', reason: string, bytes: string];

/** The comparison meets an item before its parts. */
const ORDER: readonly ItemKind[] = ['table', 'definition', 'counter', 'privilege'];

export class Reading {
  readonly markers: string[] = [];
  readonly pair: PairRow[] = [];
  /** Of a database file: the changes that its header has counted since the file was created. */
  changes: { readonly transactions: number; readonly ofSchema: number } | undefined;
  /** How many rows the drill has written itself. They are no items. */
  ownRows = 0;
  /** Why the database could not be read to its end. */
  error: string | undefined;
  /** Of a database file with an error: the digest of its bytes and those of its logs. */
  bytes: string | undefined;
  /** The same definitions and grants, in the form of `readDatabaseObjects` and `readMariadbObjects`. */
  objects: DatabaseObjects | undefined;
  readonly #items: Item[] = [];
  #sorted: readonly Item[] | undefined;
  readonly #advise: Advise;
  readonly #excluded: readonly string[];
  #rows: RowDigests | undefined;

  constructor(advise: Advise = () => undefined, excluded: readonly string[] = []) {
    this.#advise = advise;
    this.#excluded = excluded;
  }

  /** In the order of their keys. */
  get items(): readonly Item[] {
    return (this.#sorted ??= this.#items.toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key)));
  }

  /** Skips the drill's own tables, and whatever belongs to them. */
  add(item: Omit<Item, 'key' | 'advice'>): void {
    const { kind, name, partOf = [] } = item;
    if ([name, ...partOf].some((one) => one.includes(OWN_SCHEMA))) return;
    const key = `${ORDER.indexOf(kind)} ${partOf.length} ${name}`;
    this.#items.push({ ...item, key, advice: this.#advise(item) });
    this.#sorted = undefined;
  }

  /** @param printed as the server has it @param normalised without what may differ after a good restore */
  addDefinition(name: string, printed: string, normalised: string, partOf: readonly string[] = []): void {
    const aspects = { schema: normalised, 'printed schema': printed };
    this.add({ kind: 'definition', name, presence: 'schema', aspects, partOf, fields: { '': printed } });
  }

  /** @param value an integer that only grows */
  addCounter(name: string, value: string, partOf: readonly string[] = []): void {
    this.add({ kind: 'counter', name, presence: 'sequences', aspects: { sequences: value }, partOf });
  }

  /** @param object null for the server as a whole */
  addPrivileges(user: string, object: string | null, privileges: readonly string[]): void {
    this.add({
      kind: 'privilege',
      name: object === null ? nameOfUser(user) : `${nameOfUser(user)} on ${object}`,
      presence: 'effective privileges',
      aspects: { 'effective privileges': privileges.toSorted().join('\n') },
      partOf: object === null ? [] : [nameOfUser(user), object],
      fields: { user, object },
    });
  }

  /** The rows that `take` gets next belong to this table. */
  startTable(name: string, aspect: ItemAspect = 'rows'): void {
    this.#rows?.end();
    const rows = new RowDigests({ name, presence: aspect, advice: this.#advise({ kind: 'table', name }) });
    this.#rows = this.#excluded.includes(name.replaceAll('"', '')) ? undefined : rows;
    this.add({ kind: 'table', name, presence: aspect, aspects: {}, rows });
  }

  /** Takes a line of a reader's output. */
  take(text: string): void {
    if (text === OWN_ROW) this.ownRows++;
    else if (text.startsWith('[')) this.#takeItem(JSON.parse(text) as Line);
    else this.#rows?.add(text);
  }

  /** Yields batches of lines from which `take` makes the same items. */
  async *lines(): AsyncGenerator<readonly string[]> {
    for (const { key: _key, advice: _advice, rows, ...item } of this.#items) {
      const line: Line = rows ? ['table', item.name, item.presence] : ['item', item];
      yield [JSON.stringify(line)];
      if (rows instanceof RowDigests) yield* rows.lines();
    }
  }

  #takeItem(line: Line): void {
    if (line[0] === 'table') this.startTable(line[1], line[2]);
    else if (line[0] === 'counter') this.addCounter(line[1], line[2], [line[3]]);
    else if (line[0] === 'definition') this.addDefinition(line[1], line[2], line[3], line[4]);
    else if (line[0] === 'privileges') this.addPrivileges(line[1], line[2], line[3]);
    else if (line[0] === 'item') this.add(line[1]);
    else if (line[0] === 'marker') this.markers.push(line[1]);
    else if (line[0] === 'pair') this.pair.push({ table: line[1], service: line[2], counter: line[3] });
    else if (line[0] === 'changes') this.changes = { transactions: line[1], ofSchema: line[2] };
    else [, this.error, this.bytes] = line;
  }
}

export const nameOfUser = (user: string): string => `account ${user}`;
