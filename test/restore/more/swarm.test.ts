// A swarm of three nodes burns, with its data on a worker and a secret that only the swarm has. `swarm-drill restore` brings it back on new machines.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { commandsAfter, Hoster, type NewMachine } from '../support/machines.ts';
import { DB_PASSWORD, DRILL, PICTURES, sql, UPLOADS, witness, writeShop } from '../support/shop.ts';

/** This kernel may have no IPVS. A task that is lost starts again at once. */
const on = (constraint: string, replicas = 1) => ({
  deploy: {
    replicas,
    endpoint_mode: 'dnsrr',
    restart_policy: { delay: '0s' },
    placement: { constraints: [constraint] },
  },
});
const onDataNode = on('node.labels.data == yes');

const STACK = {
  services: {
    db: {
      image: 'postgres:17',
      environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD_FILE: '/run/secrets/db_password' },
      secrets: ['db_password'],
      volumes: ['db:/var/lib/postgresql/data'],
      ...onDataNode,
    },
    web: { ...witness('web'), ...onDataNode },
    backup: { ...witness('backup'), ...onDataNode },
    // It may run anywhere, and has to follow the uploads.
    thumbs: { ...witness('thumbs'), deploy: { ...onDataNode.deploy, placement: {} } },
    // The restored state would start it on the manager.
    gallery: {
      ...witness('gallery'),
      volumes: ['gallery:/media', '/mnt/seen:/seen'],
      ...on('node.hostname != worker-1', 2),
    },
  },
  volumes: { db: {}, uploads: {}, gallery: {} },
  secrets: { db_password: { external: true } },
};

const BLOG = {
  services: {
    web: { ...witness('blog'), ...on('node.role == manager', 2) },
    agent: {
      ...witness('agent'),
      deploy: { mode: 'global', endpoint_mode: 'dnsrr', restart_policy: { delay: '0s' } },
    },
  },
  volumes: { uploads: {} },
};

const RESTORE = 'cd /srv/shop; swarm-drill restore shop --yes --node ssh://ann@worker-1';

