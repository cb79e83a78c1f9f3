// SQL that hashes the definitions in a database of Postgres, from version 9.6 on: short enough to keep for every night, and the same for
// two dumps of an unchanged database. `readDatabaseObjects` compares each column of the catalogs, and is slower.
import { FIRST_USER_OBJECT, quoteLiteral } from '../../support/sql.ts';
import { OF_CHUNKS } from './dump-contents.ts';

/** Returns SQL for what is in front of a name in a report. @param other the database, if it is not the service's own */
export const beforeName = (other: string | undefined): string =>
  other === undefined
    ? `CASE n.nspname WHEN 'public' THEN '' ELSE n.nspname || '.' END`
    : `${quoteLiteral(`${other}.`)} || n.nspname || '.'`;

/** Not part of an extension, which brings its objects itself. */
const isOwn = (catalog: string, oid: string, partOf = `'e'`): string =>
  `${oid} >= ${FIRST_USER_OBJECT} AND NOT EXISTS (SELECT FROM pg_depend e WHERE e.classid = '${catalog}'::regclass AND e.objid = ${oid} AND e.deptype IN (${partOf}))`;

/**
 * Returns a statement with a JSON list for each definition: its name and hash. Passwords are no part of any. The search path has to be
 * `pg_catalog`, so that all other names are written with their schema. It locks every table and view until it ends.
 * @param other as of `beforeName`
 * @param options.withRoles only a superuser may read them
 */
export const selectDefinitions = (
  other: string | undefined,
  { withRoles }: { readonly withRoles: boolean },
): string =>
  `${withObjects(other, 'true')} SELECT ${DEFINITION} FROM ${unionOf(withRoles ? [...RELATIONS, ...OBJECTS, ...ROLES] : [...RELATIONS, ...OBJECTS])};`;

/**
 * Returns a statement with one JSON list of the same definitions, for the table, view, function, role or other object whose oid is `$1`. It
 * locks only that object, and the tables that its definition names.
 */
export const selectDefinitionsOfOne = (other: string): string =>
  `${withObjects(other, 'oid = $1')} SELECT coalesce(jsonb_agg(${DEFINITION}), '[]')
    FROM ${unionOf([...RELATIONS, ...OBJECTS, ...ROLES.map((select) => `${select} AND a.oid = $1`)])};`;

/** Returns a statement with one JSON list of the oids for `selectDefinitionsOfOne`. It locks no table. */
export const selectDefinedOids = (): string =>
  `${withObjects(undefined, 'true')} SELECT jsonb_agg(oid::bigint)
    FROM (SELECT oid FROM relation UNION SELECT oid FROM object UNION SELECT oid FROM pg_authid) AS every;`;

const DEFINITION = `json_build_array(name, left(md5(coalesce(definition, '')), 12))`;

const unionOf = (statements: readonly string[]): string =>
  `(${statements.join('\n      UNION ALL ')}) AS found (name, definition)`;

/** Returns the WITH clause for `RELATIONS` and `OBJECTS`. @param condition on the column `oid` */
function withObjects(other: string | undefined, condition: string): string {
  const prefix = other === undefined ? `''` : quoteLiteral(`${other}.`);
  const schema = beforeName(other);
  return `
    WITH relation AS (SELECT * FROM (
      SELECT c.oid, c.relkind AS kind, c.relowner AS owner, c.relacl AS acl, c.relrowsecurity, c.relforcerowsecurity, ${schema} || c.relname AS name
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind IN ('r', 'p', 'f', 'v', 'm', 'S', 'c') AND n.nspname !~ '^pg_' AND n.nspname <> ${OF_CHUNKS} AND ${isOwn('pg_class', 'c.oid')}
      ) AS every WHERE ${condition}),
    object AS (SELECT * FROM (
      SELECT 'function ' || ${schema} || p.proname || '(' || pg_get_function_identity_arguments(p.oid) || ')' AS name, p.oid, 'f'::text AS kind, p.proowner AS owner, p.proacl AS acl
        FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace WHERE n.nspname !~ '^pg_' AND ${isOwn('pg_proc', 'p.oid', `'e', 'i'`)}
      UNION ALL SELECT 'type ' || ${schema} || t.typname, t.oid, t.typtype::text, t.typowner, t.typacl
        FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace WHERE t.typtype IN ('e', 'd', 'r') AND n.nspname !~ '^pg_' AND ${isOwn('pg_type', 't.oid')}
      UNION ALL SELECT 'schema ' || ${prefix} || nspname, oid, 'n', nspowner, nspacl
        FROM pg_namespace WHERE nspname = 'public' OR nspname !~ '^pg_' AND ${isOwn('pg_namespace', 'oid')}
      UNION ALL SELECT 'extension ' || ${prefix} || extname, oid, 'x', extowner, NULL FROM pg_extension WHERE extname <> 'plpgsql'
      ) AS every WHERE ${condition})`;
}

