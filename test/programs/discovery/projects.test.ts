// `init --from` finds every project of a machine, leaves out no data without a word, and asks once what projects have in common.
import { existsSync } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Question } from '../../../src/operations/init/choices.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { needs } from '../../support/needs.ts';
import { app, machineWith, postgres, STACKS, VOLUMES } from './machine.ts';

const shared = { networks: { backend: { external: true } } };

describe('init on a whole machine', needs('root'), () => {
  test('knows compose files by their contents, and names those that it cannot read', async () => {
    const plain = stringify(app(['./data:/data']));
    const machine = await machineWith({
      'opt/compose/box.yml': app(['/srv/box:/data']),
      'srv/box/a': 'a',
      [`${STACKS}/utf16/compose.yaml`]: Buffer.from(`\ufeff${plain}`, 'utf16le'),
      [`${STACKS}/linked/live.yml`]: plain,
      [`${STACKS}/tab/compose.yaml`]: plain.replace('  app', '\tapp'),
      [`${STACKS}/emptied/compose.yaml`]: '',
      [`${STACKS}/utf16/data/settings.yml`]: 'services: [mail]',
      [`${STACKS}/linked/data/a`]: 'a',
    });
    await symlink('live.yml', machine.at(`bk/${STACKS}/linked/compose.yaml`));
    const { all, states } = await machine.init();
    expect(states).toEqual({
      box: 'ready',
      utf16: 'ready',
      linked: 'ready',
      '/opt/stacks/emptied/compose.yaml': 'unreadable',
      '/opt/stacks/tab/compose.yaml': 'unreadable',
    });
    expect(all.flatMap(({ notes }) => notes)).toEqual(['is empty', expect.stringMatching(/^line 2.*Tabs/)]);
  });

  test('asks which profiles production starts if the backup has their data', async () => {
    const files = {
      [`${STACKS}/notes/compose.yaml`]: {
        services: {
          ...app(['./data:/data'], { profiles: ['apps'] }).services,
          debug: { image: 'a:1', profiles: ['debug'] },
        },
      },
      [`${STACKS}/notes/data/a`]: 'a',
    };
    const unasked = await machineWith(files);
    expect((await unasked.init()).states).toEqual({ notes: 'needs an answer' });
    const machine = await machineWith(files);
    await machine.init(async ({ candidates }) => candidates[0]?.value);
    expect(await machine.drill('notes')).toMatchObject({
      env: { COMPOSE_PROFILES: 'apps' },
      restore: { './data': { files: '/opt/stacks/notes/data' } },
    });
    expect(await machine.validate('notes')).toEqual([]);
  });

  test('drills the projects that share a database server together, each with its database', async () => {
    const client = (database: string) => ({
      ...app(['./data:/data'], {
        networks: ['backend'],
        environment: { DATABASE_URL: `postgres://postgres@db/${database}` },
      }),
      ...shared,
    });
    const machine = await machineWith({
      [`${STACKS}/server/compose.yaml`]: {
        services: { db: { ...postgres, networks: ['backend'] } },
        ...shared,
      },
      ...Object.fromEntries(
        ['shop', 'wiki'].flatMap((name) => [
          [`${STACKS}/${name}/compose.yaml`, client(name)],
          [`${STACKS}/${name}/data/a`, name],
        ]),
      ),
      'srv/dumps/shop.sql': dumpOfShop(),
      [`${STACKS}/wiki/wiki.sql`]: dumpOfShop(),
    });
    expect((await machine.init()).all).toMatchObject([
      { name: 'server', state: 'ready', members: ['server', 'shop', 'wiki'] },
    ]);
    expect((await machine.drill('server')).restore).toEqual({
      db: { postgres: { shop: '/srv/dumps/shop.sql', wiki: '/opt/stacks/wiki/wiki.sql' } },
      '/opt/stacks/shop/data': { files: '/opt/stacks/shop/data' },
      '/opt/stacks/wiki/data': { files: '/opt/stacks/wiki/data' },
    });
    expect(await machine.validate('server')).toEqual([]);
    expect(await machine.items()).toEqual([]);
  });

  test('follows a host address to the project that publishes its port, and names any other', async () => {
    const at = (host: string) =>
      app([], { environment: { DB_HOST: host, DB_PORT: '5433', DB_NAME: 'shop' } });
    const machine = await machineWith({
      [`${STACKS}/server/compose.yaml`]: { services: { db: { ...postgres, ports: ['5433:5432'] } } },
      [`${STACKS}/shop/compose.yaml`]: at('192.168.1.10'),
      [`${STACKS}/crm/compose.yaml`]: at('db.example.com'),
      'srv/dumps/shop.sql': dumpOfShop(),
    });
    expect((await machine.init()).all).toMatchObject([
      { name: 'crm', state: 'no data', notes: [expect.stringContaining('a database at db.example.com')] },
      { name: 'server', members: ['server', 'shop'], notes: [expect.stringContaining('192.168.1.10')] },
    ]);
    expect(await machine.items()).toEqual(['unclaimed compose file /opt/stacks/crm/compose.yaml']);
  });

  test(
    'takes no directory by its name alone, no home of this machine, and no live files beside a dump',
    needs('zip', '7-Zip'),
    async () => {
      const machine = await machineWith({
        [`${STACKS}/tube/compose.yaml`]: app(['/data/tube:/data', '/docker/data/tube/index:/index']),
        'docker/data/tube/index/a': 'a',
        [`${STACKS}/notes/compose.yaml`]: app(['~/pages:/data']),
        'home/anna/pages/a': 'a',
        [`${STACKS}/shop/compose.yaml`]: { services: { db: postgres } },
        [`${STACKS}/shop/pg/global/pg_control`]: 'x',
        [`${STACKS}/shop/pg/PG_VERSION`]: '17',
        'backup/shop.sql': dumpOfShop(),
      });
      await execa('zip', ['-m', `${new Date().toISOString().slice(0, 10)}.zip`, 'shop.sql'], {
        cwd: machine.at('bk/backup'),
      });
      await machine.init();
      expect((await machine.drill('tube')).restore?.['/data/tube']).toEqual({ files: 'TODO-path' });
      expect(await machine.drill('notes')).toMatchObject({
        env: { HOME: '/home/anna' },
        restore: { '/home/anna/pages': { files: '/home/anna/pages' } },
      });
      expect((await machine.drill('shop')).restore).toEqual({ db: { postgres: '/backup/*.zip/shop.sql' } });
      expect(await machine.items()).toEqual(['excluded directory /opt/stacks/shop/pg']);
    },
  );

  test('asks nothing about a shared file, the directory of a database, or a slash at the end of a path', async () => {
    const machine = await machineWith({
      [`${STACKS}/common.yml`]: { services: { base: { restart: 'always' } } },
      [`${STACKS}/one/compose.yaml`]: app(['./data:/data'], {
        extends: { file: '../common.yml', service: 'base' },
      }),
      [`${STACKS}/one/data/a`]: 'a',
      [`${STACKS}/shop/compose.yaml`]: {
        services: { db: { ...postgres, volumes: ['/docker-data/pg:/var/lib/postgresql/data'] } },
      },
      'dumps/shop.sql': dumpOfShop(),
      [`${STACKS}/wiki/stack.yml`]: app(['/home/anna/wiki/:/data'], { deploy: { mode: 'global' } }),
      'home/anna/wiki/a': 'a',
    });
    await machine.init(({ about }) => Promise.reject(new Error(`asked for ${about}`)));
    for (const name of ['one', 'shop', 'wiki']) expect(await machine.validate(name)).toEqual([]);
  });

  test('asks once about data stores of which the backup has only the live files', async () => {
    const store = (image: string, path: string) => ({
      services: { db: { image, volumes: [`./db:${path}`] } },
    });
    const machine = await machineWith({
      [`${STACKS}/chat/compose.yaml`]: store('mongo:8', '/data/db'),
      [`${STACKS}/chat/db/WiredTiger`]: 'x',
      [`${STACKS}/disks/compose.yaml`]: store('influxdb:2', '/var/lib/influxdb2'),
      [`${STACKS}/disks/db/influxd.bolt`]: 'x',
    });
    const asked: string[] = [];
    const { states } = await machine.init(async ({ what }) => (asked.push(what), 'files'));
    expect(asked).toEqual([expect.stringContaining('own files are in the backup')]);
    expect(states).toEqual({ chat: 'ready', disks: 'ready' });
    expect((await machine.drill('chat')).restore).toEqual({ './db': { files: '/opt/stacks/chat/db' } });
  });

  test('names a database server that no project of the backup runs, and asks nothing about it', async () => {
    const machine = await machineWith({
      [`${STACKS}/wiki/compose.yaml`]: {
        ...app(['./data:/data'], { networks: ['backend'], environment: { DB_HOST: 'pg' } }),
        ...shared,
      },
      [`${STACKS}/wiki/data/a`]: 'a',
    });
    const { all } = await machine.init(({ about }) => Promise.reject(new Error(`asked for ${about}`)));
    expect(all).toMatchObject([{ state: 'ready', notes: [expect.stringContaining('a database at pg')] }]);
  });

  const crowd = Object.fromEntries(
    ['a', 'b', 'c'].flatMap((name) => [
      [
        `${STACKS}/${name}/compose.yaml`,
        app(['./data:/data', `/mnt/old media/${name}:/media`, '/var/run/docker.sock:/s']),
      ],
      [`${STACKS}/${name}/data/a`, name],
    ]),
  );

  test('asks once about media that is not backed up, and about the socket', async () => {
    const machine = await machineWith(crowd);
    const asked: Question[] = [];
    const { states } = await machine.init(
      async (question) => (asked.push(question), question.otherwise?.[0]?.value),
    );
    expect(asked.map(({ what, details, hasEvidence }) => [what, details?.length, hasEvidence])).toEqual([
      ['directories in /mnt, which the backup lacks', 3, undefined],
      [expect.stringContaining("Docker's socket"), 3, undefined],
    ]);
    expect(states).toEqual({ a: 'ready', b: 'ready', c: 'ready' });
    expect(await machine.validate('b')).toEqual([]);
  });

  test('grants no privilege and no system directory unasked, even one that the backup has', async () => {
    const machine = await machineWith({
      ...crowd,
      [`${STACKS}/cron/compose.yaml`]: app(['/etc/cron.d:/c']),
      'etc/cron.d/job': 'x',
    });
    await machine.init();
    expect((await machine.drill('a')).allow).toEqual({ app: 'TODO-why' });
    expect((await machine.drill('cron')).allow).toEqual({ '/etc/cron.d': 'TODO-why' });
  });

  test('counts the projects that have questions, and keeps finished drills when it is interrupted', async () => {
    const machine = await machineWith({
      ...Object.fromEntries(
        ['a', 'b'].map((name) => [`${STACKS}/${name}/compose.yaml`, app(['./gone:/data'])]),
      ),
      [`${STACKS}/c/compose.yaml`]: app(['./data:/data']),
      [`${STACKS}/c/data/a`]: 'a',
    });
    const asking = machine.init(async ({ about }) => {
      if (about.startsWith('a (1 of 2)')) return undefined;
      throw new Error(about);
    });
    await expect(asking).rejects.toThrow('b (2 of 2): restore../gone');
    expect(['a', 'b', 'c'].map((name) => existsSync(machine.at(`drills/${name}.drill.yml`)))).toEqual([
      true,
      false,
      true,
    ]);
  });
});

