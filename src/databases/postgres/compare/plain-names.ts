// Renames the rows of Postgres' catalogs for messages: `column public.orders.total`, and a privilege in place of an item of `attacl`.
import type { Objects } from '../../../lab/swarm/inventory.ts';

/** The other catalogs are named after their objects: `pg_index`, `pg_trigger`. */
const NOUNS: Readonly<Record<string, string>> = {
  attrdef: 'column default',
  attribute: 'column',
  auth_members: 'role membership',
  authid: 'role',
  class: 'relation',
  namespace: 'schema',
  proc: 'function',
  rewrite: 'rule',
};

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

type Entry = readonly [key: string, fields: unknown];

/** Returns the same objects with the words of SQL, and each privilege as an object of its own. Objects that differed still differ. */
export const withPlainNames = (objects: Objects): Objects =>
  Object.fromEntries(
    Object.entries(objects).flatMap(([key, fields]): Entry[] => {
      const [, catalog, name = ''] = /^pg_(\w+) (.*)$/s.exec(key) ?? [];
      if (catalog === undefined) return [[key, fields]];
      const shown = catalog === 'attribute' ? name.replace(/ ("(?:[^"]|"")*"|\S+)$/s, '.$1') : name;
      return splitGrants(`${NOUNS[catalog] ?? catalog} ${shown}`, fields);
    }),
  );

function splitGrants(object: string, fields: unknown): Entry[] {
  if (typeof fields !== 'object' || fields === null) return [[object, fields]];
  const all: Entry[] = Object.entries(fields);
  const isAcl = ([name, value]: Entry): boolean => name.endsWith('acl') && Array.isArray(value);
  const others = all
    .filter((field) => !isAcl(field))
    .map(([name, value]): Entry => [name.endsWith('owner') ? 'owner' : name, value]);
  const acls = all.filter(isAcl).map(([, items]) => (items as readonly unknown[]).map(String));
  // An empty ACL grants nothing, whereas an object without one has the default privileges.
  const revoked = acls.some(({ length }) => length === 0) ? [['privileges', 'none']] : [];
  return [
    [object, Object.fromEntries([...others, ...revoked])],
    ...acls.flat().flatMap((item) => describeGrants(object, item).map((grant): Entry => [grant, true])),
  ];
}

/** Turns `=r/shop` into `the SELECT privilege of all roles (PUBLIC) on relation public.orders (granted by shop)`. */
function describeGrants(object: string, item: string): string[] {
  const [, grantee = item, letters = '?', grantor = ''] = /^(.*)=([a-zA-Z*]+)\/(.*)$/s.exec(item) ?? [];
  return (letters.match(/[^*]\*?/g) ?? []).map(
    ([letter = '', star]) =>
      `the ${PRIVILEGES[letter] ?? letter} privilege of ${grantee === '' ? 'all roles (PUBLIC)' : `role ${grantee}`} on ${object} (granted by ${grantor}${star ? ', with grant option' : ''})`,
  );
}
