// What the catalogs of MariaDB and MySQL say about objects, as lines that are the same for two dumps of an unchanged database.
import { unescapePrinted } from '../common/row-source.ts';
import { OWN_ACCOUNTS, quoteText } from './sql.ts';
import { IF_IT_EXISTS, query, type MariadbServer } from './server.ts';

/** A part of a definition: an object may have several. */
export interface Part {
  readonly database: string;
  readonly kind: string;
  readonly name: string;
  /** The table that it belongs to; empty for what belongs to none. */
  readonly table: string;
  readonly text: string;
}

/** A line each: a table of `information_schema`, then the columns of a `Part`. */
const OBJECTS = `
tables | table_schema | CASE table_type WHEN 'VIEW' THEN 'view' WHEN 'SEQUENCE' THEN 'sequence' ELSE 'table' END | table_name | '' | ''
columns | table_schema | 'columns' | '' | table_name | lpad(ordinal_position, 5, 0), column_name, column_type, is_nullable, column_default, extra, generation_expression, collation_name
statistics | table_schema | CASE WHEN index_name = 'PRIMARY' THEN 'primary key' WHEN non_unique = 0 THEN 'unique rule' ELSE 'index' END | IF(index_name = 'PRIMARY', '', index_name) | table_name | lpad(seq_in_index, 3, 0), column_name, sub_part, index_type
key_column_usage | table_schema | IF(referenced_table_name IS NULL, '', 'foreign key') | constraint_name | table_name | lpad(ordinal_position, 3, 0), column_name, referenced_table_name, referenced_column_name
referential_constraints | constraint_schema | 'foreign key' | constraint_name | table_name | update_rule, delete_rule
views | table_schema | 'view' | table_name | '' | view_definition, check_option, security_type, definer
triggers | trigger_schema | 'trigger' | trigger_name | event_object_table | action_timing, event_manipulation, definer, action_statement
routines | routine_schema | lower(routine_type) | routine_name | '' | dtd_identifier, is_deterministic, sql_data_access, security_type, definer, routine_definition
parameters | specific_schema | lower(routine_type) | specific_name | '' | lpad(ordinal_position, 3, 0), parameter_mode, parameter_name, dtd_identifier
events | event_schema | 'event' | event_name | '' | interval_value, interval_field, status, definer, event_definition`;

/** Each server reads only the comments of its own versions that have the table. */
const checksIn = (names: string): string =>
  `SELECT '', '', '', '', '' FROM DUAL WHERE false
    /*M!100310 UNION ALL SELECT constraint_schema, 'check', constraint_name, table_name, check_clause
      FROM information_schema.check_constraints WHERE constraint_schema IN (${names}) */
    /*!80016 UNION ALL SELECT c.constraint_schema, 'check', c.constraint_name, t.table_name, c.check_clause
      FROM information_schema.check_constraints c JOIN information_schema.table_constraints t USING (constraint_schema, constraint_name)
      WHERE t.constraint_type = 'CHECK' AND c.constraint_schema IN (${names}) */`;

/** Reads what is in these databases, and all accounts with their privileges, never a password. */
export async function readCatalog(server: MariadbServer, databases: readonly string[]): Promise<Part[]> {
  return parseCatalog([
    ...(await query(server, `${selectCatalog(databases).join(';\n')};`)),
    ...(await query(server, MEMBERS, IF_IT_EXISTS)),
  ]);
}

/** Returns the statements for everything but `MEMBERS`. */
export function selectCatalog(databases: readonly string[]): string[] {
  const names = databases.map(quoteText).join(', ');
  return [
    ...OBJECTS.trim()
      .split('\n')
      .map((line) => {
        const [table, database, kind, name, of, text] = line.split(' | ');
        return `SELECT ${database}, ${kind}, ${name}, ${of}, concat_ws(' ', ${text}) FROM information_schema.${table} WHERE ${database} IN (${names})`;
      }),
    checksIn(names),
    ...PRIVILEGES.map(
      ([of, database, table, column]) =>
        `SELECT ${database}, IF('${of}' = 'user_privileges', 'role', 'grants to'), replace(grantee, '''', ''), ${table}, concat_ws(' ', privilege_type, is_grantable, ${column})
          FROM information_schema.${of} WHERE replace(substring_index(grantee, '@', 1), '''', '') NOT IN (${OWN_ACCOUNTS}, 'PUBLIC', '')`,
    ),
  ];
}

export function parseCatalog(lines: readonly string[]): Part[] {
  const parts = lines.map((line) => {
    const [database = '', kind = '', name = '', table = '', text = ''] = line
      .split('\t')
      .map(unescapePrinted);
    return { database, kind, name, table, text };
  });
  // Other keys are indexes, too.
  return parts.filter(({ kind }) => kind !== '');
}

const PRIVILEGES = [
  ['user_privileges', "''", "''", "''"],
  ['schema_privileges', 'table_schema', "''", "''"],
  ['table_privileges', 'table_schema', 'table_name', "''"],
  ['column_privileges', 'table_schema', 'table_name', 'column_name'],
] as const;

/** Who has which role: a server has one of these tables, and not every user may read it. */
export const MEMBERS = `
  SELECT '', 'role', concat(user, '@', host), '', concat('in ', role) FROM mysql.roles_mapping WHERE user NOT IN (${OWN_ACCOUNTS});
  SELECT '', 'role', concat(to_user, '@', to_host), '', concat('in ', from_user) FROM mysql.role_edges WHERE to_user NOT IN (${OWN_ACCOUNTS});`;
