// Which service, volume or directory an entry of `restore` means.
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { BackupDrill } from '../../../../src/project/drill-file/definition.ts';
import { proposeDrill } from '../../../../src/operations/init/propose.ts';
import { addedVolumes, findTargets, withFullPaths } from '../../../../src/project/drill-file/targets.ts';

const from = { directory: '/backup' };

async function read(name: string, text: string) {
  const file = join(await mkdtemp(join(tmpdir(), 'swarm-drill-test-')), `${name}.yml`);
  await writeFile(file, text);
  return readStack(name, [file], {});
}
const shop = await read(
  'shop',
  `
services:
  web: { image: web, volumes: ["uploads:/srv/uploads", "/srv/themes:/srv/themes"] }
  db: { image: "postgres:17", volumes: ["db:/var/lib/postgresql/data"] }
  keys: { image: "valkey/valkey:8" }
volumes: { uploads: {}, db: {} }`,
);
const blog = await read('blog', 'services: { db: { image: "mariadb:11" } }');

test('a dump goes into a service, files go into a volume, a directory or an unnamed volume', () => {
  const targets = findTargets(
    {
      from,
      restore: {
        db: { postgres: '/dumps/*.dump' },
        uploads: { files: '/uploads' },
        '/srv/themes': { files: '/themes' },
        'keys:/extra': { files: '/extra' },
        keys: { valkey: '/dump.rdb' },
      },
    },
    [shop],
  );
  expect(targets.map((one) => [one.name, 'source' in one ? one.source : one.services[0]])).toEqual([
    ['db', 'shop_db'],
    ['uploads', 'shop_uploads'],
    ['/srv/themes', '/srv/themes'],
    ['keys:/extra', 'shop_keys-extra'],
    ['keys', 'shop_keys'],
  ]);
  expect([...(addedVolumes(targets).get('shop_keys') ?? [])]).toEqual([
    ['shop_keys-extra', '/extra'],
    ['shop_keys-data', '/data'],
  ]);
});

test('a folder beside the compose file has the same name in each checkout', async () => {
  const wiki = await read('wiki', 'services: { web: { image: web, volumes: ["./data:/srv"] } }');
  const folder = dirname(wiki.files[0] ?? '');
  const drill = BackupDrill.parse({
    stack: { wiki: 'wiki.yml' },
    from,
    restore: { './data': { files: '/srv/wiki' } },
    expect: [{ files: './data/**/*.md' }],
  });
  const { restore, expect: expected } = withFullPaths(drill, [shop, wiki]);
  expect(Object.keys(restore)).toEqual([`${folder}/data`]);
  expect(expected).toEqual([{ files: `${folder}/data/**/*.md` }]);
  const { text } = await proposeDrill(wiki, { files: ['wiki.yml'], envFile: undefined });
  expect(text).toContain('\n  ./data: {');
});

test('a wrong name is answered with the nearest, and one that two stacks have with both', () => {
  const find = (name: string, entry: object) => () =>
    findTargets({ from, restore: { [name]: entry } } as never, [shop, blog]);
  expect(find('uplods', { files: '/x' })).toThrow('restore.uplods: no stack has a volume named "uplods"');
  expect(find('db', { postgres: 'x' })).toThrow('restore.db: several stacks have a service named "db"');
  expect(find('blog_db', { postgres: 'x' })).toThrow(
    'the restore target names a postgres dump, but the service blog_db runs mariadb',
  );
  expect(() => findTargets({ from: undefined, restore: { uploads: { files: '/x' } } }, [shop])).toThrow(
    'restore.uploads: no backup source is set',
  );
});

test('a volume that two stacks share has one name, and what stays empty has to exist, too', async () => {
  const shared = 'volumes: { files: { external: true, name: media } }';
  const stacks = await Promise.all([
    read('one', `services: { a: { image: a, volumes: ["files:/a"] } }\n${shared}`),
    read('two', `services: { b: { image: b, volumes: ["files:/b"] } }\n${shared}`),
  ]);
  const [target] = findTargets({ from, restore: { media: { files: '/media' } } }, stacks);
  expect(target).toMatchObject({ source: 'media', services: ['one_a', 'two_b'] });
  expect(() => findTargets({ from, restore: { medai: { empty: 'cache' } } }, stacks)).toThrow(
    'restore.medai: no stack has a volume named "medai"',
  );
});
