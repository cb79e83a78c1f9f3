import { expect, test } from 'vitest';
import { explainRefusal } from '../../../../../src/databases/postgres/load/hints.ts';

test.for([
  ['unsupported version (1.16) in file header', '17.6', 'older-server'],
  ['unsupported version (1.16) in file header', '16.4', 'postgres-failed'],
  ['extension "postgis" is not available', '16.4', 'missing-extension'],
  ['could not open extension control file "/postgis.control": No such file', '17.6', 'missing-extension'],
  ['could not create unique index "users_mail"', '17.6', 'postgres-failed'],
] as const)('gives "%s" of a dump of %s the code %s', ([reason, dumped, code]) => {
  expect(explainRefusal(reason, dumped, '16.4 (Debian 16.4-1)').code).toBe(code);
});

test.for([
  ['function public.uuid_generate_v4() does not exist', 'leave extensions out'],
  ['type "public.citext" does not exist', 'leave extensions out'],
  ['operator class "public.gin_trgm_ops" does not exist for access method "gin"', 'leave extensions out'],
  ['schema "sales" does not exist', 'no `CREATE SCHEMA`'],
  ['function unaccent(text) does not exist', 'search path'],
] as const)('%s: %s', ([reason, advice]) => {
  expect(explainRefusal(reason, '17.5', '17.5').hint).toContain(advice);
});
