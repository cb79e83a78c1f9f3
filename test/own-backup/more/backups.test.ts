// Backups of the shop that are there, and still not good enough: the drill says first what is wrong with them.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { claimQuery } from '../../../src/pipeline/verify/expect/wording/claims.ts';

describe('a drill is not recovered from', needs('restic'), () => {
  let shop: Shop;
  let reports: Readonly<Record<'old-dump' | 'old-snapshot' | 'truncated' | 'table', Report>>;

  beforeAll(async () => {
    shop = await Shop.open();
    await shop.writeImages();
    const lastMonth = daysAgo(31);
    await shop.write('srv/volumes/shop_uploads/_data/photo.jpg', 'photo');
    await shop.backUp({ to: 'last-month', at: lastMonth });
    const dump = dumpOfShop();
    await shop.write('srv/dumps/shop-1.sql', dump);
    await shop.write('srv/truncated/shop-1.sql', dump.slice(0, dump.length / 2));
    await shop.write('srv/old/shop-1.sql', dumpOfShop({ until: lastMonth }), lastMonth);
    await shop.backUp();
    reports = await runDrills({
      'old-dump': await shop.writeDrill('old-dump', shop.restoreDump('old')),
      'old-snapshot': await shop.writeDrill('old-snapshot', {
        from: { restic: '../last-month', env: '../ops/backup.env' },
        restore: { uploads: { files: join(shop.data, 'volumes/shop_uploads/_data') } },
        expect: [{ files: 'uploads/*.jpg' }],
      }),
      truncated: await shop.writeDrill('truncated', shop.restoreDump('truncated')),
      table: await shop.writeDrill('table', {
        ...shop.restoreDump('dumps'),
        expect: [{ sql: 'select count(*) from customers', 'at-least': 1 }],
      }),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test.for([
    ["a dump of last month in last night's snapshot", 'old-dump', 'db', /^\S+\/old\/shop-1\.sql$/],
    ["last month's snapshot", 'old-snapshot', 'uploads', /^\S+\/_data$/],
  ] as const)('%s', ([, name, subject, path]) => {
    const { params } = expectVerdict(reports[name], 'not-recovered', {
      code: 'backup-too-old',
      subject,
      params: { path: expect.stringMatching(path), rpoSeconds: 26 * 3600, isDatedByNewestFile: false },
    });
    expect(Math.round(Number(params['ageSeconds']) / (24 * 3600))).toBe(31);
  });

  test('a dump that ends too early', () => {
    expect(reports.truncated).toMatchObject({
      verdict: 'not-recovered',
      reason: expect.stringMatching(/^.*(ends too early|end of file).* \(service db\)$/) as string,
    });
  });

  test('a dump without a table that the application needs', () => {
    const claim = claimQuery(
      'select count(*) from customers',
      { service: 'db', database: undefined },
      { 'at-least': 1 },
    );
    const { text } = expectVerdict(reports.table, 'not-recovered', {
      code: 'expectation-not-answered',
      params: { claim, error: 'relation "customers" does not exist' },
    });
    expect(reports.table.reason).toBe(text);
  });
});
