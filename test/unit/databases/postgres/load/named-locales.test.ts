import { expect, test } from 'vitest';
import { localesNamedIn } from '../../../../../src/databases/postgres/load/named-locales.ts';

test.for([
  ["CREATE DATABASE a WITH LOCALE_PROVIDER = libc LOCALE = 'de_DE.UTF-8';", ['de_DE.UTF-8']],
  ["CREATE DATABASE a WITH LC_COLLATE = 'sv_SE' LC_CTYPE = 'de_DE@euro';", ['sv_SE', 'de_DE@euro']],
  ["CREATE COLLATION public.a (provider = libc, locale = 'fr_CA.utf8');", ['fr_CA.utf8']],
  ['    name text COLLATE pg_catalog."pl_PL.utf8",', ['pl_PL.utf8']],
  ['CREATE INDEX a ON b USING btree (c COLLATE "cs_CZ");', ['cs_CZ']],
  ["ALTER DATABASE a SET lc_monetary TO 'pt_BR.UTF-8';", ['pt_BR.UTF-8']],
  ['    name text COLLATE pg_catalog."de-x-icu" DEFAULT \'de_DE\',', []],
  ["CREATE DATABASE a WITH LOCALE = 'de_DE.$(reboot)';", []],
] as const)('%s', ([line, locales]) => {
  expect(localesNamedIn(line)).toEqual(locales);
});
