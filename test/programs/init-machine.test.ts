// `init --from` without a compose file, on backups of whole machines in the layouts of platforms.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { projectsWithoutDrill } from '../support/accounting.ts';
import { loadDrillFile, readOf } from '../../src/drill-kinds/backup-drill.ts';
import { initMachine } from '../../src/operations/init/machine/init-machine.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { needs } from '../support/needs.ts';
import { initRestic, labelAsRustic } from '../support/restic.ts';
import { initDrill } from '../../src/operations/init/init.ts';
import { fillDirectory, unpackCommand } from '../../src/pipeline/restore/unpack.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { openStore } from '../../src/sources/open.ts';
import { pickItem } from '../../src/sources/pick.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-machine-'));
});
afterEach(() => rm(home, { recursive: true }));

async function write(folder: string, files: Record<string, string | object>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(home, folder, name)), { recursive: true });
    await writeFile(join(home, folder, name), typeof content === 'string' ? content : stringify(content));
  }
}

async function init(from = 'bk', env?: string) {
  const all = await initMachine(join(home, from), { project: home, env });
  return Object.fromEntries(all.map(({ name, state }) => [name, state]));
}
const fileOf = (name: string): string => join(home, `drills/${name}.drill.yml`);
const drill = async (name: string) => parse(await readFile(fileOf(name), 'utf8')) as Record<string, unknown>;
const withoutDrill = () => projectsWithoutDrill(join(home, 'drills'));

const db = { image: 'postgres:17', volumes: ['db:/var/lib/postgresql/data'] };
const web = { image: 'web:1', volumes: ['uploads:/uploads'] };
const shop = { services: { db, web }, volumes: { db: {}, uploads: {} } };
const VOLUMES = 'var/lib/docker/volumes';

