// Random tables with rows, checks, indexes and views.
import * as fc from 'fast-check';
import { sql } from '../support/host.ts';
import { awkwardText, type RandomCase } from './case.ts';
import { type Dialect, texts } from './dialects.ts';

interface Table {
  readonly name: string;
  /** Without one, rows may be equal. */
  readonly key: 'none' | 'plain' | 'counted';
  /** The types of its columns after `id`, `status` and `note`. */
  readonly types: readonly string[];
  readonly rows: readonly { readonly note: string; readonly values: readonly string[] }[];
  readonly has: readonly ('check' | 'index' | 'view')[];
}

const IS_OPEN = "status IN ('new', 'paid')";

const tablesOf = ({ types: literals }: Dialect): fc.Arbitrary<Table> =>
  fc.array(fc.constantFrom(...Object.entries(literals)), { maxLength: 5 }).chain((columns) =>
    fc.record({
      name: awkwardText('', 6),
      key: fc.constantFrom('none', 'plain', 'counted'),
      types: fc.constant(columns.map(([type]) => type)),
      rows: fc.array(
        fc.record({
          note: texts,
          values: fc.tuple(...columns.map(([, values]) => fc.option(values, { nil: 'NULL' }))),
        }),
        { minLength: 1, maxLength: 8 },
      ),
      has: fc.subarray<Table['has'][number]>(['check', 'index', 'view']),
    }),
  );

function create(
  { quote, text, countedKey }: Dialect,
  { name, key, types, rows, has }: Table,
  at: number,
): string[] {
  const table = quote(name);
  const columns = [
    `id ${{ none: 'int', plain: 'int PRIMARY KEY', counted: countedKey }[key]}`,
    "status varchar(9) DEFAULT 'new'",
    'note varchar(99)',
    ...types.map((type, index) => `c${index} ${type}`),
    ...(has.includes('check') ? [`CHECK (${IS_OPEN})`] : []),
  ];
  const insert = ({ note, values }: Table['rows'][number], index: number): string => {
    const given = { ...(key !== 'counted' && { id: index + 1 }), note: text(note) };
    const names = [...Object.keys(given), ...values.map((_, column) => `c${column}`)];
    return `INSERT INTO ${table} (${names.join(', ')}) VALUES (${[...Object.values(given), ...values].join(', ')});`;
  };
  const raiseCounter = `INSERT INTO ${table} (note) VALUES (''); DELETE FROM ${table} WHERE id > ${rows.length};`;
  return [
    `CREATE TABLE ${table} (${columns.join(', ')});`,
    ...rows.map(insert),
    ...(key === 'none' ? rows.slice(0, 1).map(insert) : []),
    ...(key === 'counted' ? [raiseCounter] : []),
    ...(has.includes('index') ? [`CREATE INDEX index${at} ON ${table} (status, id);`] : []),
    ...(has.includes('view') ? [createView(at, table, IS_OPEN)] : []),
  ];
}

const createView = (at: number, table: string, condition: string): string =>
  `CREATE VIEW view${at} AS SELECT id FROM ${table} WHERE ${condition};`;

/** Returns a list for each kind of mutation, so that the many cells of a table do not crowd out the others. */
function mutationsOf(dialect: Dialect, { name, key, types, rows, has }: Table, at: number): string[][] {
  const table = dialect.quote(name);
  const update = (change: string, row: number): string =>
    `UPDATE ${table} SET ${change} WHERE id = ${row + 1};`;
  const dropView = `DROP VIEW view${at};`;
  return [
    rows.map((_, row) => `DELETE FROM ${table} WHERE id = ${row + 1};`),
    rows.map(({ note }, row) => update(`note = ${dialect.text(`${note} `)}`, row)),
    rows.flatMap(({ values }, row) =>
      values.flatMap((value, column) => (value === 'NULL' ? [] : update(`c${column} = NULL`, row))),
    ),
    types.map((_, column) => `ALTER TABLE ${table} DROP COLUMN c${column};`),
    key === 'counted' ? [dialect.lowerCounter(name, rows.length)] : [],
    has.includes('index') ? [dialect.dropIndex(`index${at}`, table)] : [],
    has.includes('view')
      ? [dropView, dropView + createView(at, table, "status IN ('new', 'sent')")]
      : [`DROP TABLE ${table};`],
  ].filter((kind) => kind.length > 0);
}

export const schemasOf = (dialect: Dialect): fc.Arbitrary<RandomCase> =>
  fc.array(tablesOf(dialect), { minLength: 2, maxLength: 4 }).chain((drawn) => {
    const tables = drawn.map((table, at) => ({ ...table, name: `t${table.name}${at}` }));
    const statements = tables.flatMap((table, at) => create(dialect, table, at));
    const kinds = tables.flatMap((table, at) => mutationsOf(dialect, table, at));
    return fc.record({
      trip: fc.constantFrom(...dialect.trips(statements.join('\n'))),
      mutation: fc.oneof(...kinds.map((kind) => fc.constantFrom(...kind))).map(sql),
    });
  });
