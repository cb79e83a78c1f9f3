// Changes a password in the database, but not where its clients read it.
import { randomBytes } from 'node:crypto';
import { psqlAs } from '../../databases/postgres/superuser.ts';
import type { Reversible } from '../../model/disaster.ts';
import { usage } from '../../support/errors.ts';
import { quoteIdentifier, quoteLiteral } from '../../support/sql.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { causeFailure, witnessSecret } from './cause.ts';

/** A Postgres service. Its socket must accept the superuser without a password, as in the official image. */
export interface PasswordServer {
  readonly swarm: Swarm;
  readonly service: string;
  readonly user: string;
}

/**
 * Sets a random password that no client knows. `undo` restores the old one.
 * @throws DrillError `usage` if there is no such role, or it has no password
 */
export async function changePassword(server: PasswordServer, role: string): Promise<Reversible<Swarm>> {
  const original = await readHash(server, role);
  if (original === '')
    throw usage(
      `changePassword: the server has no role "${role}" with a password`,
      'Pass a role that logs in with a password.',
    );
  return causeFailure({
    name: `change the password of the role ${role} of ${server.service}`,
    survivors: server.swarm,
    witnesses: [witnessSecret(`password of ${role}`, () => readHash(server, role))],
    cause: () => setPassword(server, role, randomBytes(24).toString('base64url')),
    // Postgres also accepts a hash.
    reverse: () => setPassword(server, role, original),
  });
}

/** @returns the stored password hash; empty if there is none */
const readHash = async (server: PasswordServer, role: string): Promise<string> =>
  (await query(server, `SELECT rolpassword FROM pg_authid WHERE rolname = ${quoteLiteral(role)}`)).trim();

const setPassword = (server: PasswordServer, role: string, password: string): Promise<string> =>
  query(server, `ALTER ROLE ${quoteIdentifier(role)} PASSWORD ${quoteLiteral(password)}`);

/** As input: arguments are visible to every user of the node. */
const query = ({ swarm, service, user }: PasswordServer, sql: string): Promise<string> =>
  swarm.execInTask(service, psqlAs(user), { input: `${sql};\n` });