describe('init on the backup of a machine', needs('root'), () => {
  test('with Dockge gives no project the dump or the files of another', async () => {
    await write('bk', {
      'opt/stacks/shop/compose.yaml': shop,
      'opt/stacks/shop/compose.dev.yaml': shop,
      'opt/stacks/shop-old/compose.yaml': shop,
      'opt/stacks/wiki/compose.yaml': shop,
      'opt/stacks/blog/compose.yaml': {
        services: { db, web: { image: 'web:1', volumes: ['./uploads:/uploads'] } },
        volumes: { db: {} },
      },
      'opt/stacks/blog/uploads/a.png': 'a',
      'opt/stacks/blog/uploads/node_modules/a/compose.yaml': shop,
      'opt/stacks/proxy/compose.yaml': { services: { proxy: { image: 'proxy:1' } } },
      'opt/stacks/broken/compose.yaml': { services: { web: { image: 'web:1', env_file: 'lost.env' } } },
      'opt/stacks/notes/compose.yaml': 'notes: no services',
      [`${VOLUMES}/shop_uploads/_data/a.png`]: 'a',
      [`${VOLUMES}/shop-old_uploads/_data/a.png`]: 'a',
      'dumps/shop.sql': dumpOfShop(),
      'dumps/shop-old.sql': dumpOfShop(),
    });
    expect(await init()).toEqual({
      shop: 'ready',
      'shop-old': 'ready',
      blog: 'needs an answer',
      wiki: 'no data',
      proxy: 'keeps no data',
      '/opt/stacks/broken/compose.yaml': 'unreadable',
      '/opt/stacks/notes/compose.yaml': 'unreadable',
    });
    for (const name of ['shop', 'shop-old'])
      expect(await drill(name)).toMatchObject({
        compose: `backup:/opt/stacks/${name}/compose.yaml`,
        restore: {
          db: { postgres: `/dumps/${name}.sql` },
          uploads: { files: `/${VOLUMES}/${name}_uploads/_data` },
        },
      });
    expect((await drill('wiki')).restore).toEqual({
      db: { postgres: 'TODO-dump' },
      uploads: { files: 'TODO-path' },
    });
    expect((await drill('blog')).restore).toEqual({
      db: { postgres: 'TODO-dump' },
      './uploads': { files: '/opt/stacks/blog/uploads' },
    });

    await write('bk', { 'opt/stacks/new/compose.yaml': shop });
    expect(await withoutDrill()).toEqual([
      '/opt/stacks/broken/compose.yaml',
      '/opt/stacks/new/compose.yaml',
      '/opt/stacks/notes/compose.yaml',
      '/opt/stacks/shop/compose.dev.yaml',
    ]);
    const byHand = stringify({ ...(await drill('blog')), compose: '../blog.yml' });
    await write('.', { 'blog.yml': shop, 'drills/blog.drill.yml': byHand });
    expect(await init()).toMatchObject({
      shop: 'has a drill',
      blog: 'has a drill',
      proxy: 'keeps no data',
      new: 'no data',
    });
    expect(await readFile(fileOf('blog'), 'utf8')).toBe(byHand);
  });

  test('with Portainer finds the name by the volumes, and takes the variables of stack.env', async () => {
    const data = `${VOLUMES}/portainer_data/_data/compose`;
    await write('bk', {
      [`${data}/3/docker-compose.yml`]: {
        services: { web: { ...web, image: 'web:${TAG}' } },
        volumes: { uploads: {} },
      },
      [`${data}/3/stack.env`]: 'TAG=4',
      [`${VOLUMES}/photos_uploads/_data/a.png`]: 'a',
    });
    await init();
    expect(await drill('photos')).toMatchObject({
      compose: { photos: `backup:/${data}/3/docker-compose.yml` },
      env: `backup:/${data}/3/stack.env`,
      restore: { uploads: { files: `/${VOLUMES}/photos_uploads/_data` } },
    });
    expect(readOf(await loadDrillFile(fileOf('photos')))?.stacks[0]?.services[0]?.image).toBe('web:4');
  });

  test('with Dockhand tells the projects apart by their tags', needs('restic'), async () => {
    await initRestic(join(home, 'repo'), 'tulip');
    await write('', { 'backup.env': 'RESTIC_PASSWORD=tulip' });
    const backUp = async (name: string): Promise<void> => {
      await write(name, {
        'volumes/__dockhand_stackdir__/compose.yaml': {
          services: { web: { ...web, image: `${name}:1` } },
          volumes: { uploads: {} },
        },
        [`volumes/${name}_uploads/${name}.png`]: name,
      });
      // The paths of a snapshot are absolute, and so the same folder has to stand for each stack.
      const job = `rm -rf ../job; cp -r . ../job; cd ../job; restic --no-cache -r ../repo backup --tag dockhand --tag dockhand:name=${name} volumes`;
      await execa('sh', ['-ec', job], { cwd: join(home, name), env: { RESTIC_PASSWORD: 'tulip' } });
    };
    await backUp('shop');
    await backUp('wiki');
    await init('repo', join(home, 'backup.env'));
    for (const name of ['shop', 'wiki']) {
      expect(await drill(name)).toMatchObject({
        folder: `/opt/stacks/${name}`,
        from: { tags: [`dockhand:name=${name}`] },
        restore: { uploads: { files: `/volumes/${name}_uploads` } },
      });
      expect(readOf(await loadDrillFile(fileOf(name)))?.stacks[0]?.services[0]?.image).toBe(`${name}:1`);
    }
    expect(await withoutDrill()).toEqual([]);
    await backUp('blog');
    expect(await withoutDrill()).toEqual([expect.stringContaining('__dockhand_stackdir__/compose.yaml')]);
  });

  test(
    'in the zip of Dokploy takes the folder above `code` for the name, and a file for a swarm as a stack',
    needs('zip', '7-Zip'),
    async () => {
      const deploy = { placement: { constraints: ['node.role == manager'] } };
      await write('night/filesystem/compose', {
        'shop-x1/code/docker-compose.yml': {
          services: { web: { image: 'web:${TAG}', volumes: ['./files:/files'], deploy } },
        },
        'shop-x1/code/.env': 'TAG=5',
        'shop-x1/code/files/a.png': 'a',
      });
      await execa('sh', ['-ec', 'mkdir ../bk; zip -r ../bk/webserver-backup.zip .'], {
        cwd: join(home, 'night'),
      });
      await init();
      const code = '/filesystem/compose/shop-x1/code';
      expect(await drill('shop-x1')).toMatchObject({
        stack: { 'shop-x1': `backup:${code}/docker-compose.yml` },
        env: `backup:${code}/.env`,
        restore: { './files': { files: `${code}/files` } },
      });
    },
  );

  test('with Arcane finds the snapshot of each volume by its label', needs('restic'), async () => {
    const [repository, env] = [join(home, 'repo'), { RESTIC_PASSWORD: 'tulip' }];
    await initRestic(repository, 'tulip');
    await write('', {
      'backup.env': 'RESTIC_PASSWORD=tulip',
      'shop/compose.yml': { services: { web }, volumes: { uploads: {} } },
    });
    for (const volume of ['shop_uploads', 'wiki_uploads']) {
      await write(volume, { [`2026/${volume}.png`]: volume });
      const { stdout } = await execa('restic', ['--no-cache', '-r', repository, 'backup', '.'], {
        cwd: join(home, volume),
        env,
      });
      await labelAsRustic(repository, 'tulip', /snapshot (\w+) saved/.exec(stdout)?.[1] ?? '', volume);
    }
    await initDrill([join(home, 'shop/compose.yml')], {
      project: home,
      compose: true,
      from: repository,
      env: join(home, 'backup.env'),
    });
    const { uploads } = (await drill('shop')).restore as { uploads: { files: string; from: StoreSource } };
    expect(uploads).toMatchObject({ files: '/', from: { labels: ['shop_uploads'] } });
    const item = await pickItem(await openStore(uploads.from, { base: join(home, 'drills') }), '/', {
      now: new Date(),
    });
    await mkdir(join(home, 'out'));
    await fillDirectory(
      join(home, 'out'),
      await item.packed(),
      item.restoreTo as NonNullable<typeof item.restoreTo>,
    );
    await execa('diff', ['-r', join(home, 'out'), join(home, 'shop_uploads')]);
    await mkdir(join(home, 'untarred'));
    const [program = '', ...words] = unpackCommand(join(home, 'untarred'), await item.packed());
    await execa(program, words, { input: await item.open() });
    await execa('diff', ['-r', join(home, 'untarred'), join(home, 'shop_uploads')]);
  });

  test('asks before a service gets the engine, and names a folder of data outside of the project', async () => {
    await write('bk', {
      'opt/shop/compose.yml': {
        services: {
          db: { ...db, volumes: ['/srv/db:/var/lib/postgresql/data'] },
          agent: { image: 'agent:1', volumes: ['/var/run/docker.sock:/s'] },
        },
      },
      'opt/shop/dump.sql': dumpOfShop(),
    });
    expect(await init()).toEqual({ shop: 'needs an answer' });
    expect((await drill('shop')).allow).toEqual({ '/srv/db': 'db mounts /srv/db', agent: 'TODO-why' });
  });
});
