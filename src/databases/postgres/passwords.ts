// Tests passwords against the hashes of Postgres roles. A login would prove nothing, because images trust local connections.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { secretDigest } from '../../support/sha256.ts';
import type { Account } from '../common/reading.ts';
import { type PostgresServer, selectRow } from './server.ts';

/** Only a superuser sees the hashes. */
export async function readAccounts(server: PostgresServer): Promise<Account[]> {
  const { hashes } = await selectRow(
    server,
    { hashes: `json_object_agg(rolname, ${server.isLimited ? `''::text` : `coalesce(rolpassword, '')`})` },
    { from: `${server.isLimited ? 'pg_roles' : 'pg_authid'} WHERE rolcanlogin` },
  );
  return Object.entries(JSON.parse(hashes || '{}') as Record<string, string>).map(([user, hash]) => ({
    name: user,
    user,
    digest: hash && secretDigest(hash),
    accepts: (password) => matchesPostgresHash(hash, user, password),
  }));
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
