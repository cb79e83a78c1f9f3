// Backups of real data stores that are cut off, or lack what the night before had. No drill has run before.
import { cp, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import {
  backupsOfStores,
  initDrill,
  openProject,
  outcome,
  SERVICES,
  storeNight,
  writeStack,
} from '../support/project.ts';
import { reasonsOf } from '../../support/findings.ts';
import { like } from '../../support/expected-finding.ts';

const shop = await openProject();
afterAll(() => shop[Symbol.asyncDispose]());

/** The service, its entry, the file that is cut, and the reason. */
const CUT = {
  folder: [
    'mongo',
    { load: '/forms/mongo-folder' },
    'forms/mongo-folder/shop/orders.bson.gz',
    /^the restore command failed in service mongo: mongorestore: /,
  ],
  documents: ['couchdb', { load: '/whole/couchdb' }, 'whole/couchdb/notes.json', /ends too early/],
  aof: [
    'sessions',
    { redis: '/forms/appendonlydir' },
    'forms/appendonlydir/appendonly.aof.1.incr.aof',
    /end of file/,
  ],
} as const;

let reports: Readonly<Record<string, Report>>;
beforeAll(async () => {
  const backups = await backupsOfStores();
  await writeStack(shop, 'lacking', SERVICES);
  await storeNight(shop, join(backups, 'whole'), 'nights', 1.01);
  await storeNight(shop, join(backups, 'lacking'), 'nights', 0.01);
  const drills: Record<string, string> = { lacking: (await initDrill(shop, 'lacking', 'nights')).file };

  await cp(backups, join(shop.path, 'cut'), { recursive: true });
  for (const [name, [service, entry, file]] of Object.entries(CUT)) {
    const path = join(shop.path, 'cut', file);
    await truncate(path, Math.floor((await stat(path)).size * 0.8) - 3);
    await writeStack(shop, name, { [service]: SERVICES[service] });
    drills[name] = await shop.writeDrill(name, {
      stack: { shop: `../deploy/${name}.yml` },
      from: { directory: '../cut' },
      restore: { [service]: entry },
      expect: [{ count: '*', in: service }],
    });
  }
  reports = await runDrills(drills);
});

test.each(Object.entries(CUT).map(([name, [service, , , reason]]) => [service, name, reason] as const))(
  '%s: is not recovered from its %s that was cut off',
  (_, name, reason) => {
    expect(outcome(reports[name] as Report)).toMatch(/^not-recovered/);
    expect(reports[name]?.reason).toMatch(reason);
  },
);

test.each([
  [
    'mongo',
    'table-lost-rows',
    { part: 'collection', table: 'shop.orders', unit: 'documents', now: 600, before: 6000 },
  ],
  ['mongo', 'table-gone', { part: 'collection', table: 'shop.reviews', unit: 'documents', before: 40 }],
  ['minio', 'table-gone', { part: 'bucket', table: 'invoices', unit: 'objects', before: 4 }],
  ['broker', 'table-gone', { part: 'vhost', table: 'mail' }],
  ['couchdb', 'table-gone', { part: 'database', table: 'tags', unit: 'documents', before: 7 }],
  ['etcd', 'fewer-objects-than-before', { name: 'keys', now: 10, before: 100 }],
  ['sessions', 'fewer-objects-than-before', { name: 'keys in db0', now: 50, before: 500 }],
  ['mysql', 'table-lost-rows', { table: 'posts', now: 90, before: 900 }],
  ['postgres', 'table-gone', { table: 'notes' }],
])('%s: names what the night before had: %s', (subject, code, params) => {
  const report = reports['lacking'] as Report;
  expect(outcome(report)).toMatch(/^not-recovered/);
  const checks = report.checks.filter(({ result }) => result === 'fail');
  expect(reasonsOf({ checks })).toContainEqual(like({ code, subject, params }));
});
