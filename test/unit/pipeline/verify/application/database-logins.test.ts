// The passwords of services, tested against the hashes of a restored server.
import { expect, test } from 'vitest';
import { matchesMariadbHash } from '../../../../../src/databases/mariadb/password-hash.ts';
import { judgeLogins, type Login } from '../../../../../src/pipeline/verify/application/database-logins.ts';
import { openNights } from '../../../../support/past.ts';

/** Of `password`. */
const HASH = "'*2470C0C06DEE42FD1618BB99005ADCA2EC9D1E19'";
const account = {
  name: "'shop'@'%'",
  user: 'shop',
  digest: 'a digest',
  accepts: (password: string) => matchesMariadbHash(HASH, password),
};
const login = (more: Partial<Login>): Login => ({
  client: 'web',
  server: 'db',
  user: 'shop',
  passwordIn: 'DB_PASSWORD',
  passwords: ['password'],
  accounts: [account],
  ...more,
});

test('a wrong password is inconclusive, also after a right one, until it is accepted', async () => {
  const { night, accept } = await openNights();
  const wrong = [login({ passwords: ['outdated'] })];
  expect(await night((past) => judgeLogins([login({})], past))).toMatchObject({ result: 'pass' });
  const doubt = await night((past) => judgeLogins(wrong, past));
  expect(doubt).toMatchObject({ result: 'unproven', reasons: [{ code: 'database-password-refused' }] });
  expect(JSON.stringify(doubt)).not.toContain('outdated');
  await accept('its entry point fetches the password');
  expect(await night((past) => judgeLogins(wrong, past))).toMatchObject({ result: 'pass' });
});

test.each([
  ['a service without a password in its variables', { passwords: [] }],
  ['an account whose hash is hidden', { accounts: [{ ...account, digest: '' }] }],
])('claims nothing about %s', async (_, more) => {
  const { night } = await openNights();
  expect(await night((past) => judgeLogins([login(more)], past))).toMatchObject({ result: 'open' });
});
