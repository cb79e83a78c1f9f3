import { expect, test } from 'vitest';
import { runCheck } from '../../../../../../src/drill/run-check.ts';
import {
  type DataMount,
  listDataMounts,
} from '../../../../../../src/pipeline/verify/baseline/stack/data-mounts.ts';
import { otherData } from '../../../../../../src/pipeline/verify/baseline/stack/other-data.ts';
import { compareServerData } from '../../../../../../src/pipeline/verify/baseline/stack/server-data.ts';
import { readFiles } from '../../../../project/compose/files.ts';

const services = {
  db: { image: 'postgres', volumes: ['/srv/shop/db:/var/lib/postgresql/data', 'exports:/exports'] },
  web: {
    image: 'acme/web',
    volumes: ['/srv/shop:/shop', '/scratch', '/etc/localtime:/etc/localtime', '/srv/conf:/conf:ro'],
  },
  cache: { image: 'redis', volumes: ['keys:/data'] },
};

async function list(...disposable: string[]): Promise<DataMount[]> {
  const stack = await readFiles({
    'shop.yml': JSON.stringify({ services, volumes: { exports: {}, keys: {} } }),
  });
  return listDataMounts({
    stacks: [stack],
    leftOut: new Set(),
    disposable: new Map(disposable.map((name) => [name, 'a cache'])),
  });
}

test('lists every writable mount, with the server whose data it has', async () => {
  expect(
    Object.fromEntries((await list()).map(({ name, server }) => [name, server?.name ?? 'files'])),
  ).toEqual({
    '/srv/shop/db': 'db',
    exports: 'files',
    '/srv/shop': 'files',
    'web:/scratch': 'files',
    keys: 'cache',
  });
});

test('excludes nested mounts and disposable subdirectories from a bind mount', async () => {
  const mount = (await list('/srv/shop/tmp')).find(({ name }) => name === '/srv/shop');
  expect(mount).toMatchObject({ excluded: ['/db', '/tmp'], disposable: undefined });
});

test.for(['keys', 'web:/scratch', '/srv/shop'])(
  'accepts the declaration that it suggests for %s',
  async (name) => {
    const mount = (await list()).find((one) => one.name === name) as DataMount;
    const { detail, required } = await runCheck(otherData(new Map([[mount, { reason: 'was empty' }]])));
    const [, key = ''] = /mounts: \{ '?(.*?)'?: \{ empty/.exec(detail) ?? [];
    expect(required).toBe(true);
    expect((await list(key)).filter(({ disposable }) => disposable).map((one) => one.name)).toEqual([name]);
  },
);

const SERVER = { name: 'db', ifEmpty: 'Declare it' };

test('reports collections that have shrunk or vanished, but not those that have grown', async () => {
  const before = { keys: new Map(), counts: { orders: 5, users: 2, events: 1 } };
  const seen = await compareServerData(SERVER, before, { ...before, counts: { orders: 4, events: 3 } }, {});
  expect(seen.reasons).toMatchObject([
    { code: 'counter-lower', params: { name: 'the count of orders' } },
    { code: 'counter-lower', params: { name: 'the count of users' } },
  ]);
});

test('suggests declaring a server disposable if nothing of it was restored', async () => {
  const before = { keys: new Map(), counts: { orders: 5 } };
  const seen = await compareServerData(SERVER, before, { ...before, counts: {} }, {});
  expect(seen.reasons).toMatchObject([{ code: 'database-not-restored', advice: ['Declare it'] }]);
});

test.for([true, false])('accepts an empty mount only if it was filled later: %s', async (isFilled) => {
  const why = { reason: 'was empty', wasFilledLater: async () => isFilled };
  const result = await runCheck(otherData(new Map((await list()).map((mount) => [mount, why]))));
  expect(result).toMatchObject({ result: 'unproven', required: !isFilled });
});
