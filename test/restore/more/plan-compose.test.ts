// The recovery plan of a Compose project whose password is a variable, typed as printed on a real machine.
import { expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { Hoster } from '../support/machines.ts';
import { drillAndPlan, JOB, SET_UP, typeSection } from '../support/plan.ts';
import { COMPOSE, DB_PASSWORD, DRILL, SERVICES, sql, witness, writeShop } from '../support/shop.ts';

const PROJECT = {
  services: {
    db: { ...SERVICES.db, environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: '${DB_PASSWORD:?}' } },
    web: witness('web'),
    backup: {
      image: 'postgres:17',
      init: true,
      entrypoint: ['sleep', 'infinity'],
      environment: { PGPASSWORD: '${DB_PASSWORD:?}' },
      volumes: ['uploads:/media:ro', '/mnt/out:/out'],
      tmpfs: ['/var/lib/postgresql/data'],
    },
  },
  volumes: { db: {}, uploads: {} },
};

const common = { compose: { shop: '../compose.yml' }, images: '../../shop.tar' };
const seen = { '/mnt/seen': DRILL.restore['/mnt/seen'] };

const FILES = {
  'out/.keep': '',
  'shop/compose.yml': PROJECT,
  'shop/drills/shop.drill.yml': {
    ...common,
    env: DRILL.env,
    from: { restic: '../../restic', env: '../backup.env' },
    copies: {
      '../production.env': 'in the safe',
      '../backup.env': 'in the safe',
      '../compose.yml': 'in git',
    },
    'leave-out': DRILL['leave-out'],
    restore: { db: DRILL.restore.db, uploads: { files: '/srv/uploads' }, ...seen },
    unused: { '/srv/bills': 'of another test', '/srv/key.txt': 'of another test' },
    expect: [DRILL.expect[0]],
  },
  'shop/drills/shop-job.drill.yml': {
    ...common,
    env: { DB_PASSWORD: 'made-up-for-the-lab' },
    seed: [
      { in: 'db', sql: '../../production/shop.sql' },
      { files: '../web.conf', into: 'uploads' },
    ],
    backup: { in: 'backup', command: JOB },
    from: { directory: '/mnt/out' },
    restore: { db: { postgres: '/shop-*.sql' }, uploads: { files: '/uploads-*.tar' }, ...seen },
    disaster: ['total-loss', 'volume-removed', 'stack-removed'],
    nights: 1,
  },
};

test('brings back the machine, a volume and the project', needs('root', 'restic'), async () => {
  await using hoster = await Hoster.open();
  await writeShop(hoster);
  await hoster.write(FILES);
  const plan = await drillAndPlan(hoster);
  expect(plan).not.toContain(DB_PASSWORD);
  const machine = await hoster.rent('new', 10);
  const { root } = machine;
  await root.ok(SET_UP);
  const follow = async (title: string): Promise<string> => {
    await typeSection(machine, plan, title);
    expect(await sql(root, 'select count(*) from orders'), title).toBe('500');
    expect(await root.ok('docker exec shop-db-1 printenv POSTGRES_PASSWORD'), title).toBe(DB_PASSWORD);
    return root.ok("docker ps --format '{{.Names}}' | sort | xargs");
  };

  const all = 'shop-backup-1 shop-db-1 shop-web-1';
  expect(await follow('The machine is lost')).toBe(all);
  await root.ok(`${COMPOSE} down; docker volume rm shop_db`);
  expect(await follow('The data of db is gone'), 'the last step starts the sidecar').toBe(all);
  await root.ok(`${COMPOSE} down`);
  expect(await follow('The project was removed')).toBe(all);
});
