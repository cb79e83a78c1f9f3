// Which rows of a system catalog are about objects of users, and how they are selected.
import { FIRST_USER_OBJECT } from '../../../support/sql.ts';
import { isOwner, NAME_TYPES, writeColumn, type Catalog, type Column } from './catalog-columns.ts';
import { NOT_COMPARED } from './not-compared.ts';
import { reprintColumn } from './reprint.ts';

export type Fields = Readonly<Record<string, unknown>>;

export interface CatalogRow {
  readonly catalog: string;
  readonly key: readonly (string | null)[];
  /** False for an object of the server or of an extension, which is listed because its privileges were changed. */
  readonly isOwn: boolean;
  readonly definition: Fields;
  /** Who may do what with it. */
  readonly access: Fields;
  /** The expressions of `definition`, as the server prints them after a restore. */
  readonly reprinted: Fields;
}

/** Catalogs of which every column is about who may do what. */
const GRANT_CATALOGS = new Set([
  'pg_authid',
  'pg_auth_members',
  'pg_db_role_setting',
  'pg_default_acl',
  'pg_parameter_acl',
]);

/** The one object below `FIRST_USER_OBJECT` that is the users'. */
const PUBLIC_SCHEMA = 2200;

/**
 * Returns a statement with a `CatalogRow` for each object.
 * @param options.reprints whether the session has the function of `REPRINT`
 */
export function selectRows(catalog: Catalog, { reprints = false } = {}): string {
  const { name, columns, key } = catalog;
  const compared = columns.filter(
    (column) => column.name !== 'oid' && !(`${name}.${column.name}` in NOT_COMPARED),
  );
  const isAccess = (column: Column): boolean =>
    GRANT_CATALOGS.has(name) || column.type === 'aclitem[]' || isOwner(catalog)(column);
  const object = (part: readonly Column[]): string =>
    `jsonb_strip_nulls(jsonb_build_object(${part.map((column) => `'${column.name}', ${writeColumn(catalog, column)}`).join(', ')}))`;
  const keyColumns = key.map((column) =>
    column === 'oid'
      ? `t.oid::${NAME_TYPES[name] ?? 'oid'}::text`
      : `to_jsonb(${writeColumn(catalog, columns.find((one) => one.name === column) as Column)}) #>> '{}'`,
  );
  const reprinted = (reprints ? compared : []).flatMap((column) => {
    const sql = reprintColumn(catalog, column);
    return sql === undefined ? [] : `'${column.name}', ${sql}`;
  });
  const { isListed, isOwn = 'true' } = conditionsOf(catalog);
  return `SELECT '${name}' AS catalog, ARRAY[${keyColumns.join(', ')}]::text[] AS key, ${isOwn} AS "isOwn",
    ${object(compared.filter((column) => !isAccess(column)))} AS definition,
    ${object(compared.filter(isAccess))} AS access,
    jsonb_strip_nulls(jsonb_build_object(${reprinted.join(', ')})) AS reprinted
    FROM pg_catalog.${name} t WHERE ${isListed}`;
}

/** Which rows are about objects of users. */
function conditionsOf(catalog: Catalog): { readonly isListed: string; readonly isOwn?: string } {
  const { name, isShared, columns, foreignKeys, key } = catalog;
  const special = CONDITIONS[name];
  if (special !== undefined) return { isListed: special };
  if (isShared) return { isListed: 'true' };
  const has = (column: string): boolean => columns.some((one) => one.name === column);
  const [first = ''] = key;
  const [classId, oid] = has('oid')
    ? [`'${name}'::regclass`, 't.oid']
    : has('classoid')
      ? ['t.classoid', 't.objoid']
      : [
          `'${foreignKeys.find(({ columns: [one] }) => one === first)?.catalog ?? name}'::regclass`,
          `t.${first}`,
        ];
  const isUsers = `(${oid} >= ${FIRST_USER_OBJECT} OR ${oid} = ${PUBLIC_SCHEMA}) AND NOT EXISTS (SELECT FROM pg_depend d WHERE d.classid = ${classId} AND d.objid = ${oid} AND d.deptype = 'e')`;
  const privileges = columns.find(({ type }) => type === 'aclitem[]');
  const [part, ofTables] = name === 'pg_attribute' ? ['t.attnum', COLUMNS_OF_TABLES] : ['0', ''];
  const isChanged =
    privileges && name !== 'pg_default_acl'
      ? ` OR t.${privileges.name} IS DISTINCT FROM (SELECT p.initprivs FROM pg_init_privs p WHERE p.classoid = ${classId} AND p.objoid = ${oid} AND p.objsubid = ${part})`
      : '';
  return { isListed: `(${isUsers}${isChanged})${ofTables}`, ...(isChanged && { isOwn: isUsers }) };
}

const CONDITIONS: Readonly<Record<string, string>> = {
  // Other databases are not compared.
  pg_database: 't.datname = current_database()',
  pg_db_role_setting:
    't.setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))',
  pg_shdescription: `t.classoid <> 'pg_database'::regclass OR t.objoid = (SELECT oid FROM pg_database WHERE datname = current_database())`,
  pg_subscription: 't.subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())',
  // Which column a sequence belongs to, and which extension an object depends on. The others follow from definitions.
  pg_depend: `t.objid >= ${FIRST_USER_OBJECT} AND (t.deptype = 'x' OR t.deptype = 'a' AND t.refobjsubid > 0 AND EXISTS (SELECT FROM pg_class c WHERE c.oid = t.objid AND t.classid = 'pg_class'::regclass AND c.relkind = 'S'))`,
};

/** Columns of indexes follow from the index, those of sequences are always the same. */
const COLUMNS_OF_TABLES = ` AND t.attnum > 0 AND NOT t.attisdropped AND (SELECT c.relkind FROM pg_class c WHERE c.oid = t.attrelid) NOT IN ('i', 'I', 'S', 't')`;
