// What may be shown of what other programs print.
import { beforeAll, expect, test } from 'vitest';
import { knowNames, knowSecrets, setKnownAside } from '../../../../src/support/redaction/names.ts';
import { harmless, harmlessLines } from '../../../../src/support/redaction/sentence.ts';

beforeAll(() => knowNames(['shop', '/srv/dumps/shop.sql']));

test.for([
  'pg_restore: error: could not open input file "/srv/dumps/shop.sql": No such file or directory',
  'ERROR:  relation "orders" does not exist',
  'ERROR:  insert or update on table "items" violates foreign key constraint "items_order_fkey"',
  'FATAL:  password authentication failed for user "shop"',
  'Fatal: wrong password or no key found',
  'Error response from daemon: network shop not found',
  'Error: connect ECONNREFUSED 127.0.0.1:5432',
  "KeyError: 'DATABASE_URL'",
  'java.lang.IllegalStateException: Unable to decrypt the secret key',
  "rpc error: code = InvalidArgument desc = port '8091' is already in use by service 'shop'",
  'shop Additional property replicas is not allowed',
  'unknown flag: --no-such-flag',
  'tar: Unexpected EOF in archive',
  'gpg: decryption failed: No secret key',
])('a reason stays as it is: %s', (line) => {
  expect(harmless(line)).toBe(line);
});

test.for([
  ['tar: uploads/anna.jpg: Cannot open: No such file', 'tar: uploads/….jpg: Cannot open: No such file'],
  [
    "ERROR 1062 (23000): Duplicate entry 'Anna' for key 'email'",
    'ERROR 1062 (23000): Duplicate entry … for key …',
  ],
  ['duplicate key (email)=(anna@shop.example)', 'duplicate key (email)=(…)'],
  ['user Mark Field has not paid 471100', 'user … has not …'],
  ['the password of the key is tulip', 'the password of the key is …'],
  ['invalid key "sk_live_tulip"', 'invalid key …'],
  ["no account for O'Brien", 'no account for …'],
  ['login with $tulip1 failed', 'login with … failed'],
  ['cannot call 555 010 999', 'cannot call …'],
  ['password: shop', 'password: …'],
  ['dial tcp 203.0.113.7:5432: connection refused', 'dial tcp …: connection refused'],
  ['cannot reach https://key:tulip@s3.example.com/shop?token=tulip', 'cannot reach https://…/shop'],
  ['{"level":"error","msg":"cannot open the file","user":"Anna"}', 'cannot open the file'],
  ['level=error msg="cannot open the file" user=Anna', 'cannot open the file'],
] as const)('names, rows and passwords are left out: %s', ([line, shown]) => {
  expect(harmless(line)).toBe(shown);
});

test.for(['Anna Smith', '4711 | anna@shop.example | 1980-05-01', '…'])(
  'a line that is only data is left out: %s',
  (line) => {
    expect(harmless(line)).toBe('');
  },
);

test('of many lines, those stay that say something', () => {
  expect(harmlessLines('Anna Smith\nERROR:  out of memory\nERROR:  out of memory\n\nAnna')).toBe(
    'ERROR:  out of memory',
  );
});

test('a password that consists of usual words is left out once it is known', () => {
  const line = 'login with correct default value failed';
  expect(harmless(line)).toBe(line);
  knowSecrets(['correct default value']);
  expect(harmless(line)).toBe('login with … failed');
});

test('a known password that is one usual word is left out, except where the gap would give it away', () => {
  using _known = setKnownAside();
  knowSecrets(['default', 'password']);
  expect(harmless('login with default failed')).toBe('login with … failed');
  expect(harmless('login failed with password')).toBe('login failed with …');
  for (const line of ['password authentication failed', 'invalid default_value'])
    expect(harmless(line)).toBe(line);
});

test('a negation after "password is" stays, because the sentence would say the opposite without it', () => {
  const said = 'Error: Database is uninitialized and superuser password is not specified.';
  expect(harmless(said)).toBe(said);
  expect(harmless('login failed: the password is not hunter2')).toBe('login failed: the password is not …');
});
