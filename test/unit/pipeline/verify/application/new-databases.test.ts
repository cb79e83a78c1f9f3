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
  expect(await after({ desk: [...RESTORED.desk, 'tags'] })).toMatchObject({
    result: 'pass',
    detail: expect.stringMatching(/^1 of 1 database/),
    reasons: [],
  });
});

test('names both databases if the new one has the tables of the dump', async () => {
  const { after } = await openDesk();
  expect(await after({ live: RESTORED.desk })).toMatchObject({
    result: 'unproven',
    reasons: [
      {
        code: 'dump-loaded-into-unused-database',
        subject: 'db',
        params: { database: 'live', loadedInto: 'desk' },
      },
    ],
  });
});

test('another new database is a doubt every night, until it is accepted', async () => {
  const { after, accept } = await openDesk();
  const cache = ['migrations', 'entries'];
  await after({ cache });
  expect(await after({ cache })).toMatchObject({
    result: 'unproven',
    reasons: [{ code: 'database-created-after-restore', subject: 'db', params: { database: 'cache' } }],
  });
  await accept('only a cache');
  expect(await after({ cache })).toMatchObject({
    result: 'pass',
    reasons: [{ code: 'database-created-after-restore', params: { acceptedBecause: 'only a cache' } }],
  });
  expect(await after({ cache, live: RESTORED.desk })).toMatchObject({ result: 'unproven' });
});
