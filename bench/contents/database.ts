// The database of a simulated shop: its tables, their definitions, and what migrations do to both.
import type { Counted } from '../../src/model/contents.ts';
import { Amount, type Day, type Habit } from './habits.ts';
import type { Random } from './random.ts';

/** Tables by habit, with the rows that they begin with. */
type Schema = Partial<Record<Habit, Readonly<Record<string, number>>>>;

const FRIENDLY: Schema = {
  grows: {
    orders: 20_000,
    order_lines: 60_000,
    customers: 5000,
    addresses: 7000,
    invoices: 18_000,
    products: 900,
    reviews: 300,
    vouchers: 60,
  },
  booms: { payments: 500 },
  fixed: { countries: 249, settings: 40, tax_rates: 12, categories: 35, staff: 8 },
  varies: { sessions: 3000 },
  queue: { jobs: 200, outgoing_mails: 50 },
  monthly: { report_lines: 4000 },
  recent: { visits: 30_000 },
};
const ROUGH: Schema = {
  ...FRIENDLY,
  grows: {},
  'grows, tidied': { ...FRIENDLY.grows, tickets: 2500, messages: 9000 },
  purged: { audit_log: 90_000, carts: 4000, search_terms: 12_000 },
  quarterly: { shipments: 15_000, notifications: 40_000 },
  imported: { supplier_prices: 8000 },
};

interface Table {
  readonly rows: Amount;
  /** Hashes by `column total`, without the table's name. */
  readonly definitions: Map<string, string>;
}

export class Database {
  readonly tables = new Map<string, Table>();
  /** Of the whole database. */
  readonly definitions = new Map<string, string>();
  readonly #random: Random;
  readonly #migrationsTable: string;
  #migrations: number;
  /** Until something changes: most nights share them. */
  #countedDefinitions: Record<string, string> | undefined;
  #names = 0;

  constructor(random: Random, isRough: boolean) {
    this.#random = random;
    this.#migrationsTable = random.pick(['schema_migrations', 'flyway_schema_history', 'alembic_version']);
    this.#migrations = this.#migrationsTable === 'alembic_version' ? 1 : random.whole(5, 200);
    const scale = random.scale(0.05, 10);
    for (const [habit, tables] of Object.entries(isRough ? ROUGH : FRIENDLY) as [
      Habit,
      Record<string, number>,
    ][])
      for (const [name, size] of Object.entries(tables))
        this.#create(
          name,
          habit,
          habit === 'fixed' ? size : Math.max(1, size * scale * random.scale(0.5, 2)),
        );
    for (const name of [
      'role app',
      'role reporting',
      'grant select to reporting',
      'view sales',
      'routine total',
    ])
      this.definitions.set(name, this.#hash());
  }

  pass(day: Day): void {
    for (const { rows } of this.tables.values()) rows.pass(day);
  }

  /** One to three steps, as a new version of the application brings them. */
  migrate(): void {
    this.#countedDefinitions = undefined;
    // Alembic has one row, with the last version.
    if (this.#migrationsTable !== 'alembic_version') this.#migrations++;
    for (let steps = this.#random.whole(1, 3); steps > 0; steps--) this.#step();
  }

  /** Somebody changes something by hand: no table of migrations tells. */
  changeByHand(): void {
    this.#countedDefinitions = undefined;
    const { tables, definitions } = this;
    if (tables.delete('orders_copy')) return;
    if (this.#random.chance(0.5)) this.#create('orders_copy', 'fixed', 5000);
    else definitions.set(this.#random.pick([...definitions.keys()]), this.#hash());
  }

  count(): Counted {
    return this.#counted((rows) => rows.now);
  }

  /** The backup job of production counts rows only. */
  countInProduction(): Counted {
    return { amounts: this.#counted((rows) => rows.countInProduction()).amounts, flaws: {} };
  }

  #counted(rowsOf: (rows: Amount) => number): Counted {
    const tables: Record<string, number> = { [this.#migrationsTable]: this.#migrations };
    for (const [name, { rows }] of this.tables) tables[name] = rowsOf(rows);
    return {
      amounts: { tables },
      flaws: {},
      definitions: (this.#countedDefinitions ??= this.#countDefinitions()),
    };
  }

  #countDefinitions(): Record<string, string> {
    const definitions: Record<string, string> = Object.fromEntries(this.definitions);
    for (const [name, table] of this.tables)
      for (const [definition, hash] of table.definitions)
        // As in pg_get_indexdef, the text of an index has the name of its table.
        definitions[`${definition} of ${name}`] = definition.startsWith('index') ? `${hash} ${name}` : hash;
    return definitions;
  }

  #step(): void {
    const random = this.#random;
    const name = random.pick([...this.tables.keys()]);
    const table = this.tables.get(name);
    if (table === undefined) return;
    const { definitions } = table;
    const some = random.pick([...definitions.keys()]);
    const steps = {
      'add a table': () =>
        this.#create(`extra_${++this.#names}`, random.pick(['grows', 'fixed']), random.whole(0, 500)),
      'drop a table': () => this.tables.delete(name),
      'rename a table': () => {
        this.tables.delete(name);
        this.tables.set(`renamed_${++this.#names}`, table);
      },
      'add a column': () => definitions.set(`column extra_${++this.#names}`, this.#hash()),
      'drop something': () => definitions.size > 1 && definitions.delete(some),
      'change something': () => definitions.set(some, this.#hash()),
      'add an index': () => definitions.set(`index extra_${++this.#names}`, this.#hash()),
      'change a view': () => this.definitions.set('view sales', this.#hash()),
    };
    random.pick(Object.values(steps))();
  }

  #create(name: string, habit: Habit, size: number): void {
    const definitions = ['column id', 'column name', 'column at', 'index id', 'rule unique', 'trigger audit'];
    this.tables.set(name, {
      rows: new Amount(this.#random, habit, size),
      definitions: new Map(definitions.map((definition) => [definition, this.#hash()])),
    });
  }

  #hash(): string {
    return this.#random.whole(0, 2 ** 32).toString(16);
  }
}
