import { expect, test } from 'vitest';
import type { DatabaseContents } from '../../../../../../src/databases/common/contents.ts';
import { MARIADB_SERVER } from '../../../../../../src/databases/mariadb/sql-server.ts';
import { POSTGRES_SERVER } from '../../../../../../src/databases/postgres/sql-server.ts';
import { runCheck } from '../../../../../../src/drill/run-check.ts';
import type { Check } from '../../../../../../src/model/check.ts';
import type { ServiceFacts } from '../../../../../../src/project/compose/facts.ts';
import {
  databaseChecks,
  databaseTarget,
  rowsObservation,
  type StackDatabase,
} from '../../../../../../src/pipeline/verify/baseline/stack/stack-database.ts';
import type { Swarm } from '../../../../../../src/lab/swarm/swarm.ts';
import { readFiles } from '../../../../project/compose/files.ts';

test.for(['nginx', 'redis'])('a service of the image %s has no database to dump', async (image) => {
  const { services } = await readFiles({ 'shop.yml': JSON.stringify({ services: { web: { image } } }) });
  await expect(databaseTarget({} as Swarm, services[0] as ServiceFacts)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(
      /^service web: expected a Postgres, MariaDB or MySQL server, got /,
    ) as string,
  });
});

test('says how many records are its own, and which tables are only counted', () => {
  const orders = { count: 500, hash: '17', own: 2 };
  const events = { count: 9e7, hash: null, own: 0 };
  const before = { tables: { orders, events }, sequences: {} };
  const all = { ...before, tables: { ...before.tables, own: { count: 0, hash: '0', own: 17 } } };
  expect(rowsObservation(before, before, all)).toEqual({
    compared: 2,
    differences: [],
    detail: '2 tables with 90000500 rows, all equal',
    excluded: [
      { what: 'records of the drill itself', count: 19 },
      { what: 'events: too large, so only its row count is compared', count: 9e7 },
    ],
  });
});

test.for([
  ['pg_authid shop', POSTGRES_SERVER, (rolpassword: string, right: string) => ({ rolpassword, right })],
  [
    "USER 'shop'@'%'",
    MARIADB_SERVER,
    (hash: string, right: string) =>
      `CREATE USER IDENTIFIED WITH 'caching_sha2_password' AS ${hash} ${right}`,
  ],
] as const)(
  'passwords that the image has hashed anew are no difference, and other rights are: %s',
  async ([name, server, account]) => {
    const withRole = (password: string, right = 'all'): DatabaseContents => ({
      rows: { tables: {}, sequences: {} },
      objects: { schema: {}, grants: { [name]: account(password, right) } },
    });
    const [before, after] = ['6b9c97ca6529dc28', '5c4b7b7c48639615'] as const;
    const differences = async (now: DatabaseContents, hasNewAccounts?: boolean) => {
      const checks = databaseChecks('db', server, withRole(before), async () => now, { hasNewAccounts });
      const seen = await checks.find(({ name }) => name === 'db: roles and grants match')?.observe();
      return seen && 'differences' in seen ? seen.differences : undefined;
    };
    expect(await differences(withRole(after))).toHaveLength(1);
    expect(await differences(withRole(after), true)).toEqual([]);
    expect(await differences(withRole(after, 'none'), true)).toEqual([
      expect.stringContaining(name.replace('pg_authid', 'role')),
    ]);
  },
);

const withPassword = (digest: string | null, isAccepted = false): StackDatabase => ({
  rows: { tables: {}, sequences: {} },
  objects: { schema: {}, grants: { 'pg_authid shop': { rolpassword: digest } } },
  passwords: digest === null ? {} : { shop: { digest, accepts: { 'DB_PASSWORD of web': isAccepted } } },
});

test.for([
  ['has a new salt', withPassword('a', true), withPassword('b', true), ['pass', 'pass']],
  ['no longer works', withPassword('a', true), withPassword('b'), ['fail', 'fail']],
  ['was changed only in the service', withPassword('a', true), withPassword('a'), ['fail', 'fail']],
  ['is gone', withPassword('a'), withPassword(null), ['fail', 'fail']],
  ['is unknown, with the same hash', withPassword('a'), withPassword('a'), ['pass', 'pass']],
  ['is unknown, with another hash', withPassword('a'), withPassword('b'), ['pass', 'unproven']],
] as const)(
  'judges a password that %s, with new accounts and after a rebuild',
  async ([, before, now, expected]) => {
    const results = [{ hasNewAccounts: true }, { isRebuilt: true }].map(async (options) => {
      const checks = databaseChecks('db', POSTGRES_SERVER, before, async () => now, options);
      return (await runCheck(checks.find(({ kind }) => kind === 'grants-match') as Check)).result;
    });
    expect(await Promise.all(results)).toEqual(expected);
  },
);
