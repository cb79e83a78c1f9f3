// Views, routines, triggers and events run with the rights of who defined them. A server creates them without that user, and they fail when
// they are used.
import { type DrillError, finding } from '../../../support/errors.ts';
import { quoteText } from '../sql.ts';
import { IF_IT_EXISTS, query, type MariadbServer } from '../server.ts';

/** Some run with the rights of who uses them. */
const OBJECTS = `
  SELECT 'view' AS kind, table_schema AS db, table_name AS name, definer FROM information_schema.views WHERE security_type = 'DEFINER'
  UNION ALL SELECT lower(routine_type), routine_schema, routine_name, definer FROM information_schema.routines WHERE security_type = 'DEFINER'
  UNION ALL SELECT 'trigger', trigger_schema, trigger_name, definer FROM information_schema.triggers
  UNION ALL SELECT 'event', event_schema, event_name, definer FROM information_schema.events`;

/** Returns the problem `no-definer`, if there is one. */
export async function findMissingDefiners(
  server: MariadbServer,
  databases: readonly string[],
): Promise<DrillError | undefined> {
  if (databases.length === 0) return undefined;
  // Who may not read the accounts may not define anything for others either.
  const missing = await query(
    server,
    `SELECT o.definer, concat(o.kind, ' ', o.db, '.', o.name) FROM (${OBJECTS}) AS o WHERE o.db IN (${databases.map(quoteText).join(', ')})
      AND NOT EXISTS (SELECT 1 FROM mysql.user u WHERE BINARY concat(u.user, '@', u.host) = BINARY o.definer) ORDER BY 1, 2`,
    IF_IT_EXISTS,
  );
  const [first, ...others] = missing.map((line) => line.split('\t'));
  if (first === undefined) return undefined;
  const [definer = '', object = ''] = first;
  const more = others.length > 0 ? `; in all, ${missing.length} objects have a missing DEFINER` : '';
  return finding(
    `the DEFINER of ${object} is the user ${definer}, who does not exist${more} (service ${server.task.service})`,
    {
      code: 'no-definer',
      node: server.task.node.name,
      output: [first, ...others].map((line) => line.toReversed().join(' is defined by ')).join('\n'),
      isOwnOutput: true,
      hint: 'Make the backup job dump the user accounts too, with --all-databases or with `mariadb-dump --system=users --insert-ignore`. Or create the user when the stack starts.',
    },
  );
}