const listOf = (text: string, order = '1'): string => `string_agg(${text}, ', ' ORDER BY ${order})`;
const roleName = (oid: string): string => `CASE ${oid} WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(${oid}) END`;

/** What tables, views and sequences are, and what belongs to them. Columns that not every version has are read as JSON. */
const RELATIONS = [
  `SELECT CASE r.kind WHEN 'c' THEN 'type ' ELSE 'columns of ' END || r.name, ${listOf(
    `concat_ws(' ', quote_ident(a.attname), format_type(a.atttypid, a.atttypmod), a.attnotnull, pg_get_expr(d.adbin, d.adrelid), to_jsonb(a) ->> 'attidentity', to_jsonb(a) ->> 'attgenerated')`,
    'a.attnum',
  )}
    FROM relation r JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum > 0 AND NOT a.attisdropped
    LEFT JOIN pg_attrdef d ON d.adrelid = r.oid AND d.adnum = a.attnum WHERE r.kind IN ('r', 'p', 'f', 'c') GROUP BY r.kind, r.name`,
  // Partitions inherit the others.
  `SELECT CASE c.contype WHEN 'p' THEN 'primary key ' WHEN 'f' THEN 'foreign key ' WHEN 'u' THEN 'unique rule ' WHEN 'c' THEN 'check ' ELSE 'exclusion ' END
      || c.conname || ' of ' || r.name, pg_get_constraintdef(c.oid)
    FROM relation r JOIN pg_constraint c ON c.conrelid = r.oid WHERE c.contype IN ('p', 'f', 'u', 'c', 'x') AND c.conislocal`,
  // A failed CREATE INDEX CONCURRENTLY leaves an invalid index, which no dump contains.
  `SELECT 'index ' || c.relname || ' of ' || r.name, pg_get_indexdef(i.indexrelid)
    FROM relation r JOIN pg_index i ON i.indrelid = r.oid JOIN pg_class c ON c.oid = i.indexrelid
    WHERE (i.indisvalid OR r.kind = 'p') AND NOT EXISTS (SELECT FROM pg_constraint o WHERE o.conindid = i.indexrelid AND o.contype IN ('p', 'u', 'x'))
      AND NOT EXISTS (SELECT FROM pg_inherits h WHERE h.inhrelid = i.indexrelid)`,
  `SELECT 'trigger ' || t.tgname || ' of ' || r.name, concat_ws(' ', t.tgenabled, pg_get_triggerdef(t.oid))
    FROM relation r JOIN pg_trigger t ON t.tgrelid = r.oid WHERE NOT t.tgisinternal`,
  `SELECT 'rule ' || w.rulename || ' of ' || r.name, pg_get_ruledef(w.oid)
    FROM relation r JOIN pg_rewrite w ON w.ev_class = r.oid WHERE w.rulename <> '_RETURN'`,
  `SELECT 'policy ' || p.polname || ' of ' || r.name, concat_ws(' ', p.polcmd, to_jsonb(p) ->> 'polpermissive', pg_get_expr(p.polqual, p.polrelid), 'check', pg_get_expr(p.polwithcheck, p.polrelid),
      (SELECT ${listOf(roleName('u.role'))} FROM unnest(p.polroles) AS u (role)))
    FROM relation r JOIN pg_policy p ON p.polrelid = r.oid`,
  `SELECT 'row security of ' || name, relforcerowsecurity::text FROM relation WHERE relrowsecurity`,
  `SELECT CASE kind WHEN 'v' THEN 'view ' ELSE 'materialized view ' END || name, pg_get_viewdef(oid) FROM relation WHERE kind IN ('v', 'm')`,
  `SELECT 'sequence ' || name, pg_sequence_parameters(oid)::text FROM relation WHERE kind = 'S'`,
  // The owner may do everything anyway.
  `SELECT 'grants to ' || ${roleName('g.grantee')} || ' of ' || g.name, ${listOf(`concat_ws(' ', g.privilege_type, g.is_grantable, g.part)`)}
    FROM (SELECT r.name, r.owner, NULL AS part, a.* FROM relation r, aclexplode(r.acl) a
      UNION ALL SELECT r.name, r.owner, c.attname, a.* FROM relation r JOIN pg_attribute c ON c.attrelid = r.oid, aclexplode(c.attacl) a) AS g
    WHERE g.grantee <> g.owner GROUP BY g.name, g.grantee`,
  // What is restored without its owner belongs to the user who loads it.
  `SELECT 'owner of ' || name, pg_get_userbyid(owner)::text FROM relation WHERE pg_get_userbyid(owner) <> session_user AND kind <> 'S'`,
];

