// Reads the databases of one SQL server, with the passwords of its accounts.
import type { Account, DataSource, Reading, ReadOptions } from '../../../../databases/common/reading.ts';

/** The passwords that services are configured with, by their origin. */
type Passwords = ReadonlyMap<string, string>;

/** Omits those that do not exist. The first database has the passwords, since they belong to the server. */
export async function readDatabases(
  source: DataSource,
  names: readonly string[],
  passwords: Passwords,
  options: ReadOptions,
): Promise<Map<string, Reading>> {
  const readings = new Map<string, Reading>();
  for (const [index, name] of names.entries()) {
    const [reading, accounts] = await Promise.all([
      source.read(name, options),
      index === 0 ? source.readAccounts() : [],
    ]);
    if (!reading) continue;
    addPasswords(reading, accounts, passwords, options.users);
    readings.set(name, reading);
  }
  return readings;
}

/** A hash gets a new salt whenever its password is set, so the drill tests the passwords of the services against it. */
export function addPasswords(
  reading: Reading,
  accounts: readonly Account[],
  passwords: Passwords,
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
