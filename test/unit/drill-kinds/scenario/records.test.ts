import { expect, test } from 'vitest';
import { findRecordStorage, idsIn } from '../../../../src/drill-kinds/scenario/records.ts';
import { readFiles } from '../../project/compose/files.ts';

const read = async (services: object, volumes: object = {}) => ({
  stacks: [await readFiles({ 'shop.yml': JSON.stringify({ services, volumes }) })],
  leftOut: new Set<string>(),
});
const db = { image: 'postgres', volumes: ['data:/var/lib/postgresql/data'] };
const web = { image: 'acme/web', volumes: ['uploads:/srv/uploads'] };

test('records are rows of the first database, also where volumes come first', async () => {
  const place = findRecordStorage(await read({ web, db }, { data: {}, uploads: {} }), {});
  expect(place).toMatchObject({ kind: 'rows', service: { name: 'db' } });
});

test('without a database they are files in the first volume of an application', async () => {
  const cache = { image: 'redis', volumes: ['keys:/data'] };
  const place = findRecordStorage(await read({ cache, web }, { keys: {}, uploads: {} }), {});
  expect(place).toMatchObject({ kind: 'files', volume: { name: 'uploads' }, path: '/srv/uploads' });
});

test('a service that is left out has none of them', async () => {
  const session = { ...(await read({ db, web }, { data: {}, uploads: {} })), leftOut: new Set(['shop_db']) };
  expect(findRecordStorage(session, {})).toMatchObject({ kind: 'files', volume: { name: 'uploads' } });
});

test('a stack without a place for them says which commands it needs', async () => {
  const stateless = await read({ web: { image: 'acme/web' } });
  expect(() => findRecordStorage(stateless, {})).toThrow(
    expect.objectContaining({ code: 'usage', hint: expect.stringContaining('`write: { in:') as string }),
  );
  const write = { in: 'web', command: 'add "$ID"' };
  expect(() => findRecordStorage(stateless, { write })).toThrow('sets only `write`');
  expect(() => findRecordStorage(stateless, { write, read: { in: 'wbe', command: 'list' } })).toThrow(
    'read: no stack has a service named "wbe"',
  );
  expect(findRecordStorage(stateless, { write, read: write }).kind).toBe('commands');
});

test('finds an id among other text, and not in a longer one', () => {
  const ids = ['continuous-1766230000000-1', 'late-0123456789abcdef', 'late-fedcba9876543210'];
  expect(idsIn('[{"id":"late-0123456789abcdef"}]\ncontinuous-1766230000000-12', ids)).toEqual([
    'late-0123456789abcdef',
  ]);
});

test('a disposable volume gets no records', async () => {
  const session = await read(
    { web: { ...web, volumes: ['cache:/cache', 'uploads:/uploads'] } },
    { cache: {}, uploads: {} },
  );
  const storage = findRecordStorage({ ...session, disposable: new Map([['cache', 'rebuilt at start']]) }, {});
  expect(storage).toMatchObject({ volume: { name: 'uploads' } });
});
