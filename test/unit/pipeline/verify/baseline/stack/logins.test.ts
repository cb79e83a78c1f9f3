// Which accounts the services name, and how their passwords are judged.
import { expect, test } from 'vitest';
import { type Account, Reading } from '../../../../../../src/databases/common/reading.ts';
import { runCheck } from '../../../../../../src/drill/run-check.ts';
import type { Check } from '../../../../../../src/model/check.ts';
import type { Policy } from '../../../../../../src/pipeline/verify/baseline/compare/aspects.ts';
import { serverChecks } from '../../../../../../src/pipeline/verify/baseline/databases/database-checks.ts';
import { addPasswords } from '../../../../../../src/pipeline/verify/baseline/databases/read-databases.ts';
import { findUsers } from '../../../../../../src/pipeline/verify/baseline/stack/logins.ts';
import { findLogins } from '../../../../../../src/pipeline/deploy/logins.ts';

const account = (user: string, password: string, digest = 'a'): Account => ({
  name: user,
  user,
  digest,
  accepts: (given) => given === password,
});

test.for([
  ['postgres://web:p%40ss@db/shop', false],
  ['jdbc:postgresql://db/shop?user=web&password=p@ss', false],
  ['host=db user=web password=p@ss', true],
  ['Server=db;User Id=web;Password=p@ss;', true],
  ['web:p@ss@tcp(db:3306)/shop', true],
] as const)('finds the user and the password in %s', ([value, isSecret]) => {
  const logins = findLogins([{ origin: 'DSN', value, isSecret }]);
  expect(findUsers([account('web', 'other'), account('shop', 'other')], logins)).toEqual(['web']);
  expect(logins.passwords.get('DSN')).toBe('p@ss');
});

test.for(['a:b@c', 'password=1', '%41'])(
  'takes the password %s as it is, and finds its account by it',
  (value) => {
    const logins = findLogins([{ origin: 'DB_PASSWORD', value, isSecret: true }]);
    expect(findUsers([account('web', value), account('shop', 'other')], logins)).toEqual(['web']);
  },
);

/** @param configured the password of the service @param users those that it names */
function withAccount(one: Account, configured: string, users: readonly string[] = ['shop']): Reading {
  const reading = new Reading();
  reading.addPrivileges('shop', null, ['LOGIN']);
  addPasswords(
    reading,
    [one],
    findLogins([{ origin: 'DB_PASSWORD of web', value: configured, isSecret: true }]).passwords,
    users,
  );
  return reading;
}

const POLICIES: readonly Policy[] = [{}, { isStrict: true, skips: ['salts'] }, { isStrict: true }];
const known = (digest: string, configured = 'right'): Reading =>
  withAccount(account('shop', 'right', digest), configured);
const unknown = (digest: string, users?: readonly string[]): Reading =>
  withAccount(account('shop', 'right', digest), 'other', users);

test.for([
  ['has a new salt', known('a'), known('b'), ['pass', 'pass', 'fail']],
  [
    'no longer works',
    known('a'),
    withAccount(account('shop', 'old', 'b'), 'right'),
    ['fail', 'fail', 'fail'],
  ],
  ['was changed only in the service', known('a'), known('a', 'new'), ['fail', 'fail', 'fail']],
  ['is unknown, with the same hash', unknown('a'), unknown('a'), ['pass', 'pass', 'pass']],
  ['is unknown, with another hash', unknown('a'), unknown('b'), ['unproven', 'unproven', 'fail']],
  [
    'belongs to an account that no service names',
    unknown('a', []),
    unknown('b', []),
    ['pass', 'unproven', 'fail'],
  ],
] as const)(
  'judges a password that %s: by default, strictly after a rebuild, and strictly',
  async ([, before, now, expected]) => {
    const results = POLICIES.map(async (policy) => {
      const checks = serverChecks(
        { name: 'db', label: 'database shop', before, read: async () => now, policy },
        '',
      );
      return (await runCheck(checks.find(({ kind }) => kind === 'grants-match') as Check)).result;
    });
    expect(await Promise.all(results)).toEqual(expected);
  },
);
