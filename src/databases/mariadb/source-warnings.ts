// What is wrong with the server that is backed up, said while it still exists.
import { unescapePrinted } from '../common/row-source.ts';
import { quoteName, quoteText } from './sql.ts';
import { IF_IT_EXISTS, query, runClient, SCRIPT_OPTIONS, type MariadbServer } from './server.ts';

/** Returns what a replica lacks; nothing for a server that is none, or whose user may not ask. */
export async function readReplicaWarnings(server: MariadbServer): Promise<string[]> {
  const client = [server.client, '--vertical', ...SCRIPT_OPTIONS, ...IF_IT_EXISTS] as const;
  const status = await runClient(server, client, { input: 'SHOW REPLICA STATUS;' });
  // MariaDB says slave and master, MySQL replica and source.
  const field = (name: string): string => new RegExp(`^ *\\w+_${name}: (\\S*)`, 'm').exec(status)?.[1] ?? '';
  const { service } = server.task;
  const [connected, applies, behind] = ['IO_Running', 'SQL_Running', 'Behind_\\w+'].map(field);
  if (status === '' || (connected === 'Yes' && applies === 'Yes' && behind === '0')) return [];
  if (connected !== 'Yes') return [`${service}: is a replica without a connection to its primary`];
  return [
    applies === 'Yes'
      ? `${service}: is a replica that is ${behind} s behind its primary`
      : `${service}: is a replica that no longer applies changes from its primary`,
  ];
}

/** Returns the views whose tables or functions no longer exist: no server creates such a view, and the dump program stops at the first. */
export async function findStaleViews(server: MariadbServer, database: string): Promise<string[]> {
  const listed = await query(
    server,
    `SELECT table_name FROM information_schema.views WHERE table_schema = ${quoteText(database)}`,
  );
  const views = listed.map(unescapePrinted);
  const end = 'swarm-drill-next-view';
  const fields = views.map(
    (view) => `SHOW FIELDS FROM ${quoteName(database)}.${quoteName(view)}; SELECT '${end}';`,
  );
  const found = (await query(server, fields.join('\n'), IF_IT_EXISTS)).join('\n').split(end);
  return views.filter((_, index) => found[index]?.trim() === '');
}
