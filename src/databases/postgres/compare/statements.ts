// The psql scripts that print rows, counters, markers and effective privileges as `Reading` takes them. They work from Postgres 9.6 on.
import { FIRST_USER_OBJECT, quoteLiteral } from '../../../support/sql.ts';
import { MARKER_TABLE, OWN_ROW } from '../../common/reading.ts';
import { PAIR_TABLES } from '../../common/pair.ts';
import { DIGITS } from '../../common/row-digests.ts';
import { RELATION_KINDS } from './catalog-items.ts';

const isOfUsers = (catalog: string, oid: string): string =>
  `${oid} >= ${FIRST_USER_OBJECT} AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = '${catalog}'::regclass AND objid = ${oid} AND deptype = 'e')`;

/** As `shortName`. The search path has to be `pg_catalog`. */
const short = (name: string): string => `regexp_replace(${name}::text, '^public[.]', '')`;

/** Omits what belongs to an extension. */
const RELATIONS = `(SELECT c.oid, relname, relkind, relowner, relispopulated, nspname, ${short('c.oid::regclass')} AS name
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relpersistence <> 't' AND ${isOfUsers('pg_class', 'c.oid')}) AS r`;
const PAIR = PAIR_TABLES.map(quoteLiteral).join(', ');
export const TABLES = `${RELATIONS} WHERE relkind = 'r' AND relname <> '${MARKER_TABLE}'`;

/** By name, since the order of inherited columns may differ after a restore. */
const columnsOf = (from: string): string =>
  `(SELECT string_agg(format('t.%I', attname), ', ' ORDER BY attname) FROM ${from} attrelid = r.oid AND attnum > 0 AND NOT attisdropped)`;
const COLUMNS = columnsOf('pg_attribute WHERE');
const PRIMARY_KEY = columnsOf(
  'pg_attribute, pg_index WHERE indrelid = r.oid AND indisprimary AND attnum = ANY (indkey) AND',
);

const digest = (text: string): string => `left(md5(${text}), ${DIGITS})`;

/** Each table is read by a statement of its own: the server has room for some thousand locks only. */
export function selectRows(own: RegExp | undefined): string {
  // The text becomes part of a template of `format`.
  const pattern = own && quoteLiteral(own.source).replaceAll('%', '%%');
  const orOwn = pattern ? `CASE WHEN line ~ ${pattern} THEN '${OWN_ROW}' ELSE %s END` : '%s';
  return `
  SELECT format($$SELECT json_build_array('table', %L, %L)$$, name, CASE relkind WHEN 'm' THEN 'derived rows' ELSE 'rows' END),
    format($copy$COPY (SELECT ${orOwn} FROM (SELECT ROW(%s)::text AS line, ROW(%s)::text AS key, t.xmin AS version FROM ONLY %s AS t OFFSET 0) AS lines) TO STDOUT$copy$,
      CASE WHEN ${PRIMARY_KEY} IS NULL THEN '${digest('line')}' ELSE '${digest('key')} || ${digest('line')} || version' END, ${COLUMNS}, ${PRIMARY_KEY}, oid::regclass)
    FROM ${RELATIONS} WHERE relkind IN ('r', 'm') AND relispopulated AND relname <> '${MARKER_TABLE}' \\gexec
  SELECT json_build_array('table', '${LARGE_OBJECTS}') WHERE EXISTS (SELECT FROM pg_largeobject_metadata);
  COPY (SELECT ${digest('oid::text')} || ${digest(`oid::text::bytea || lo_get(oid)`)} FROM pg_largeobject_metadata) TO STDOUT;`;
}

export const LARGE_OBJECTS = 'pg_largeobject';

/** The values of a descending sequence are negated, so that later ones are always larger. Only a cycle may start again. */
export const selectCounters = (major: number): string => `
  SELECT format($$SELECT json_build_array('counter', %1$L, (last_value::numeric * sign(%2$s) - (NOT is_called)::int)::numeric(30)::text, %1$L) FROM %3$s WHERE NOT %4$s$$,
    'sequence ' || name, ${major < 10 ? `'increment_by'` : 'seqincrement'}, r.oid::regclass, ${major < 10 ? `'is_cycled'` : 'seqcycle::text'})
    FROM ${RELATIONS} ${major < 10 ? `WHERE relkind = 'S'` : 'JOIN pg_sequence ON seqrelid = r.oid'} \\gexec`;

