import { expect, test } from 'vitest';
import { matchesMariadbHash } from '../../../src/databases/mariadb/password-hash.ts';
import { matchesPostgresHash } from '../../../src/databases/postgres/passwords.ts';

/** The example of hashcat's mode 7401. */
const CACHING_SHA2 =
  '0x24412430303524F9CC98CE08892924F50A213B6BC571A2C11778C5625479393559393965414D45316477456B484F41316E64484742577A2E3162785353526B7554584647562F';

test.for([
  ['password', "'*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19'"],
  ['hashcat', CACHING_SHA2],
] as const)('recognises the MySQL hash of %s', ([password, hash]) => {
  expect([password, 'other'].map((one) => matchesMariadbHash(hash, one))).toEqual([true, false]);
});

test('recognises an MD5 hash of Postgres', () => {
  const hash = 'md53175bce1d3201d16594cebf9d7eb3f9d';
  expect(['postgres', 'other'].map((one) => matchesPostgresHash(hash, 'postgres', one))).toEqual([
    true,
    false,
  ]);
});
