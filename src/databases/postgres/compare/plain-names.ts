// Renames the rows of Postgres' catalogs for messages: `column public.orders total`, with `privileges` in place of `attacl`.
import type { Objects } from '../../../swarm/inventory.ts';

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

/** Returns the same objects with the words of SQL. Objects that differed still differ. */
export const withPlainNames = (objects: Objects): Objects =>
  Object.fromEntries(
    Object.entries(objects).map(([key, fields]) => {
      const [, catalog, name] = /^pg_(\w+)( .*)$/s.exec(key) ?? [];
      return catalog === undefined
        ? [key, fields]
        : [`${NOUNS[catalog] ?? catalog}${name}`, plainFields(fields)];
    }),
  );

function plainFields(fields: unknown): unknown {
  if (typeof fields !== 'object' || fields === null) return fields;
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]: [string, unknown]) => {
      if (name.endsWith('acl') && Array.isArray(value)) return ['privileges', byGrantee(value.map(String))];
      return [name.endsWith('owner') ? 'owner' : name, value];
    }),
  );
}

/** Turns `=r/shop` into `{ public: 'SELECT, granted by shop' }`. */
function byGrantee(items: readonly string[]): Record<string, string> {
  const grants = new Map<string, string[]>();
  for (const item of items) {
    const [, grantee = item, letters = '', grantor = ''] = /^(.*)=([a-zA-Z*]*)\/(.*)$/s.exec(item) ?? [];
    const words = (letters.match(/\w\*?/g) ?? []).map(
      ([letter = '', star]) => `${PRIVILEGES[letter] ?? letter}${star ? ' WITH GRANT OPTION' : ''}`,
    );
    const name = grantee || 'public';
    grants.set(name, [...(grants.get(name) ?? []), `${words.join(', ')}, granted by ${grantor}`]);
  }
  return Object.fromEntries([...grants].map(([name, all]) => [name, all.join('; ')]));
}