/** For servers before version 14. A restore may move an inherited column, and print a generated one in another way. */
export const COLUMN_DEFINITIONS = `
  SELECT json_build_array('definition', format('column %s of %s', attname, name), concat_ws(' ', declared, expression),
      concat_ws(' ', declared, CASE WHEN generated = '' THEN expression END), '[]'::json)
    FROM ${RELATIONS} JOIN pg_attribute a ON attrelid = r.oid AND attnum > 0 AND NOT attisdropped
    LEFT JOIN pg_attrdef ON adrelid = r.oid AND adnum = attnum, pg_get_expr(adbin, adrelid) AS expression,
    coalesce(to_jsonb(a) ->> 'attgenerated', '') AS generated,
    concat_ws(' ', format_type(atttypid, atttypmod), CASE WHEN attnotnull THEN 'NOT NULL' END, to_jsonb(a) ->> 'attidentity', generated) AS declared
    WHERE relkind IN ('r', 'p', 'f');`;

export const MARKERS = `
  SELECT format($$SELECT json_build_array('marker', id) FROM %s$$, oid::regclass) FROM ${RELATIONS} WHERE relname = '${MARKER_TABLE}' \\gexec
  SELECT format($$SELECT json_build_array('pair', %L, service, counter) FROM %s$$, relname, oid::regclass) FROM ${RELATIONS} WHERE relname IN (${PAIR}) \\gexec`;

/** Returns SQL for those of the privileges for which `condition` holds. It calls them `p`. */
const held = (privileges: string, condition: string): string =>
  `ARRAY(SELECT p FROM unnest('{${privileges}}'::text[]) AS p WHERE ${condition})`;

const ATTRIBUTES = `ARRAY(SELECT p FROM (VALUES ('LOGIN', a.rolcanlogin), ('SUPERUSER', a.rolsuper), ('CREATEDB', a.rolcreatedb OR a.rolsuper),
  ('CREATEROLE', a.rolcreaterole OR a.rolsuper), ('REPLICATION', a.rolreplication OR a.rolsuper), ('BYPASSRLS', a.rolbypassrls OR a.rolsuper)) AS v (p, has) WHERE has)`;

/** A superuser is a member of every role, and would lose each role that a backup lacks. */
const MEMBERSHIPS = `CASE WHEN a.rolsuper THEN '{ALL PRIVILEGES}' ELSE ARRAY(SELECT 'the role ' || g.rolname FROM pg_roles g
  WHERE g.oid <> a.oid AND g.rolname <> 'pg_database_owner' AND pg_has_role(a.oid, g.oid, 'MEMBER')) END`;

const OF_COLUMNS = `ARRAY(SELECT p || ' (' || attname || ')' FROM pg_attribute, unnest('{SELECT,INSERT,UPDATE}'::text[]) AS p
  WHERE attrelid = r.oid AND attacl IS NOT NULL AND NOT attisdropped AND has_column_privilege(a.oid, r.oid, attnum, p) AND NOT has_table_privilege(a.oid, r.oid, p))`;

const NOUN = `CASE relkind ${Object.entries(RELATION_KINDS)
  .map(([kind, noun]) => `WHEN '${kind}' THEN '${noun} '`)
  .join(' ')} END`;

/** Asks the server what each user may do, so that it does not matter by which grant, role or ownership. */
export const selectPrivileges = (users: readonly string[]): string => `
  SELECT json_build_array('privileges', a.rolname, object, privileges) FROM pg_roles a, LATERAL (
    SELECT NULL, ${ATTRIBUTES} || ${MEMBERSHIPS}
    UNION ALL SELECT 'database ' || current_database(), ${held('CONNECT,TEMPORARY', 'has_database_privilege(a.oid, current_database(), p)')}
    UNION ALL SELECT 'schema ' || quote_ident(nspname), ${held('USAGE,CREATE', 'has_schema_privilege(a.oid, n.oid, p)')}
      FROM pg_namespace n WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
    UNION ALL SELECT ${NOUN} || name, CASE relkind WHEN 'S' THEN ${held('USAGE,SELECT,UPDATE', 'has_sequence_privilege(a.oid, r.oid, p)')}
        ELSE ${held('SELECT,INSERT,UPDATE,DELETE,TRUNCATE', 'has_table_privilege(a.oid, r.oid, p)')} || ${OF_COLUMNS} END
      FROM ${RELATIONS} WHERE relkind IN ('r', 'p', 'f', 'v', 'm', 'S')
    UNION ALL SELECT 'function ' || ${short('f.oid::regprocedure')}, ${held('EXECUTE', 'has_function_privilege(a.oid, f.oid, p)')}
      FROM pg_proc f WHERE ${isOfUsers('pg_proc', 'f.oid')} AND NOT pg_is_other_temp_schema(pronamespace)
  ) AS effective (object, privileges) WHERE a.rolname = ANY (ARRAY[${users.map(quoteLiteral).join(', ')}]::text[]);`;
