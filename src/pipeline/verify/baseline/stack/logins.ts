// The database accounts that the services name, and the passwords that they are configured with.
import type { Account } from '../../../../databases/common/reading.ts';
import { findLogins, type Logins, readSettings } from '../../../deploy/logins.ts';
import type { Session } from '../../../deploy/session.ts';
import { inspectContainers, isRunning } from './service-containers.ts';

export async function readLogins(session: Session): Promise<Logins> {
  const containers = (await inspectContainers(session)).filter(isRunning);
  return findLogins((await Promise.all(containers.map(readSettings))).flat());
}

/** Returns the users whose name or password a service has. */
export function findUsers(accounts: readonly Account[], { passwords, words }: Logins): string[] {
  const values = [...new Set(passwords.values())];
  const named = accounts.filter(({ user, accepts }) => words.has(user) || values.some(accepts));
  return [...new Set(named.map(({ user }) => user))];
}
