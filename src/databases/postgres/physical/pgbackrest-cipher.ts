// Opens the WAL files of an encrypted pgBackRest repository where it is stored. They have the format of `openssl enc`, with SHA-1.
import { createDecipheriv, hash } from 'node:crypto';
import type { StoredBackup } from '../../tool.ts';

const MAGIC = 'Salted__';
const SALT_END = 16;

/**
 * Returns the backup with a `read` that decrypts. The user's passphrase opens `archive.info`, which has that of the WAL.
 * @param info path of that file
 */
export function decrypting(backup: StoredBackup, info: string): StoredBackup {
  let passphrase: Promise<string> | undefined;
  async function read(path: string): Promise<Buffer> {
    const stored = await backup.read(path);
    if (stored.toString('latin1', 0, MAGIC.length) !== MAGIC) return stored;
    return decrypt(stored, await (passphrase ??= findPassphrase(backup, info)));
  }
  return { ...backup, read };
}

/** @throws Error if neither the service's variables nor its mounted settings have the passphrase */
async function findPassphrase({ service, read, readMounted }: StoredBackup, info: string): Promise<string> {
  const { PGBACKREST_CONFIG: named, PGBACKREST_REPO1_CIPHER_PASS: given } = service.environment;
  const files = named ? [named] : ['/etc/pgbackrest/pgbackrest.conf', '/etc/pgbackrest.conf'];
  const lines = files.map(readMounted).join('\n');
  const written = lines.matchAll(/^\s*repo1?-cipher-pass\s*=\s*(.*\S)/gm).map(([, value = '']) => value);
  const encrypted = await read(info);
  for (const candidate of given ? [given] : written)
    try {
      const [, found] = /^cipher-pass="(.+)"$/m.exec(String(decrypt(encrypted, candidate))) ?? [];
      if (found !== undefined) return found;
    } catch {
      // It is that of another stanza.
    }
  throw new Error("the repository is encrypted, and only the service's container has the passphrase");
}

function decrypt(stored: Buffer, passphrase: string): Buffer {
  const seed = Buffer.concat([Buffer.from(passphrase), stored.subarray(MAGIC.length, SALT_END)]);
  // OpenSSL's EVP_BytesToKey, which Node.js no longer offers.
  const next = (digest: Buffer): Buffer => hash('sha1', Buffer.concat([digest, seed]), 'buffer');
  const first = next(Buffer.alloc(0));
  const second = next(first);
  const bytes = Buffer.concat([first, second, next(second)]);
  const decipher = createDecipheriv('aes-256-cbc', bytes.subarray(0, 32), bytes.subarray(32, 48));
  return Buffer.concat([decipher.update(stored.subarray(SALT_END)), decipher.final()]);
}
