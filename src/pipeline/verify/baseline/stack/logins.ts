// The database accounts that the services name, and the passwords that they are configured with.
import type { Account, Reading } from '../../../../databases/common/reading.ts';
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

/** A hash gets a new salt whenever its password is set, so the drill tests the passwords of the services against it. */
export function addPasswords(
  reading: Reading,
  accounts: readonly Account[],
  { passwords }: Logins,
  users: readonly string[],
): void {
  for (const { name, user, digest, accepts } of accounts) {
    const password = [...new Set(passwords.values())].find(accepts);
    const tested = [...passwords].map(([origin, value]) => `${value === password ? '+' : '-'}${origin}`);
    const unknown = users.includes(user) ? 'unknown passwords' : 'other passwords';
    const aspects = {
      passwords: tested.join('\n'),
      salts: digest,
      ...(password === undefined && { [unknown]: digest }),
    };
    reading.add({ kind: 'privilege', name, presence: 'salts', aspects });
  }
}
