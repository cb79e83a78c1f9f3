// The roles of a Postgres server, as an application in another container finds them.
import type { ServiceRef } from '../../lab/containers/task.ts';
import type { AccountState } from '../sql-server.ts';
import { findServer, selectRow, withImageAccount } from './server.ts';

export async function listRoles({ swarm, service }: ServiceRef): Promise<ReadonlyMap<string, AccountState>> {
  const server = await findServer(await withImageAccount({ swarm, service }));
  // A server that trusts its network asks nobody for a password. Before version 10, no view has its rules.
  // Any other account sees neither the rules nor the passwords.
  const asks = server.isLimited
    ? 'false'
    : Number.parseInt(server.version) < 10
      ? 'true'
      : `EXISTS (SELECT FROM pg_hba_file_rules
    WHERE type <> 'local' AND address NOT IN ('127.0.0.1', '::1') AND auth_method IN ('md5', 'password', 'scram-sha-256'))`;
  const state = `CASE WHEN NOT rolcanlogin THEN 'no login' WHEN rolpassword IS NULL AND ${asks} THEN 'no password' ELSE 'ready' END`;
  const { roles } = await selectRow(
    server,
    { roles: `json_object_agg(rolname, ${state})` },
    { from: server.isLimited ? 'pg_roles' : 'pg_authid' },
  );
  return new Map(Object.entries(JSON.parse(roles) as Record<string, AccountState>));
}
