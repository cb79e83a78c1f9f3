import { expect, test } from 'vitest';
import { rolesNamedIn } from '../../../../../src/databases/postgres/load/named-roles.ts';

test.for<[string, string[]]>([
  ['ALTER TABLE public.orders OWNER TO shop;', ['shop']],
  ['ALTER FUNCTION public.f(a text, "OWNER TO x" integer) OWNER TO "Mixed ""Case""";', ['Mixed "Case"']],
  ['GRANT SELECT(note),UPDATE(note) ON TABLE public.orders TO reader WITH GRANT OPTION;', ['reader']],
  ['REVOKE ALL ON SCHEMA public FROM rdsadmin;', ['rdsadmin']],
  ['GRANT anon TO authenticator GRANTED BY supabase_admin;', ['authenticator', 'supabase_admin']],
  [
    'ALTER DEFAULT PRIVILEGES FOR ROLE cloud_admin IN SCHEMA public GRANT ALL ON TABLES TO neon_superuser;',
    ['cloud_admin', 'neon_superuser'],
  ],
  [
    `CREATE POLICY "open TO all" ON public.orders TO anon, authenticated USING (note SIMILAR TO 'x');`,
    ['anon', 'authenticated'],
  ],
  [`SET SESSION AUTHORIZATION 'rdsadmin';`, ['rdsadmin']],
  ['CREATE USER MAPPING FOR shop SERVER other OPTIONS (', ['shop']],
])('finds the roles of %s', ([line, roles]) => {
  expect(rolesNamedIn(line)).toEqual(roles);
});

test.for([
  'GRANT USAGE ON SCHEMA public TO PUBLIC;',
  'ALTER SCHEMA public OWNER TO pg_database_owner;',
  'ALTER DATABASE shop SET search_path TO shop, public;',
  'ALTER TABLE public.orders RENAME TO archive;',
  `CREATE POLICY own ON public.orders USING (note SIMILAR TO pattern);`,
  `INSERT INTO public.notes VALUES ('GRANT ALL ON orders TO customer');`,
])('finds no role to create in %s', (line) => {
  expect(rolesNamedIn(line)).toEqual([]);
});
