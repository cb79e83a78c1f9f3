// Tests a password against the hash of a MariaDB or MySQL account. Failed logins could lock the account.
import { createHash } from 'node:crypto';

/**
 * Supports `mysql_native_password` and `caching_sha2_password`; other hashes match nothing.
 * @param literal the hash as SHOW CREATE USER prints it: quoted, or hexadecimal
 */
export function matchesMariadbHash(literal: string, password: string): boolean {
  const hash = literal.startsWith('0x')
    ? Buffer.from(literal.slice(2), 'hex').toString('latin1')
    : literal.slice(1, -1);
  const key = Buffer.from(password);
  const [, thousands = '', salt = '', expected] = /^\$A\$([\dA-F]{3})\$(.{20})(.{43})$/s.exec(hash) ?? [];
  if (expected === undefined) return hash === `*${sha1(sha1(key)).toString('hex').toUpperCase()}`;
  return (
    encode(shaCrypt(key, Buffer.from(salt, 'latin1'), Number.parseInt(thousands, 16) * 1000)) === expected
  );
}

const sha1 = (data: Buffer): Buffer => createHash('sha1').update(data).digest();
const sha256 = (...parts: readonly Buffer[]): Buffer =>
  createHash('sha256').update(Buffer.concat(parts)).digest();
const NOTHING = Buffer.alloc(0);

/** https://www.akkadia.org/drepper/SHA-crypt.txt */
function shaCrypt(key: Buffer, salt: Buffer, rounds: number): Buffer {
  const alternate = sha256(key, salt, key);
  const parts = [key, salt, Buffer.alloc(key.length, alternate)];
  for (let bits = key.length; bits > 0; bits >>= 1) parts.push(bits & 1 ? alternate : key);
  let digest = sha256(...parts);
  const derive = (part: Buffer, times: number): Buffer =>
    Buffer.alloc(part.length, sha256(...Array<Buffer>(times).fill(part)));
  const [p, s] = [derive(key, key.length), derive(salt, 16 + digest.readUInt8(0))];
  for (let round = 0; round < rounds; round++) {
    const [first, last] = round % 2 ? [p, digest] : [digest, p];
    digest = sha256(first, round % 3 ? s : NOTHING, round % 7 ? p : NOTHING, last);
  }
  return digest;
}

const ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** The base 64 of SHA-crypt, which permutes the bytes. */
function encode(digest: Buffer): string {
  const groups = Array.from({ length: 10 }, (_, group) => [0, 10, 20].map((at) => (group * 21 + at) % 30));
  return [...groups, [31, 30]]
    .flatMap((group) => {
      const value = group.reduce((sum, at) => (sum << 8) | digest.readUInt8(at), 0);
      return Array.from({ length: group.length + 1 }, (_, digit) => ALPHABET[(value >> (6 * digit)) & 63]);
    })
    .join('');
}
