// Tests passwords against the hashes of Postgres roles. A login would prove nothing, because images trust local connections.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { secretDigest } from '../../support/sha256.ts';
import type { PasswordHash, SqlAccount } from '../sql-server.ts';
import { findServer, selectRow } from './server.ts';

export async function readPostgresPasswords(account: SqlAccount): Promise<ReadonlyMap<string, PasswordHash>> {
  const { hashes } = await selectRow(
    await findServer(account),
    { hashes: 'json_object_agg(rolname, rolpassword)' },
    { from: 'pg_authid WHERE rolpassword IS NOT NULL' },
  );
  return new Map(
    Object.entries(JSON.parse(hashes || '{}') as Record<string, string>).map(([role, hash]) => [
      role,
      { digest: secretDigest(hash), matches: (password) => matchesPostgresHash(hash, role, password) },
    ]),
  );
}

/** Formats: https://www.postgresql.org/docs/current/catalog-pg-authid.html and RFC 5802, section 3. */
export function matchesPostgresHash(hash: string, role: string, password: string): boolean {
  const [scheme, iterations, salt = '', , serverKey] = hash.split(/[$:]/);
  if (scheme !== 'SCRAM-SHA-256')
    return hash === `md5${createHash('md5').update(`${password}${role}`).digest('hex')}`;
  const salted = pbkdf2Sync(
    password.normalize('NFKC'),
    Buffer.from(salt, 'base64'),
    Number(iterations),
    32,
    'sha256',
  );
  return createHmac('sha256', salted).update('Server Key').digest('base64') === serverKey;
}
