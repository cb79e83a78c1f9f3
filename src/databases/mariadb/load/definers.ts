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

/** Returns a pair for each object whose definer is missing: the account, and the object. */
async function listMissing(server: MariadbServer, databases: readonly string[]): Promise<string[][]> {
  if (databases.length === 0) return [];
  // Who may not read the accounts may not define anything for others either.
  const missing = await query(
    server,
    `SELECT o.definer, concat(o.kind, ' ', o.db, '.', o.name) FROM (${OBJECTS}) AS o WHERE o.db IN (${databases.map(quoteText).join(', ')})
      AND NOT EXISTS (SELECT 1 FROM mysql.user u WHERE BINARY concat(u.user, '@', u.host) = BINARY o.definer) ORDER BY 1, 2`,
    IF_IT_EXISTS,
  );
  return missing.map((line) => line.split('\t'));
}

/** Creates each missing definer as a locked account, and returns their names. */
export async function createDefiners(server: MariadbServer, databases: readonly string[]): Promise<string[]> {
  const definers = [...new Set((await listMissing(server, databases)).map(([definer = '']) => definer))];
  for (const definer of definers) {
    const [user = '', host = ''] = definer.split(/@(?=[^@]*$)/);
    const account = `${quoteText(user)}@${quoteText(host)}`;
    // In MariaDB, a definer without a host is a role.
    const create = host === '' ? `ROLE ${quoteText(user)}` : `USER ${account} ACCOUNT LOCK`;
    await query(server, `CREATE ${create}; GRANT ALL ON *.* TO ${host === '' ? quoteText(user) : account}`);
  }
  return definers;
}

/** Returns the problem `no-definer`, if there is one. */
export async function findMissingDefiners(
  server: MariadbServer,
  databases: readonly string[],
): Promise<DrillError | undefined> {
  const missing = await listMissing(server, databases);
  const [first, ...others] = missing;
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
