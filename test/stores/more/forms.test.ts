// The other usual backups of real data stores, and other ways to run their servers, in a project of docker compose.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { IN_THE_SAFE } from '../../own-backup/support/shop.ts';
import {
  backupsOfStores,
  initDrill,
  openProject,
  outcome,
  saidOf,
  SERVICES,
  writeStack,
} from '../support/project.ts';

const shop = await openProject();
afterAll(() => shop[Symbol.asyncDispose]());

const { mongo, couchdb, etcd } = SERVICES;
const seeded = { ...mongo, volumes: ['seeded:/data/db', './seed:/docker-entrypoint-initdb.d:ro'] };

/** By the name of the service: how it runs, its backup, where a job has put that, and what comes back. */
const FORMS = {
  folder: [{ ...mongo, volumes: ['folder:/data/db'] }, 'mongo-folder', 'folder', '6,050 documents'],
  seeded: [seeded, 'mongo-oplog.archive', 'seeded.archive', '6,05'],
  replicas: [
    { image: 'mongo:8', command: '--replSet rs0', volumes: ['replicas:/data/db'] },
    'mongo-oplog-folder',
    'replicas',
    '6,05',
  ],
  bucket: [
    {
      image: 'minio/minio:latest',
      command: 'server /data',
      environment: { MINIO_DEFAULT_BUCKETS: 'photos' },
      volumes: ['bucket:/data'],
    },
    ...['photos', 'photos', '30 objects'],
  ],
  aof: [
    {
      image: 'redis:8',
      command: 'redis-server --appendonly yes --requirepass tulip-secret',
      volumes: ['aof:/data'],
    },
    ...['appendonlydir', 'redis/appendonlydir', '500 rows'],
  ],
  couchdb: [couchdb, 'notes.txt.gz', 'couchdb/notes.txt.gz', '1,200 documents'],
} as const;

let report: Report;
beforeAll(async () => {
  const backups = await backupsOfStores();
  await shop.write('deploy/seed/orders.js', 'db.getSiblingDB("shop").orders.insertOne({ n: 1 });');
  for (const [, from, to] of Object.values(FORMS))
    await cp(join(backups, 'forms', from), join(shop.path, 'backup', to), { recursive: true });
  const services = Object.fromEntries(Object.entries(FORMS).map(([name, [service]]) => [name, service]));
  await writeStack(shop, 'forms', services);
  const expected = [
    { count: 'shop.orders', in: 'seeded', equals: 6000 },
    { count: 'photos', in: 'bucket', equals: 30 },
    { count: 'db0', in: 'aof', equals: 500 },
    { count: 'notes', in: 'couchdb', equals: 1200 },
    {
      command: `mongosh --quiet shop -u app -p app-secret-77 --eval 'db.latest.countDocuments()'`,
      in: 'folder',
      equals: 3,
    },
    { count: 'shop.*', in: 'packed', equals: 6050 },
  ];
  const proposed = (await initDrill(shop, 'forms', 'backup')).fields as Partial<BackupDrillInput>;

  const packed = { ...mongo, volumes: ['packed:/data/db'] };
  await writeStack(shop, 'forms', { ...services, packed, etcd });
  await cp(join(backups, 'whole/etcd.db'), join(shop.path, 'backup/etcd.db'));
  await execa('tar', ['-czf', 'backup/packed.tar.gz', '-C', join(backups, 'forms'), 'mongo-folder'], {
    cwd: shop.path,
  });
  const file = await shop.writeDrill('forms', {
    ...proposed,
    stack: undefined,
    compose: { forms: '../deploy/forms.yml' },
    images: '../images.tar',
    copies: IN_THE_SAFE,
    restore: { ...proposed.restore, packed: { load: '/packed.tar.gz' }, etcd: { load: '/etcd.db' } },
    expect: expected,
  });
  ({ forms: report } = await runDrills({ forms: file }));
});

test('all recover, with the entries that init proposes', () => {
  expect(outcome(report)).toMatch(/^recovered/);
});

test.each<[string, string]>([
  ...Object.entries(FORMS).map(([name, form]): [string, string] => [name, form[3]]),
  ['packed', '6,050 documents'],
  ['etcd', '100 keys'],
])('%s has %s', (name, amount) => {
  expect(saidOf(report, name)).toContain(amount);
});
