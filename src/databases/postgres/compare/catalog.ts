// Everything that a database's system catalogs know about the objects of its users, as plain values. The statement is generated from the
// catalogs themselves: everything is compared that not-compared.ts does not list, in every version of Postgres.
import type { Objects } from '../../../lab/swarm/inventory.ts';
import type { DatabaseObjects } from '../../common/contents.ts';
import { NAME_TYPES, type Catalog } from './catalog-columns.ts';
import { FIRST_USER_OBJECT } from '../../../support/sql.ts';
import { type CatalogRow, selectRows } from './catalog-rows.ts';
import { NOT_COMPARED } from './not-compared.ts';
import { selectReprinted } from './reprint.ts';
import { STABLE_SESSION, type SqlQuery } from './session.ts';

/**
 * Reads all objects. Needs Postgres 14 and a superuser. Changes the settings of the session.
 * @param query has to use one writable session for all calls, or else expressions that a restore prints differently count as changed
 */
export async function readDatabaseObjects(query: SqlQuery): Promise<DatabaseObjects> {
  await query(STABLE_SESSION);
  const catalogs = toCatalogs(await query<CatalogFacts>(CATALOG_FACTS));
  const selectAll = (reprints: boolean): string =>
    catalogs.map((one) => selectRows(one, { reprints })).join('\nUNION ALL ');
  const reprinted = await selectReprinted<CatalogRow>(query, selectAll(true));
  const rows = reprinted ?? (await query<CatalogRow>(selectAll(false)));
  return toObjects(rows.filter(isOfUsers), { reprints: reprinted !== undefined });
}

/** @param options.reprints whether the rows were selected with that option */
export function toObjects(
  rows: readonly CatalogRow[],
  { reprints }: { readonly reprints: boolean },
): DatabaseObjects {
  const objects = { schema: objectsIn(rows, 'definition'), grants: objectsIn(rows, 'access') };
  if (!reprints) return objects;
  const restored = rows.map((row) => ({ ...row, definition: { ...row.definition, ...row.reprinted } }));
  return { ...objects, reprinted: objectsIn(restored, 'definition') };
}

export const isOfUsers = ({ key }: CatalogRow): boolean =>
  !key.some((part) => part !== null && OWN_SCHEMAS.test(part));

/** Tables for large values, whose names are numbers; temporary ones; and views of the server. */
const OWN_SCHEMAS = /^(pg_(toast|temp(?:_\d+)?|toast_temp_\d+)\b|information_schema\.)/;

/** Rows without a name that is unique, such as the triggers of foreign keys, are compared as a list. */
function objectsIn(rows: readonly CatalogRow[], part: 'definition' | 'access'): Objects {
  const byName = Map.groupBy(
    rows.filter((row) => Object.keys(row[part]).length > 0),
    ({ catalog, key }) => [catalog, ...key.filter((one) => one !== null)].join(' '),
  );
  return Object.fromEntries(
    [...byName].map(([name, [first, ...others]]) => [
      name,
      others.length === 0
        ? first?.[part]
        : [first, ...others].map((row) => JSON.stringify(row?.[part])).sort(),
    ]),
  );
}

export interface CatalogFacts extends Omit<Catalog, 'key'> {
  readonly keys: readonly (readonly string[])[];
}

/** Selects the `CatalogFacts` of each catalog that the account may read. */
export const CATALOG_FACTS = `
    SELECT c.relname::text AS name, c.relisshared AS "isShared",
      (SELECT json_agg(json_build_object('name', attname, 'type', format_type(atttypid, -1)) ORDER BY attnum)
         FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns,
      (SELECT coalesce(json_agg(names ORDER BY named DESC, isprimary DESC), '[]') FROM (
         SELECT json_agg(a.attname ORDER BY k.n) AS names, bool_or(a.atttypid = 'name'::regtype) AS named, i.indisprimary AS isprimary
           FROM pg_index i, unnest(i.indkey::int2[]) WITH ORDINALITY AS k (attnum, n), pg_attribute a
           WHERE i.indrelid = c.oid AND i.indisunique AND a.attrelid = c.oid AND a.attnum = k.attnum
           GROUP BY i.indexrelid, i.indisprimary HAVING bool_and(a.attname <> 'oid')) AS u) AS keys,
      (SELECT coalesce(json_agg(json_build_object('columns', f.fkcols, 'catalog', f.pktable::text, 'isArray', f.is_array)), '[]')
         FROM pg_get_catalog_foreign_keys() f WHERE f.fktable = c.oid) AS "foreignKeys"
    FROM pg_class c WHERE c.relnamespace = 'pg_catalog'::regnamespace AND c.relkind = 'r' AND c.oid < ${FIRST_USER_OBJECT}
      AND has_table_privilege(c.oid, 'SELECT')
    ORDER BY c.relname`;

export function toCatalogs(facts: readonly CatalogFacts[]): Catalog[] {
  return facts
    .filter(({ name }) => !(name in NOT_COMPARED))
    .map(({ keys: [natural], ...catalog }) => {
      const { name, columns } = catalog;
      const hasNumber = columns.some((column) => column.name === 'oid');
      const isNamed = name in NAME_TYPES || (hasNumber && natural === undefined);
      const named = isNamed ? ['oid'] : (natural ?? columns.map((column) => column.name));
      const key = named.filter((column) => !(`${name}.${column}` in NOT_COMPARED));
      return { ...catalog, key };
    });
}
