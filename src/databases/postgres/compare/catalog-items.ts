// Turns the rows of Postgres' catalogs into definitions with the words of SQL: one item for `view recent`, whichever catalogs describe it.
import type { ItemAspect } from '../../../model/item.ts';
import type { Reading } from '../../common/reading.ts';
import type { CatalogRow, Fields } from './catalog-rows.ts';
import { addGrants } from './grant-items.ts';

export const RELATION_KINDS: Readonly<Record<string, string>> = {
  r: 'table',
  p: 'table',
  f: 'foreign table',
  v: 'view',
  m: 'materialized view',
  S: 'sequence',
  i: 'index',
  I: 'index',
  c: 'type',
};

/** The other catalogs are named after their objects: `pg_trigger`, `pg_policy`. */
const NOUNS: Readonly<Record<string, string>> = {
  pg_aggregate: 'function',
  pg_attrdef: 'column',
  pg_attribute: 'column',
  pg_authid: 'role',
  pg_db_role_setting: 'the settings of',
  pg_default_acl: 'default privileges',
  pg_depend: 'the link from',
  pg_enum: 'value',
  pg_inherits: 'parent',
  pg_largeobject_metadata: 'large object',
  pg_namespace: 'schema',
  pg_proc: 'function',
  pg_range: 'type',
  pg_rewrite: 'rule',
};

/** Their rows describe the relation in their key. */
const OF_RELATIONS = /^pg_(?:class|index|sequence|partitioned_table|foreign_table)$/;
/** Their rows are parts of the relation or type in their key. */
const OF_PARTS = /^pg_(?:attribute|attrdef|constraint|trigger|policy|rewrite|enum|inherits)$/;
const OF_COMMENTS = /^pg_(?:sh)?description$/;

/** Bookkeeping, storage and generated names. No statement of an application depends on them. */
const INCIDENTAL =
  /^(?:attislocal|attinhcount|conislocal|coninhcount|reltablespace|dattablespace|typarray|dathasloginevt)$/;

/** The schema `public` is left out of names, as it is in the names of tables. */
export const shortName = (name: string): string => name.replace(/^public\./, '');

/** @param users the accounts that services name */
export function addCatalog(reading: Reading, rows: readonly CatalogRow[], users: readonly string[]): void {
  const names = new Names(rows);
  for (const [name, parts] of Map.groupBy(rows, (row) => names.of(row))) {
    const [first] = parts as [CatalogRow];
    const partOf = [...new Set(parts.flatMap((row) => names.wholesOf(row)))];
    // A role's settings are part of what its application runs with. So are those of the database, which have no role.
    const [, role] = first.key;
    const isSetting = first.catalog === 'pg_db_role_setting' && (!role || users.includes(unquote(role)));
    const fields = merge(parts.map((row) => (isSetting ? row.access : row.definition)));
    const isDefined = first.isOwn && Object.keys(fields).length > 0;
    if (isDefined) {
      const presence = presenceOf(first.catalog, fields);
      const essential = Object.entries({ ...fields, ...merge(parts.map((row) => row.reprinted)) }).filter(
        // A parent's new column comes last in its child, but before the child's own columns in a restore.
        ([field]) => !INCIDENTAL.test(field) && !(field === 'attnum' && names.inherits(first)),
      );
      const aspects = { [presence]: toText(essential), 'printed schema': toText(Object.entries(fields)) };
      reading.add({ kind: 'definition', name, presence, aspects, partOf, fields });
    }
    if (!isSetting) addGrants(reading, name, merge(parts.map((row) => row.access)), isDefined);
  }
}

/** What the server derives from other objects, or no dump contains, is only compared as printed. */
function presenceOf(catalog: string, fields: Fields): ItemAspect {
  if (OF_COMMENTS.test(catalog)) return 'comments';
  const isDerived =
    /^pg_(?:largeobject_metadata|tablespace)$/.test(catalog) ||
    (catalog === 'pg_type' && fields['typcategory'] === 'A' && fields['typtype'] === 'b') ||
    [fields['tgisinternal']].flat().includes(true) ||
    'conparentid' in fields ||
    // A failed CREATE INDEX CONCURRENTLY leaves such an index.
    (fields['relkind'] === 'i' && fields['indisvalid'] === false);
  return isDerived ? 'printed schema' : 'schema';
}

/** Rows without a unique name, such as the triggers of foreign keys, become a list in each field. */
function merge(parts: readonly Fields[]): Fields {
  const byField = Map.groupBy(parts.flatMap(Object.entries), ([field]) => field);
  return Object.fromEntries(
    [...byField].map(([field, all]) => {
      const values = [...new Set(all.map(([, value]) => JSON.stringify(value)))].sort();
      return [field, JSON.parse(values.length > 1 ? `[${values.join()}]` : values.join())];
    }),
  );
}

const toText = (fields: readonly (readonly [string, unknown])[]): string =>
  JSON.stringify(Object.fromEntries(fields.toSorted(([a], [b]) => (a < b ? -1 : 1))));

const unquote = (name: string): string => name.replace(/^"(.*)"$/s, '$1').replaceAll('""', '"');

class Names {
  readonly #relations = new Map<string, string>();
  readonly #tablesOfIndexes = new Map<string, string>();
  readonly #children = new Set<string>();

  constructor(rows: readonly CatalogRow[]) {
    for (const { catalog, key, definition } of rows) {
      const name = key[0] ?? '';
      if (catalog === 'pg_class')
        this.#relations.set(name, RELATION_KINDS[String(definition['relkind'])] ?? '');
      if (catalog === 'pg_index') this.#tablesOfIndexes.set(name, String(definition['indrelid']));
      if (catalog === 'pg_inherits') this.#children.add(name);
    }
  }

  of({ catalog, key, definition, access }: CatalogRow): string {
    const parts = key.filter((one) => one !== null);
    const [first = '', second = ''] = parts;
    const noun = NOUNS[catalog] ?? catalog.replace(/^pg_/, '');
    const isRelation = OF_RELATIONS.test(catalog) || second === '_RETURN' || 'typrelid' in definition;
    if (isRelation) return this.#relation(first);
    if (OF_PARTS.test(catalog)) return `${noun} ${second} of ${shortName(first)}`;
    if (OF_COMMENTS.test(catalog)) return `the comment on ${first}`;
    if (catalog === 'pg_auth_members')
      return `the membership of ${String(access['member'])} in ${String(access['roleid'])}`;
    if (catalog === 'pg_db_role_setting')
      return `${noun} ${key[1] ? `role ${key[1]}${key[0] ? ' in the database' : ''}` : 'the database'}`;
    if (catalog === 'pg_depend')
      return `${noun} ${definition['objid'] as string} to ${definition['refobjid'] as string}`;
    return `${noun} ${parts.map(shortName).join(' ')}`;
  }

  /** Returns the objects whose loss implies that of this one, outermost last. */
  wholesOf({ catalog, key, definition }: CatalogRow): string[] {
    const [first = '', second] = key.filter((one) => one !== null);
    if (catalog === 'pg_index') return [this.#relation(this.#tablesOfIndexes.get(first) ?? '')];
    if (catalog === 'pg_depend') return [String(definition['objid']).replace(' public.', ' ')];
    if (OF_COMMENTS.test(catalog)) return [first.replace(' public.', ' ')];
    return OF_PARTS.test(catalog) && second !== '_RETURN' ? [this.#relation(first)] : [];
  }

  inherits({ key: [relation] }: CatalogRow): boolean {
    return this.#children.has(relation ?? '');
  }

  #relation(name: string): string {
    return `${this.#relations.get(name) || 'type'} ${shortName(name)}`;
  }
}