const OBJECTS = [
  `SELECT o.name, CASE WHEN a.aggfnoid IS NULL THEN pg_get_functiondef(o.oid) ELSE concat_ws(' ', a.aggtransfn, a.aggfinalfn, a.agginitval) END
    FROM object o LEFT JOIN pg_aggregate a ON a.aggfnoid = o.oid WHERE o.kind = 'f'`,
  `SELECT o.name, concat_ws(' ', format_type(t.typbasetype, t.typtypmod), t.typnotnull, t.typdefault,
      (SELECT ${listOf('e.enumlabel::text', 'e.enumsortorder')} FROM pg_enum e WHERE e.enumtypid = t.oid),
      (SELECT ${listOf('pg_get_constraintdef(c.oid)')} FROM pg_constraint c WHERE c.contypid = t.oid),
      (SELECT format_type(r.rngsubtype, NULL) FROM pg_range r WHERE r.rngtypid = t.oid))
    FROM object o JOIN pg_type t ON t.oid = o.oid WHERE o.kind IN ('e', 'd', 'r')`,
  // Its version is that of the image.
  `SELECT name, NULL FROM object WHERE kind = 'x'`,
  `SELECT 'grants of ' || o.name, (SELECT ${listOf(`concat_ws(' ', ${roleName('a.grantee')}, a.privilege_type, a.is_grantable)`)} FROM aclexplode(o.acl) a)
    FROM object o WHERE o.acl IS NOT NULL`,
  `SELECT 'owner of ' || name, pg_get_userbyid(owner)::text FROM object WHERE pg_get_userbyid(owner) <> session_user AND kind <> 'x' AND name <> 'schema public'`,
];

/** Roles are the server's. One whose password was lost can't log in. */
const ROLES = [
  `SELECT 'role ' || a.rolname, concat_ws(' ', a.rolsuper, a.rolinherit, a.rolcreaterole, a.rolcreatedb, a.rolcanlogin, a.rolreplication, a.rolbypassrls, a.rolconnlimit,
      extract(epoch FROM a.rolvaliduntil), a.rolpassword IS NOT NULL, 'in',
      (SELECT ${listOf('pg_get_userbyid(m.roleid)::text')} FROM pg_auth_members m WHERE m.member = a.oid))
    FROM pg_authid a WHERE a.rolname !~ '^pg_' AND a.rolname <> session_user`,
];
