// The real server of each data store, restored for real from a folder of backups: all in a project, and two in a stack.
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sqliteWith } from '../../compose/support/projects.ts';
import {
  backupsOfStores,
  initDrill,
  openProject,
  SERVICES,
  storeNight,
  writeStack,
} from '../../stores/support/project.ts';
import { needs } from '../../support/needs.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';

const AMOUNTS = [
  '6,050 documents',
  '34 objects',
  '3 queues',
  '1,207 documents',
  '100 keys',
  '500 rows',
  '902 rows',
  '801 rows',
];

describe('every kind of entry', needs('root', 'micromamba'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  beforeAll(async () => {
    await using shop = await openProject();
    await writeStack(shop, 'shop', SERVICES);
    await storeNight(shop, join(await backupsOfStores(), 'whole'), 'backup', 0.01);
    const { fields } = await initDrill(shop, 'shop', 'backup');
    // One loads while it runs and has a secret. The other loads while it is stopped.
    await writeStack(shop, 'two', { mongo: SERVICES.mongo, etcd: SERVICES.etcd });
    await execa('sh', ['-ec', 'mkdir of-two; cp -a backup/mongo-* backup/etcd-* of-two'], { cwd: shop.path });
    const { fields: ofTwo } = await initDrill(shop, 'two', 'of-two');
    hoster = await Hoster.open();
    await execa('cp', ['-a', shop.path, join(hoster.shared, 'shop')]);
    await hoster.link(join(shop.path, 'images.tar'), 'stores.tar');
    const usual = { images: '/mnt/stores.tar', from: { directory: '../backup' } };
    const idle = { image: 'postgres:18', init: true, entrypoint: ['sleep', 'infinity'] };
    await hoster.write({
      'shop/drills/two.drill.yml': { ...ofTwo, ...usual, from: { directory: '../of-two' } },
      'shop/drills/shop.drill.yml': {
        ...fields,
        ...usual,
        stack: undefined,
        compose: { shop: '../deploy/shop.yml' },
      },
      'shop/of-notes/notes.db': await sqliteWith('notes', shop.path),
      'shop/notes/compose.yml': {
        services: {
          alone: { ...idle, volumes: ['./notes.db:/notes.db'] },
          unnamed: { ...idle, volumes: ['/files'] },
        },
      },
      'shop/drills/notes.drill.yml': {
        ...usual,
        compose: '../notes',
        from: { directory: '../of-notes' },
        restore: {
          alone: { sqlite: '/notes.db', at: '/notes.db' },
          'unnamed:/files': { files: '/files.tar.gz' },
        },
      },
    });
    machine = await hoster.rent('new', 10);
    await machine.root.ok(
      `cp -a /mnt/shop /srv; cd /srv/shop; tar -czf of-notes/files.tar.gz -C notes .; chown -R ann: .; docker load --input /mnt/tools.tar`,
    );
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('SQLite beside the compose file, and a tar for a volume without a name', async () => {
    const said = await machine.ann.ok('cd /srv/shop; swarm-drill restore notes --yes');
    expect(said).toContain('1 table with 3 rows');
    expect(said).toContain('Add the external volume notes_unnamed-files to service unnamed');
    expect(await machine.ann.ok('ls -A /srv/shop/notes; docker exec notes-unnamed-1 ls /files')).toBe(
      'compose.yml\nnotes.db\ncompose.yml',
    );
  });

  test('data stores of a project, which Compose then finds as its file has them', async () => {
    const said = await machine.ann.ok('cd /srv/shop; swarm-drill restore shop --yes');
    for (const amount of AMOUNTS) expect(said).toContain(amount);
    expect(await machine.ann.ok('docker volume ls')).not.toContain('swarm-drill');
    expect(
      await machine.ann.ok('docker compose -p shop -f /srv/shop/deploy/shop.yml up --detach'),
    ).not.toMatch(/recreat/i);
  });

  test('data stores of a stack, on a swarm that its owner has made', async () => {
    await machine.ann.ok(
      'docker ps -aq | xargs -r docker rm -fv; docker volume prune -af; docker network prune -f',
    );
    const restore = 'cd /srv/shop; swarm-drill restore two --yes';
    expect(await machine.ann.sh(restore)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('docker swarm init'),
    });
    const said = await machine.ann.ok(`docker swarm init; ${restore}`);
    for (const amount of ['6,050 documents', '100 keys']) expect(said).toContain(amount);
    expect(
      await machine.ann.ok(
        "docker volume ls; docker service ls -q | xargs docker service inspect --format '{{json .Spec}}'",
      ),
    ).not.toContain('drill');
  });
});
