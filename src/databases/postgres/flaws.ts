// What is wrong with a database of Postgres that was loaded without an error: nobody can add rows to it, or opens its files.
import type { Numbers } from '../../model/contents.ts';
import { FIRST_USER_OBJECT } from '../../support/sql.ts';
import { beforeName } from './definitions.ts';

/** A sequence that numbers a unique column. */
export interface Numbering {
  readonly sequence: string;
  /** Its schema and its name in that. */
  readonly path: readonly [schema: string, name: string];
  readonly table: string;
  readonly column: string;
  readonly isUsed: boolean;
  readonly isBehind: boolean;
}

/** A column whose values are, or may be, numbers of large objects. */
interface ObjectColumn {
  readonly references: string;
  readonly missing: number;
}

export type Finding = Numbering | ObjectColumn;

/** So many of the next numbers of a sequence have to be free: the first rows of a table may have been deleted. */
const FREE = 1000;

/** Returns psql input that prints a JSON object for each `Finding`. @param other as of `beforeName` */
export const selectFlaws = (other: string | undefined): string => `
  SELECT format('SELECT json_build_object(''sequence'', %L::text, ''path'', ARRAY[%L, %L]::text[], ''table'', %L::text, ''column'', %L::text, ''isUsed'', s.is_called OR s.last_value <> %s, ''isBehind'', (
        SELECT t.%I FROM ONLY %I.%I t WHERE t.%I BETWEEN greatest(least(s.next, s.next + %s), -9223372036854775808)::int8 AND least(greatest(s.next, s.next + %s), 9223372036854775807)::int8
          AND (t.%I - s.next) %% %s = 0 ORDER BY 1 LIMIT 1) IS NOT NULL)
      FROM (SELECT is_called, last_value, last_value::numeric + CASE WHEN is_called THEN %s ELSE 0 END AS next FROM %I.%I) s',
      ${beforeName(other)} || q.relname, n.nspname, q.relname, ${beforeName(other).replaceAll('n.', 'm.')} || c.relname, a.attname, p.start_value,
      a.attname, m.nspname, c.relname, a.attname, ${FREE - 1} * p.increment::numeric, ${FREE - 1} * p.increment::numeric, a.attname, p.increment, p.increment, n.nspname, q.relname)
    FROM (
      SELECT objid AS sequence, refobjid AS relation, refobjsubid AS number FROM pg_depend
        WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_class'::regclass AND refobjsubid > 0 AND deptype = 'i'
      UNION SELECT d.refobjid, f.adrelid, f.adnum FROM pg_depend d JOIN pg_attrdef f ON f.oid = d.objid
        WHERE d.classid = 'pg_attrdef'::regclass AND d.refclassid = 'pg_class'::regclass) AS numbering
    JOIN pg_class q ON q.oid = numbering.sequence AND q.relkind = 'S' JOIN pg_namespace n ON n.oid = q.relnamespace
    JOIN pg_class c ON c.oid = numbering.relation AND c.relkind = 'r' AND c.relpersistence <> 't' JOIN pg_namespace m ON m.oid = c.relnamespace
    JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = numbering.number AND a.atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype),
    pg_sequence_parameters(q.oid) p
    WHERE NOT p.cycle_option AND q.oid >= ${FIRST_USER_OBJECT} AND EXISTS (
      SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisunique AND i.indpred IS NULL AND i.indkey[0] = a.attnum AND i.indclass[1] IS NULL) \\gexec
  SELECT format('SELECT json_build_object(''references'', %L::text, ''missing'', missing) FROM (
        SELECT count(*) AS number, count(DISTINCT t.%I) AS different, min(t.%I::int8) AS lowest, count(*) FILTER (WHERE m.oid IS NULL) AS missing
          FROM ONLY %I.%I t LEFT JOIN pg_largeobject_metadata m ON m.oid = t.%I WHERE t.%I <> 0) s
      WHERE missing > 0 AND (missing < number OR %L OR different = number AND lowest >= ${FIRST_USER_OBJECT})',
      ${beforeName(other)} || c.relname || '.' || a.attname, a.attname, a.attname, n.nspname, c.relname, a.attname, a.attname, t.typname = 'lo')
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
    JOIN pg_type t ON t.oid = a.atttypid
    WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND c.oid >= ${FIRST_USER_OBJECT}
      AND CASE WHEN 'oid'::regtype IN (t.oid, t.typbasetype) THEN a.attname !~* '${OTHER_OBJECTS}' ELSE false END \\gexec`;

/** Columns with numbers of tables, types, roles and the like, which another server gives anew. */
const OTHER_OBJECTS =
  '^oid$|(rel|relation|table|class|index|seq|sequence|type|proc|func|function|db|database|role|user|owner|schema|namespace|nsp|ns|trigger|constraint)_?(o?id)$';

/** Returns the sequences that are behind their tables. @param rows of each table */
export function findBehind(found: readonly Finding[], rows: Numbers): Numbering[] {
  const numbered = found.filter((one) => 'sequence' in one);
  const areUsed = numbered.some(({ isUsed }) => isUsed);
  /** Rows of a short list, such as countries, often come with their numbers: no sequence ever counted them, and nobody adds one. */
  const isList = ({ isUsed, table }: Numbering): boolean => !isUsed && areUsed && (rows[table] ?? 0) <= SHORT;
  return numbered.filter((one) => one.isBehind && !isList(one));
}
const SHORT = 300;

/** @param behind the sequences for which the backup is to blame */
export const describeFlaws = (found: readonly Finding[], behind: readonly Numbering[]): Numbers =>
  Object.fromEntries([
    ...behind.map(({ sequence, table, column }): [string, number] => [
      `sequence ${sequence} is behind ${table}.${column}: new rows will be refused`,
      1,
    ]),
    ...found
      .filter((one) => 'references' in one)
      .map(({ references, missing }): [string, number] => [
        `large objects of ${references} are missing`,
        missing,
      ]),
  ]);
