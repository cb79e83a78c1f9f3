// Postgres prints some expressions differently after it has parsed its own output, as it does in a restore: `status IN ('new', 'paid')` on
// a varchar is one. After that, the text stays the same. So the reader sends each expression through the parser once, and rolls that back.
import { randomBytes } from 'node:crypto';
import { type Catalog, type Column, relationOf } from './catalog-columns.ts';
import type { SqlQuery } from './session.ts';

/** Whether this session can run `REPRINT`. */
export const CAN_REPRINT = `NOT pg_is_in_recovery() AND has_database_privilege(current_database(), 'TEMP')
  AND EXISTS (SELECT FROM pg_language WHERE lanname = 'plpgsql')`;

/** A replica's role turns event triggers off. */
const WITHOUT_TRIGGERS = `set_config('session_replication_role', 'replica', true) WHERE current_setting('is_superuser')::boolean`;

/** What the server refuses to parse again stays as it is. */
const CREATE_REPRINT = `
  CREATE FUNCTION pg_temp.reprint(definition text, printer text) RETURNS text LANGUAGE plpgsql STRICT AS $$
  DECLARE printed text := definition;
  BEGIN
    BEGIN
      EXECUTE definition;
      EXECUTE printer INTO printed;
      RAISE 'undo';
    EXCEPTION WHEN OTHERS THEN NULL;
    END;
    RETURN printed;
  END $$;`;

/** Lines of a psql script, for a transaction that is rolled back. */
export const REPRINT = `SELECT ${WITHOUT_TRIGGERS} \\g /dev/null ${CREATE_REPRINT}`;

/**
 * Runs a statement that uses `reprintColumn` in a user's session. It rolls back its own work only, since a transaction may be open.
 * @returns undefined if the session is read-only, or if `query` takes only SELECT or has a new session for each call
 */
export async function selectReprinted<Row>(query: SqlQuery, select: string): Promise<Row[] | undefined> {
  // The rollback keeps variables, and a setting carries the rows out of the block. Its name is new, so a pool can't return earlier rows.
  const setting = `swarm_drill.rows_${randomBytes(8).toString('hex')}`;
  const block = `DO $block$ DECLARE selected text; BEGIN
    BEGIN
      PERFORM ${WITHOUT_TRIGGERS}; ${CREATE_REPRINT}
      EXECUTE $select$ SELECT json_agg(q) FROM (${select}) AS q $select$ INTO selected;
      RAISE 'undo';
    EXCEPTION WHEN OTHERS THEN NULL;
    END;
    PERFORM set_config('${setting}', coalesce(selected, ''), false);
  END $block$`;
  const take = `SELECT current_setting('${setting}', true) AS selected, set_config('${setting}', '', false)`;
  await query(block).catch(() => undefined);
  const [result] = await query<{ readonly selected: string | null }>(take);
  return result?.selected ? (JSON.parse(result.selected) as Row[]) : undefined;
}

const ofQuery = (query: string): string =>
  `pg_temp.reprint('CREATE TEMPORARY VIEW reprinted AS ' || ${query}, $$SELECT pg_get_viewdef('pg_temp.reprinted'::regclass)$$)`;

/** @param list SQL for the text of one or more expressions @param from SQL for the text of their FROM clause */
const ofExpressions = (list: string, from: string): string =>
  ofQuery(`'SELECT ROW(' || ${list} || ') IS NULL ' || ${from}`);

const fromRelation = (oid: string): string =>
  `CASE WHEN ${oid} <> 0 THEN 'FROM ONLY ' || ${oid}::regclass ELSE '' END`;

const REPRINTED: Readonly<Record<string, string | undefined>> = {
  // Bounds are constants.
  'pg_class.relpartbound': undefined,
  // The index of an exclusion constraint has its expressions.
  'pg_constraint.conbin': `CASE t.contype WHEN 'x' THEN '' WHEN 'c' THEN t.connoinherit || ${ofExpressions(
    'pg_get_expr(t.conbin, t.conrelid)',
    `CASE WHEN t.conrelid <> 0 THEN ${fromRelation('t.conrelid')}
      ELSE (SELECT 'FROM (SELECT NULL::' || format_type(typbasetype, typtypmod) || ' AS value) AS domain' FROM pg_type WHERE oid = t.contypid) END`,
  )} END`,
  'pg_proc.prosqlbody': `CASE WHEN t.prosqlbody IS NOT NULL THEN
    pg_temp.reprint(pg_get_functiondef(t.oid), 'SELECT pg_get_function_sqlbody(' || t.oid || ')') END`,
  'pg_rewrite.ev_action': `CASE t.rulename WHEN '_RETURN' THEN ${ofQuery('pg_get_viewdef(t.ev_class)')}
    ELSE pg_temp.reprint('CREATE OR REPLACE' || substr(pg_get_ruledef(t.oid), length('CREATE') + 1), 'SELECT pg_get_ruledef(' || t.oid || ')') END`,
  'pg_rewrite.ev_qual': undefined,
  'pg_trigger.tgqual': `CASE WHEN t.tgqual IS NOT NULL THEN ${ofExpressions(
    `substring(pg_get_triggerdef(t.oid) FROM ' WHEN [(](.*)[)] EXECUTE FUNCTION ')`,
    `format('FROM ONLY %1$s AS new, ONLY %1$s AS old', t.tgrelid::regclass)`,
  )} END`,
  // A copy of `typdefaultbin` as text.
  'pg_type.typdefault': `CASE WHEN t.typdefaultbin IS NOT NULL THEN '' END`,
};

/** Returns SQL for the text by which a column with an expression is compared. It is null where the column itself will do. */
export function reprintColumn(catalog: Catalog, { name, type }: Column): string | undefined {
  const column = `${catalog.name}.${name}`;
  if (column in REPRINTED || type !== 'pg_node_tree') return REPRINTED[column];
  const relation = relationOf(catalog);
  const reprinted = ofExpressions(`pg_get_expr(t.${name}, ${relation})`, fromRelation(relation));
  // Most defaults are constants.
  return `CASE WHEN t.${name}::text NOT LIKE '{CONST %' THEN ${reprinted} END`;
}