describe('a swarm of three nodes', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let manager: NewMachine;
  let worker: NewMachine;
  let said: string;
  const seen = () => manager.root.ok('cd /mnt/seen; grep -r . | sort -u');

  beforeAll(async () => {
    hoster = await Hoster.open();
    await writeShop(hoster);
    const { db, uploads, '/mnt/seen': ofTest } = DRILL.restore;
    await hoster.write({
      'shop/stack.yml': STACK,
      'shop/blog.yml': BLOG,
      'shop/passphrase': 'rose and lily and tulip',
      'shop/drills/shop.drill.yml': {
        ...DRILL,
        compose: undefined,
        stack: { shop: '../stack.yml' },
        swarm: { state: '/swarm.age', from: { directory: '/mnt/state' }, passphrase: '../passphrase' },
        restore: { db, uploads, shop_gallery: uploads, '/mnt/seen': ofTest },
        expect: [
          DRILL.expect[0],
          { http: 'web:8080/1.bin' },
          { http: 'gallery:8080/1.bin' },
          DRILL.expect[2],
        ],
      },
    });
    const [old, ...workers] = await Promise.all([
      hoster.rent('manager-1', 10),
      hoster.rent('worker-1', 11),
      hoster.rent('worker-2', 12),
    ]);
    await Promise.all([old, ...workers].map(({ root }) => root.ok('docker load --input /mnt/shop.tar')));
    const join = await old.root.ok(
      'docker swarm init >/dev/null; docker swarm join-token worker | grep -- --token',
    );
    for (const { root } of workers) await root.ok(join);
    await old.root
      .ok(`cd /mnt/shop; docker node update --label-add data=yes worker-1; printf ${DB_PASSWORD} | docker secret create db_password -
docker stack deploy --resolve-image never -c stack.yml shop; docker stack deploy --resolve-image never -c blog.yml blog
timeout 180 sh -c "while docker service ls --format '{{.Replicas}}' | grep -qvE '^([1-9])/\\\\1'; do sleep 1; done"
mkdir /mnt/state; swarm-drill swarm backup --output /mnt/state/swarm.age --passphrase-file passphrase; chmod a+r /mnt/state/swarm.age`);
    await Promise.all([old, ...workers].map((machine) => machine.burn()));
    manager = await hoster.rent('manager-1', 10);
    // With its images there, nothing else keeps a service from starting.
    await manager.root.ok(
      'rm /mnt/seen/*; docker load --input /mnt/shop.tar; docker load --input /mnt/tools.tar',
    );
    await manager.ann.ok('cp -r /mnt/shop /srv/shop');
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('needs root for the state, and never replaces another swarm', async () => {
    expect(await manager.ann.sh(RESTORE)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('Run this as root'),
    });
    const id = await manager.root.ok('docker swarm init >/dev/null; docker node ls -q');
    expect(await manager.root.sh(`${RESTORE} --set-aside`)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('never replaces a swarm'),
    });
    expect(await manager.root.ok('docker node ls -q; docker swarm leave --force >/dev/null')).toBe(id);
  });

  test('restores the state, starts nothing, and prints the steps for the other nodes', async () => {
    const first = await manager.root.sh(RESTORE);
    expect(first.said).toContain('there is no node for db, web');
    expect(first.exitCode).toBe(2);
    for (const [index, name] of ['worker-2', 'worker-1'].entries()) {
      worker = await hoster.rent(name, 21 + index);
      const [token, ...others] = commandsAfter(first.said, `Replace the lost node ${name}`).split('\n');
      await worker.ann.ok(await manager.root.ok(`${token} | grep -- --token`));
      await manager.root.ok(others.join('\n'));
    }
    expect(await seen()).toBe('');
  });

  test('brings back every row and file with the same command, and no service has seen an empty volume', async () => {
    said = await manager.root.ok(RESTORE);
    expect(await sql(worker.root, 'select count(*) from orders')).toBe('500');
    await worker.root.ok(`diff -r /mnt/production/uploads ${UPLOADS}`);
    await manager.root.ok('diff -r /mnt/production/uploads /var/lib/docker/volumes/shop_gallery/_data');
    expect(
      await worker.root.ok('docker exec $(docker ps -qf name=shop_db) cat /run/secrets/db_password'),
    ).toBe(DB_PASSWORD);
    expect(await seen()).toBe(`gallery:${PICTURES}\nthumbs:${PICTURES}\nweb:${PICTURES}`);
  });

  test('leaves the services as their file has them, unless they could lose their node', async () => {
    const constraintsOf = (services: string) =>
      manager.root.ok(
        `docker service inspect ${services} --format '{{.Spec.TaskTemplate.Placement.Constraints}}' | uniq`,
      );
    expect(await constraintsOf('shop_db shop_web')).toBe('[node.labels.data == yes]');
    expect(said).toMatch(
      /The data of service gallery is on node manager-1, .*Add a placement constraint for that node/,
    );
    expect(await constraintsOf('shop_gallery')).toContain('node.labels.drill.start.');
    expect(await worker.root.ok('docker ps -a; docker volume ls; docker images')).not.toContain(
      'swarm-drill',
    );
  });

  test('--check-only passes while the sidecar is held, and asks for a node that has a task', async () => {
    const check = 'cd /srv/shop; swarm-drill restore shop --check-only';
    expect(await manager.root.sh(check)).toMatchObject({
      exitCode: 2,
      said: expect.stringContaining('--node ssh://<user>@worker-1'),
    });
    expect(await manager.root.ok(`${RESTORE} --check-only`)).toContain('Passed: the services run');
  });

  test('starts the backup job and the other stack by the printed lines', async () => {
    for (const words of [
      'These expectations may',
      'Start the services that wait',
      'Other services of the swarm',
    ])
      await manager.root.ok(commandsAfter(said, words));
    await expect
      .poll(seen, { timeout: 90_000, interval: 2000 })
      .toMatch(new RegExp(`backup:${PICTURES}\nblog:0`));
  });

  test('refuses the running stack; sets it aside without root, and the way back brings it back', async () => {
    await sql(worker.root, 'insert into orders values (501, now())');
    await worker.root.ok(`echo newer >${UPLOADS}/new; docker load --input /mnt/tools.tar`);
    expect(await manager.ann.sh(RESTORE)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('refused: services'),
    });
    const aside = await manager.ann.ok(`${RESTORE} --set-aside`);
    expect(await sql(worker.root, 'select count(*) from orders')).toBe('500');
    await manager.ann.ok(commandsAfter(aside, 'old state back'));
    expect(await sql(worker.root, 'select count(*) from orders')).toBe('501');
    expect(await worker.root.ok(`cat ${UPLOADS}/new`)).toBe('newer');
  });

  test('leaves a worker alone that has survived its manager', async () => {
    await manager.root.ok(
      'swarm-drill swarm backup --overwrite --output /mnt/state/swarm.age --passphrase-file /mnt/shop/passphrase',
    );
    const task = await worker.root.ok('docker ps -qf name=shop_db');
    await manager.burn();
    manager = await hoster.rent('manager-1', 10);
    const ended = await manager.root.sh(`cp -r /mnt/shop /srv/shop; ${RESTORE}`);
    expect(ended).toMatchObject({
      exitCode: 2,
      said: expect.stringMatching(/other nodes still run .*shop_db/),
    });
    expect(await worker.root.ok('docker ps -qf name=shop_db')).toBe(task);
  });
});
