// Databases that appear after the restore.
import { expect, test } from 'vitest';
import { judgeDatabases } from '../../../../../src/pipeline/verify/application/new-databases.ts';
import { openNights } from '../../../../support/past.ts';

type Databases = Readonly<Record<string, readonly string[]>>;
const toMap = (databases: Databases) =>
  new Map(Object.entries(databases).map(([name, tables]) => [name, new Set(tables)]));
const RESTORED = { desk: ['migrations', 'tickets'] };

async function openDesk() {
  const { night, accept } = await openNights();
  const after = (changed: Databases) =>
    night((past) =>
      judgeDatabases(
        [{ name: 'db', restored: toMap(RESTORED), now: toMap({ ...RESTORED, ...changed }) }],
        past,
      ),
    );
  return { after, accept };
}

test('a migration may add tables to the restored database', async () => {
  const { after } = await openDesk();
  expect(await after({ desk: [...RESTORED.desk, 'tags'] })).toMatch(/^pass: 1 of 1 database/);
});

test('names both databases if the new one has the tables of the dump', async () => {
  const { after } = await openDesk();
  expect(await after({ live: RESTORED.desk })).toMatch(
    /^unproven: .*loaded into the database desk, .*`database: live`/,
  );
});

test('another new database is a doubt every night, until it is accepted', async () => {
  const { after, accept } = await openDesk();
  const cache = ['migrations', 'entries'];
  await after({ cache });
  expect(await after({ cache })).toMatch(/^unproven: .*none of its data is from the backup/);
  await accept('only a cache');
  expect(await after({ cache })).toMatch(/^pass: .*from the backup \(accepted: only a cache\)/);
  expect(await after({ cache, live: RESTORED.desk })).toMatch(/^unproven/);
});
