// The shop as a stack on three managers and a worker, with the drills that give its recovery plan.
import type { Hoster } from './machines.ts';
import { JOB } from './plan.ts';
import { DB_PASSWORD, DRILL, witness, writeShop } from './shop.ts';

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

/** @param plan more fields of the recovery plan */
const drillsWith = (plan: object) => ({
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
    disaster: ['total-loss', 'data-node-lost', 'quorum-lost'],
    nights: 1,
    plan: { contacts: 'on call: the number in the handbook', keys: 'in the safe', ...plan },
  },
});

/** The data is on the only worker. */
export const onWorker = (name: string) => ({ WORKER_1: `ann@${name}`, NODE_DATA: `ann@${name}` });

/** Writes the project to /mnt/shop, with its images and its first backup. */
export async function writeSwarmShop(hoster: Hoster, bytesOfPicture?: number, plan = {}): Promise<void> {
  await writeShop(hoster, bytesOfPicture);
  await hoster.write({
    'shop/stack.yml': STACK,
    'shop/db_password': DB_PASSWORD,
    'out/.keep': '',
    ...drillsWith(plan),
  });
}