describe('the files of platforms, as their sources write them', needs('root'), () => {
  const pages = (key: string) => ({
    ...app([`${key}:/data`], { image: 'web:${TAG}', environment: ['PASSWORD'] }),
    volumes: { [key]: {} },
  });
  const serviceOf = async (machine: Awaited<ReturnType<typeof machineWith>>, name: string) =>
    (await machine.read(name))?.stacks[0]?.services[0];

  test('Portainer: unquoted values, templates, and a clone for each stack from git', async () => {
    const data = `${VOLUMES}/portainer_data/_data`;
    const machine = await machineWith({
      [`${data}/compose/1/docker-compose.yml`]: pages('pages'),
      [`${data}/compose/1/stack.env`]:
        'TAG=1\nPASSWORD=pa\\ss{"a":"b"}$$2y\ndiscovery.type=single-node\nENV=production\n',
      [`${data}/custom_templates/1/docker-compose.yml`]: pages('pages'),
      [`${data}/compose/4/apps/blog/docker-compose.yml`]: pages('posts'),
      [`${data}/compose/4/stack.env`]: 'TAG=4\n',
      [`${data}/compose/5/apps/blog/docker-compose.yml`]: pages('posts'),
      [`${data}/compose/5/stack.env`]: 'OTHER=5\n',
      [`${VOLUMES}/wiki_pages/_data/a`]: 'a',
      [`${VOLUMES}/journal_posts/_data/a`]: 'a',
    });
    expect((await machine.init()).states).toEqual({ wiki: 'ready', journal: 'ready' });
    expect(await serviceOf(machine, 'wiki')).toMatchObject({
      image: 'web:1',
      environment: { PASSWORD: 'pa\\ss{"a":"b"}$2y' },
    });
    expect(await serviceOf(machine, 'journal')).toMatchObject({ image: 'web:4' });
    expect((await machine.items()).filter((one) => one.includes('compose file'))).toEqual([
      `excluded compose file /${data}/compose/5/apps/blog/docker-compose.yml`,
      `excluded compose file /${data}/custom_templates/1/docker-compose.yml`,
    ]);
  });

  test('Dockge: global.env counts, below the .env of the project', async () => {
    const machine = await machineWith({
      [`${STACKS}/global.env`]: 'TAG=global\nDATA=/srv/appdata\n',
      [`${STACKS}/wiki/.env`]: 'TAG=own\n',
      [`${STACKS}/wiki/compose.yaml`]: app(['${DATA:-./data}/wiki:/data'], { image: 'web:${TAG:-default}' }),
      'srv/appdata/wiki/a': 'a',
    });
    await machine.init();
    expect(await serviceOf(machine, 'wiki')).toMatchObject({
      image: 'web:own',
      mounts: [{ source: '/srv/appdata/wiki' }],
    });
  });

  test('Komodo: compose.env, with variables that begin like those of Compose', async () => {
    const machine = await machineWith({
      'opt/komodo/mongo.compose.yaml': app(['${COMPOSE_KOMODO_BACKUPS_PATH}:/state'], {
        image: 'web:${COMPOSE_KOMODO_IMAGE_TAG:-latest}',
        env_file: './compose.env',
      }),
      'opt/komodo/compose.env':
        '## Komodo\nCOMPOSE_KOMODO_IMAGE_TAG=2\nCOMPOSE_KOMODO_BACKUPS_PATH=/etc/komodo/backups # here\n',
      'etc/komodo/backups/a': 'a',
    });
    expect((await machine.init()).states).toEqual({ komodo: 'ready' });
    expect(await serviceOf(machine, 'komodo')).toMatchObject({ image: 'web:2' });
  });

  test(
    'Dokploy: DOCKER_CONFIG in each .env, files beside the code, and milliseconds in the name',
    needs('zip', '7-Zip'),
    async () => {
      const machine = await machineWith({ README: '' });
      const code = 'filesystem/compose/shop-a1';
      await machine.write(
        {
          [`${code}/code/.env`]:
            'APP_NAME=shop-a1\nCOMPOSE_PROJECT_NAME=shop-a1\nPASSWORD=pa\\ss\nDOCKER_CONFIG=/root/.docker',
          [`${code}/code/docker-compose.yml`]: app(['../files/data:/data'], {
            environment: ['PASSWORD'],
            deploy: { labels: ['a=b'] },
          }),
          [`${code}/files/data/a`]: 'a',
          'database.sql': dumpOfShop(),
        },
        'night',
      );
      await execa(
        'zip',
        ['-r', `../bk/webserver-backup-${new Date().toISOString().replaceAll(/[:.]/g, '-')}.zip`, '.'],
        { cwd: machine.at('night') },
      );
      expect((await machine.init()).states).toEqual({ 'shop-a1': 'ready' });
      expect(await machine.drill('shop-a1')).toMatchObject({
        from: { archives: '../bk/webserver-backup-*' },
        restore: { '/etc/dokploy/compose/shop-a1/files/data': { files: `/${code}/files/data` } },
      });
      expect(await serviceOf(machine, 'shop-a1')).toMatchObject({ environment: { PASSWORD: 'pa\\ss' } });
      expect(await machine.items()).toEqual(['unclaimed dump /database.sql']);
    },
  );

  test('a stack whose .env sets HOME', async () => {
    const machine = await machineWith({
      [`${STACKS}/wiki/stack.yml`]: app(['${HOME}/wiki:/data'], { deploy: { mode: 'global' } }),
      [`${STACKS}/wiki/.env`]: 'HOME=/home/anna',
      'home/anna/wiki/a': 'a',
    });
    await machine.init();
    expect(await machine.validate('wiki')).toEqual([]);
  });
});
