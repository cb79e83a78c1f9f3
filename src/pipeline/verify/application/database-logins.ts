// Tests the passwords of the services against the hashes in the restored SQL servers. No password leaves this process.
import type { Account } from '../../../databases/common/reading.ts';
import { runsSql, sqlServerOf } from '../../../databases/recognise.ts';
import { type Connection, findConnections } from '../../../project/compose/connections.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { readLives } from '../../deploy/lives.ts';
import { findLogins, originOf, readSettings } from '../../deploy/logins.ts';
import { servicesToStart, type Session } from '../../deploy/session.ts';
import type { RestoredApplication } from './application.ts';
import { type Judged, notCheckedFor, type Past } from './findings.ts';
import { whenServerIsUp } from './when-server-is-up.ts';
import { describeTested, describeUntested, found } from './wording/logins.ts';

export interface Login {
  /** Names of services, as messages have them. */
  readonly client: string;
  readonly server: string;
  readonly user: string;
  /** The variable or file with the password; undefined if it may be any of the client's. */
  readonly passwordIn: string | undefined;
  /** Never print one. */
  readonly passwords: readonly string[];
  /** All of the server. */
  readonly accounts: readonly Account[];
}

/** Returns each SQL server whose account a service names. */
export function listServersWithClients(session: Session) {
  const services = servicesToStart(session);
  return services.filter(runsSql).flatMap((server) => {
    const connections = findConnections(server, services).flatMap(({ user, ...rest }) =>
      user === undefined ? [] : { ...rest, user },
    );
    return connections.length > 0 ? { server, connections } : [];
  });
}

/** @throws DrillError if a server cannot be queried */
export async function checkLogins(application: RestoredApplication, past: Past): Promise<Judged> {
  const { session } = application;
  const { swarm, stacks } = session;
  const logins: Login[] = [];
  for (const { server, connections } of listServersWithClients(session)) {
    const accounts = await whenServerIsUp(application, server, async () =>
      (await sqlServerOf(server.database).openData({ swarm, service: server.fullName })).readAccounts(),
    );
    for (const connection of connections) {
      const { client, user, passwordIn } = connection;
      const passwords = await readPasswords(session, connection);
      const names = { client: nameOf(client, stacks), server: nameOf(server, stacks) };
      logins.push({ ...names, user, passwordIn, passwords, accounts });
    }
  }
  return judgeLogins(logins, past);
}

/** Also reads a container that has exited, since a wrong password may be the reason. */
async function readPasswords(session: Session, { client, passwordIn }: Connection): Promise<string[]> {
  const { running, lastEnded } = await readLives(session.swarm, client.fullName);
  const container = running ?? lastEnded;
  const { passwords } = findLogins(container ? await readSettings({ ...container, service: client }) : []);
  // Services often share one env file, so the right password in another variable proves nothing.
  return [...passwords].flatMap(([origin, password]) =>
    passwordIn === undefined || origin === originOf(passwordIn, client.fullName) ? password : [],
  );
}

/** A wrong password is a doubt: the backup may be sound, and only the drill's value outdated. */
export function judgeLogins(logins: readonly Login[], past: Pick<Past, 'settle'>): Judged {
  const hashed = logins.map((one) => ({
    ...one,
    thing: `${one.client}:${one.user}@${one.server}`,
    accounts: one.accounts.filter(({ user, digest }) => user === one.user && digest !== ''),
  }));
  const tested = hashed.filter(({ accounts, passwords }) => accounts.length > 0 && passwords.length > 0);
  const wrong = tested.filter(
    ({ accounts, passwords }) => !accounts.some(({ accepts }) => passwords.some(accepts)),
  );
  return {
    findings: wrong.map(({ thing, client, server, user, passwordIn }) =>
      past.settle({
        ...found('database-password-refused', { subject: client, server, user, passwordIn }),
        thing,
        is: 'doubt',
        number: 1,
      }),
    ),
    usual: {},
    sound: tested.flatMap(({ thing }) => (wrong.some((one) => one.thing === thing) ? [] : thing)),
    compared: tested.length,
    excluded: hashed.flatMap((one) =>
      tested.includes(one) ? [] : { what: describeUntested(one), count: 1 },
    ),
    ...(tested.length === 0
      ? notCheckedFor([found('no-database-password-to-test')])
      : { detail: describeTested(tested.length - wrong.length, tested.length) }),
  };
}
