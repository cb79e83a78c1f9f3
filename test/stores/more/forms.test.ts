// The other usual backups of real data stores, and other ways to run their servers.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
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

const { mongo, couchdb } = SERVICES;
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

let reports: Readonly<Record<'forms' | 'project', Report>>;
beforeAll(async () => {
  const backups = await backupsOfStores();
  await shop.write('deploy/seed/orders.js', 'db.getSiblingDB("shop").orders.insertOne({ n: 1 });');
  for (const [, from, to] of Object.values(FORMS))
    await cp(join(backups, 'forms', from), join(shop.path, 'backup', to), { recursive: true });
  await writeStack(
    shop,
    'forms',
    Object.fromEntries(Object.entries(FORMS).map(([name, [service]]) => [name, service])),
  );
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
  ];
  const forms = await initDrill(shop, 'forms', 'backup', { expect: expected });

  await writeStack(shop, 'project', { mongo, minio: SERVICES.minio, etcd: SERVICES.etcd });
  await cp(join(backups, 'whole'), join(shop.path, 'packed'), { recursive: true });
  await execa('tar', ['-czf', 'packed/mongo.tar.gz', '-C', join(backups, 'forms'), 'mongo-folder'], {
    cwd: shop.path,
  });
  const project = await shop.writeDrill('project', {
    stack: undefined,
    compose: '../deploy/project.yml',
    from: { directory: '../packed' },
    restore: { mongo: { load: '/mongo.tar.gz' }, minio: { load: '/minio' }, etcd: { load: '/etcd.db' } },
    expect: [{ count: 'shop.*', in: 'mongo', equals: 6050 }],
  });
  reports = await runDrills({ forms: forms.file, project });
});

test('all recover with the entries that init proposes', () => {
  expect(outcome(reports.forms)).toMatch(/^recovered/);
});

test.each(Object.entries(FORMS).map(([name, form]) => [name, form[3]]))('%s has %s', (name, amount) => {
  expect(saidOf(reports.forms, name)).toContain(amount);
});

test('a project of docker compose recovers, with a tar of the folder of mongodump', () => {
  expect(outcome(reports.project)).toMatch(/^recovered/);
  expect(saidOf(reports.project, 'minio')).toContain('34 objects');
  expect(saidOf(reports.project, 'etcd')).toContain('100 keys');
});
