// The unit of the exact comparison. Readers of files and databases produce items, and `pipeline/verify/baseline/compare/` judges them.

/** What an item can have. `compare/aspects.ts` says how each is compared, and what a difference weighs. */
export type ItemAspect =
  | 'type'
  | 'content'
  | 'directories'
  /** The bytes of a database file and its logs. Its rows are items of their own. */
  | 'database files'
  | 'owner'
  | 'mode'
  | 'set-uid bits'
  /** What the original owner may do with a file. */
  | 'access'
  | 'symbolic links'
  | 'FIFOs'
  | 'sockets'
  | 'devices'
  | 'hard links'
  | 'extended attributes'
  | 'user attributes'
  | 'file capabilities'
  | 'ACLs'
  | 'file flags'
  | 'immutable files'
  | 'sparse files'
  | 'mtime'
  | 'mtime below a second'
  | 'rows'
  /** The rows of a materialized view, which a restore computes again. */
  | 'derived rows'
  | 'keys'
  | 'sequences'
  | 'schema'
  /** A definition exactly as the server has it: with its spelling, generated names and bookkeeping. */
  | 'printed schema'
  | 'comments'
  /** What a database gives to tables that are created later. */
  | 'defaults'
  | 'roles and grants'
  /** What an account that a service names may do, by whichever grant or role. */
  | 'effective privileges'
  /** Which of the services' passwords an account accepts. */
  | 'passwords'
  | 'salts'
  /** The hash of a password that no service has, of an account that a service names. */
  | 'unknown passwords'
  /** The same, of any other account. */
  | 'other passwords';

export type ItemKind = 'file' | 'directory' | 'table' | 'row' | 'definition' | 'counter' | 'privilege';

export interface Item {
  readonly kind: ItemKind;
  /** Its identity. Readers list items in the order of their keys. Equal rows of a table without a primary key share one. */
  readonly key: string;
  /** For messages. A row has the name of its table, and a file its path as `Entry` has it. */
  readonly name: string;
  /** The aspect that is lost if the item is missing. */
  readonly presence: ItemAspect;
  readonly aspects: Readonly<Partial<Record<ItemAspect, string>>>;
  /** Changes with every write, even one that restores an earlier value. It need not survive a restore. */
  readonly version?: string;
  /** The names of items with lower keys. If one of them is missing or new, only that one is reported. */
  readonly partOf?: readonly string[];
  /** The rows of a table. */
  readonly rows?: Rows;
  /** The fields of a definition, to show how it has changed. */
  readonly fields?: Readonly<Record<string, unknown>>;
  /** What a backup needs in order to have this item, or the rows of this table. */
  readonly advice?: string | undefined;
}

/** Batches of items, in the order of their keys. */
export type Items = Iterable<readonly Item[]> | AsyncIterable<readonly Item[]>;

export interface Summary {
  readonly count: number;
  /** Equal for the same rows in any order. */
  readonly digest: string;
}

/** Only the rows of parts whose digests differ are read one by one. */
export interface Rows extends Summary {
  /** Splits the rows by their keys, in the same way for every table. */
  summariseParts(): Promise<readonly Summary[]>;
  /** @param isWanted by the index of a part */
  items(isWanted: readonly boolean[]): Items;
}
