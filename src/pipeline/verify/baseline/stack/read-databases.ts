// Reads the databases of one SQL server, with the passwords of its accounts.
import type { DataSource, Reading, ReadOptions } from '../../../../databases/common/reading.ts';
import type { Logins } from '../../../deploy/logins.ts';
import { addPasswords } from './logins.ts';

/** Omits those that do not exist. The first database has the passwords, since they belong to the server. */
export async function readDatabases(
  source: DataSource,
  names: readonly string[],
  logins: Logins,
  options: ReadOptions,
): Promise<Map<string, Reading>> {
  const readings = new Map<string, Reading>();
  for (const [index, name] of names.entries()) {
    const [reading, accounts] = await Promise.all([
      source.read(name, options),
      index === 0 ? source.readAccounts() : [],
    ]);
    if (!reading) continue;
    addPasswords(reading, accounts, logins, options.users);
    readings.set(name, reading);
  }
  return readings;
}
