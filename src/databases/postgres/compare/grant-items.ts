// Turns owners, roles and access control lists into items, each privilege by itself.
import type { Reading } from '../../common/reading.ts';
import type { Fields } from './catalog-rows.ts';

const PRIVILEGES: Readonly<Record<string, string>> = {
  a: 'INSERT',
  A: 'ALTER SYSTEM',
  c: 'CONNECT',
  C: 'CREATE',
  d: 'DELETE',
  D: 'TRUNCATE',
  m: 'MAINTAIN',
  r: 'SELECT',
  s: 'SET',
  t: 'TRIGGER',
  T: 'TEMPORARY',
  U: 'USAGE',
  w: 'UPDATE',
  x: 'REFERENCES',
  X: 'EXECUTE',
};

/** @param isDefined whether the object is a definition. Otherwise it is a role, a membership or the like */
export function addGrants(reading: Reading, object: string, access: Fields, isDefined: boolean): void {
  const add = (name: string, value: unknown, partOf: readonly string[]): void =>
    reading.add({
      kind: 'privilege',
      name,
      presence: 'roles and grants',
      aspects: { 'roles and grants': JSON.stringify(value) },
      partOf,
    });
  const all = Object.entries(access);
  const isAcl = ([name, value]: (typeof all)[number]): boolean =>
    name.endsWith('acl') && Array.isArray(value);
  // Passwords are items of their own.
  const others = all
    .filter((field) => !isAcl(field))
    .map(([name, value]) => [name, name === 'rolpassword' || value]);
  if (others.length > 0)
    add(isDefined ? `the owner of ${object}` : object, others, isDefined ? [object] : []);
  for (const entry of all.filter(isAcl).flatMap(([, entries]) => entries as readonly string[]))
    for (const grant of describeGrants(object, entry)) add(grant, true, [object]);
}

/** Turns `=r/shop` into `the SELECT privilege of all roles (PUBLIC) on table orders (granted by shop)`. */
function describeGrants(object: string, entry: string): string[] {
  const [, grantee = entry, letters = '?', grantor = ''] = /^(.*)=([a-zA-Z*]+)\/(.*)$/s.exec(entry) ?? [];
  return (letters.match(/[^*]\*?/g) ?? []).map(
    ([letter = '', star]) =>
      `the ${PRIVILEGES[letter] ?? letter} privilege of ${grantee === '' ? 'all roles (PUBLIC)' : `role ${grantee}`} on ${object} (granted by ${grantor}${star ? ', with grant option' : ''})`,
  );
}
