// Who can't sign in to a server whose dump has loaded without an error. The drill itself comes as the superuser, through the socket.
import type { SqlKind } from '../../databases/all.ts';
import { sqlServerOf } from '../../databases/recognise.ts';
import type { Numbers } from '../../model/contents.ts';
import { findConnections } from '../../project/compose/connections.ts';
import { servicesOf, type Session } from '../deploy/session.ts';
import type { DumpTarget } from '../../project/drill-file/targets.ts';

const BECAUSE = {
  missing: 'no such account was restored',
  'no password': 'it was restored without a password',
  'no login': 'it was restored as a role that may not log in',
};

/**
 * Returns a flaw for each account that a service names and can't use.
 * @param hasLostPasswords whether the roles were dumped without them: an application may have the names of its roles anywhere
 */
export async function findLockedOut(
  session: Session,
  { service, database }: DumpTarget,
  hasLostPasswords: boolean,
): Promise<Numbers> {
  const clients = findConnections(service, servicesOf(session)).flatMap(({ client, user }) =>
    user === undefined ? [] : { client: client.name, user },
  );
  if (clients.length === 0 && !hasLostPasswords) return {};
  const accounts = await sqlServerOf(database as SqlKind).listAccounts({
    swarm: session.swarm,
    service: service.fullName,
  });
  const ofClients = clients.flatMap(({ client, user }) => {
    const state = accounts.get(user) ?? 'missing';
    return state === 'ready' ? [] : `${client} cannot sign in as ${user}: ${BECAUSE[state]}`;
  });
  const others = [...(hasLostPasswords ? accounts : [])]
    .filter(([name, state]) => state === 'no password' && !clients.some(({ user }) => user === name))
    .map(([name]) => `nobody can sign in as ${name}: the roles were dumped without their passwords`);
  return Object.fromEntries([...ofClients, ...others].map((flaw) => [flaw, 1]));
}
