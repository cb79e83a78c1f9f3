// The drills of a stack on three managers and a worker give a recovery plan. Its commands are typed, as printed, on real machines.
// `GIB` is the size of the backup. `LINK` limits the manager's network to so many MB/s, and tells the plan; `LINK=0` does neither.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { monotonic } from '../../../src/support/clock.ts';
import { needs } from '../../support/needs.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { drillAndPlan, JOB, SET_UP, typeSection } from '../support/plan.ts';
import {
  DB_PASSWORD,
  DRILL,
  PICTURES,
  sql,
  STORE_PASSWORD,
  UPLOADS,
  witness,
  writeShop,
} from '../support/shop.ts';

const GIB = Number(process.env['GIB'] ?? 0.25);
const LINK = Number(process.env['LINK'] ?? 10);

/** This kernel may have no IPVS. */
const deploy = { endpoint_mode: 'dnsrr', placement: { constraints: ['node.labels.data == yes'] } };
const secrets = ['db_password'];

const STACK = {
  services: {
    db: {
      image: 'postgres:17',
      environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD_FILE: '/run/secrets/db_password' },
      volumes: ['db:/var/lib/postgresql/data'],
      secrets,
      deploy,
    },
    web: { ...witness('web'), deploy },
    backup: {
      image: 'postgres:17',
      init: true,
      entrypoint: ['sleep', 'infinity'],
      volumes: ['uploads:/media:ro', '/mnt/out:/out'],
      tmpfs: ['/var/lib/postgresql/data'],
      secrets,
      deploy,
    },
  },
  volumes: { db: {}, uploads: {} },
  secrets: { db_password: { external: true } },
};

const common = { stack: { shop: '../stack.yml' }, images: '../../shop.tar' };
const seen = { '/mnt/seen': DRILL.restore['/mnt/seen'] };

const DRILLS = {
  'shop/drills/shop.drill.yml': {
    ...common,
    from: { restic: '../../restic', env: '../backup.env' },
    secrets: { db_password: { file: '../db_password' } },
    copies: { '../db_password': 'in the safe', '../backup.env': 'in the safe' },
    'leave-out': DRILL['leave-out'],
    restore: { db: DRILL.restore.db, uploads: { files: '/srv/uploads' }, ...seen },
    unused: { '/srv/bills': 'of another test', '/srv/key.txt': 'of another test' },
    expect: [DRILL.expect[0], { http: 'web:8080/1.bin' }],
  },
  'shop/drills/shop-job.drill.yml': {
    ...common,
    secrets: { db_password: { value: 'made-up-for-the-lab' } },
    nodes: { managers: 3, workers: 1 },
    seed: [
      { in: 'db', sql: '../../production/shop.sql' },
      { files: '../web.conf', into: 'uploads' },
    ],
    backup: { in: 'backup', command: `export PGPASSWORD=$(cat /run/secrets/db_password); ${JOB}` },
    from: { directory: '/mnt/out' },
    restore: { db: { postgres: '/shop-*.sql' }, uploads: { files: '/uploads-*.tar' }, ...seen },
    disaster: ['total-loss', 'data-node-lost', 'quorum-lost', 'volume-removed'],
    plan: {
      contacts: 'on call: the number in the handbook',
      keys: 'in the safe',
      ...(LINK > 0 && { bandwidth: `${LINK}MB/s` }),
    },
  },
};

/** The data is on the only worker. */
const onWorker = (name: string) => ({ WORKER_1: `ann@${name}`, NODE_DATA: `ann@${name}` });

