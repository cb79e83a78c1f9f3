// Which account and which database a service uses, as its variables and commands tell.
import { expect, test } from 'vitest';
import { findConnections } from '../../../../src/project/compose/connections.ts';
import type { ServiceFacts } from '../../../../src/project/compose/facts.ts';

const service = (name: string, environment = {}, run = '', stack = 'shop'): ServiceFacts =>
  ({ name, fullName: `${stack}_${name}`, environment, run }) as ServiceFacts;
const db = service('db');
const connectionsOf = (client: ServiceFacts) =>
  findConnections(db, [db, client]).map(({ user, databases }) => [user, ...databases]);

test.for<[Record<string, string>, (string | undefined)[][]]>([
  [{ DATABASE_URL: 'postgresql://app:p@ss@db:5432/shop?sslmode=disable' }, [['app', 'shop']]],
  [{ URL: 'jdbc:mysql://tasks.db/wiki' }, [[undefined, 'wiki']]],
  [{ DB_HOST: 'db:3306', DB_USERNAME: 'app', DB_DATABASE: 'shop', MAIL_USER: 'post' }, [['app', 'shop']]],
  [{ PGHOST: 'shop_db', PGUSER: 'app' }, [['app']]],
  [{ POSTGRES_HOST: 'db', POSTGRES_DB: 'one,two three' }, [[undefined, 'one', 'two', 'three']]],
  [{ DB_HOST: 'db', DB_USER: 'TODO-value' }, [[undefined]]],
  [{ DB_HOST: 'dbproxy', DB_USER: 'app', URL: 'postgres://app@db.example.com/shop' }, []],
])('%o', ([environment, expected]) => {
  expect(connectionsOf(service('web', environment))).toEqual(expected);
});

test('a command names it, too, unless a shell fills it in', () => {
  expect(connectionsOf(service('web', {}, 'psql postgres://app:x@db/shop'))).toEqual([['app', 'shop']]);
  expect(connectionsOf(service('web', {}, 'psql postgres://$USER@db/$NAME'))).toEqual([[undefined]]);
});

test('the short name in another stack is that of another server', () => {
  expect(connectionsOf(service('web', { DB_HOST: 'db', DB_USER: 'app' }, '', 'wiki'))).toEqual([]);
});

test.for<[Record<string, string>, string | undefined]>([
  [{ URL: 'postgres://app:x@db/shop', DB_PASSWORD: 'y' }, 'URL'],
  [{ URL: 'postgres://app@db/shop' }, undefined],
  [{ db_host: 'db', db_passwd: 'x', MAIL_PASSWORD: 'y' }, 'db_passwd'],
  [{ DB_HOST: 'db', DB_PASSWORD_FILE: '/run/secrets/db' }, '/run/secrets/db'],
  [{ DB_HOST: 'db', DB_PASSWORD_FILE: 'a password by mistake' }, undefined],
])('finds where the password of %o is', ([environment, passwordIn]) => {
  expect(findConnections(db, [db, service('web', environment)])).toMatchObject([{ passwordIn }]);
});