describe('the plan of three managers and a worker', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let plan: string;
  let rented = 10;
  const machines = new Map<string, NewMachine>();
  const machine = (name: string) => machines.get(name) as NewMachine;

  const rent = (...names: string[]) =>
    Promise.all(
      names.map(async (name) => {
        machines.set(name, await hoster.rent(name, rented++));
        await machine(name).root.ok(SET_UP);
      }),
    );

  const follow = (title: string, values: Record<string, string>) =>
    typeSection(machine('m1'), plan, title, { ADDRESS: '172.31.250.10', ...values });

  async function expectTheShop(dataNode: string, nodes: string): Promise<void> {
    const { root } = machine(dataNode);
    expect(await sql(root, 'select count(*) from orders')).toBe('500');
    await root.ok(`diff -r /mnt/production/uploads ${UPLOADS}`);
    expect(await root.ok('sort -u /mnt/seen/web'), 'files that `web` found at its starts').toBe(
      `${PICTURES}`,
    );
    const listed = "docker node ls --format '{{.Hostname}} {{.Status}}' | sort | xargs";
    expect(await machine('m1').root.ok(listed)).toBe(nodes.replaceAll(/\w+/g, '$& Ready'));
  }

  beforeAll(async () => {
    hoster = await Hoster.open();
    await writeShop(hoster, Math.round((GIB * 2 ** 30) / PICTURES));
    await hoster.write({
      'shop/stack.yml': STACK,
      'shop/db_password': DB_PASSWORD,
      'out/.keep': '',
      ...DRILLS,
    });
    plan = await drillAndPlan(hoster, '--jobs', '1');
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('names the secret and the label, and has no value of a secret or of the lab', () => {
    expect(plan).toContain('secret db\\_password');
    expect(plan).toContain('3 managers and 1 worker');
    for (const secret of [DB_PASSWORD, STORE_PASSWORD, 'SWMTKN']) expect(plan).not.toContain(secret);
    expect(plan).not.toMatch(/\d+\.\d+\.\d+\.\d+|manager-\d|worker-\d|\b[a-z0-9]{25}\b/);
  });

  test('total loss, within a quarter of the estimate', async () => {
    await rent('m1');
    if (LINK > 0)
      await machine('m1').root.ok(`tc qdisc add dev eth0 root tbf rate ${LINK}mbps burst 256k latency 50ms`);
    await rent('m2', 'm3', 'w1');
    const start = monotonic();
    await follow('All nodes are lost', { MANAGER_1: 'ann@m2', MANAGER_2: 'ann@m3', ...onWorker('w1') });
    const measured = monotonic() - start;
    await expectTheShop('w1', 'm1 m2 m3 w1');
    const [, cell = ''] = /All nodes are lost \|.*?\| about (.*?) \|/.exec(plan) ?? [];
    const [, minutes = 0, seconds = 0] = /^(?:(\d+) min )?(?:([\d.]+) s)?/.exec(cell) ?? [];
    const estimate = Number(minutes) * 60 + Number(seconds);
    console.error(`the plan says ${cell}; measured ${measured.toFixed(1)} s`);
    expect(Math.abs(estimate - measured) / measured).toBeLessThan(0.25);
  });

  test('a removed volume', async () => {
    await machine('m1').root.ok('docker service scale --detach shop_db=0');
    await machine('w1').root.ok(
      `until docker volume rm shop_db; do sleep 1; docker container prune --force; done`,
    );
    await machine('m1').root.ok('docker service scale shop_db=1');
    expect(await sql(machine('w1').root, "select count(*) from pg_tables where tablename = 'orders'")).toBe(
      '0',
    );
    await follow('The data of db is gone', { ...onWorker('w1') });
    await expectTheShop('w1', 'm1 m2 m3 w1');
  });

  test('a lost data node', async () => {
    await machine('w1').burn();
    await rent('w2');
    await follow('The node with the label data=yes is lost', {
      LOST: 'w1',
      ROLE: 'worker',
      ...onWorker('w2'),
    });
    await expectTheShop('w2', 'm1 m2 m3 w2');
  });

  test('lost quorum', async () => {
    await Promise.all([machine('m2').burn(), machine('m3').burn()]);
    await rent('m4', 'm5');
    await follow('The quorum is lost', { LOST: 'm2 m3', MANAGER_1: 'ann@m4', MANAGER_2: 'ann@m5' });
    await expectTheShop('w2', 'm1 m4 m5 w2');
    const managers = await machine('m1').root.ok(
      "docker node ls --format '{{.ManagerStatus}}' | sort | xargs",
    );
    expect(managers).toBe('Leader Reachable Reachable');
  });
});
