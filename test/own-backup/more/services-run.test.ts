// A service that no expectation asks: it ran with the backup of yesterday, and fails with a file of today's that is as large as before.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { DrillRun } from '../../support/drill-run.ts';
import { MAIN, ROOT } from '../../support/program.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { found } from '../../../src/pipeline/verify/application/services/wording.ts';

const undo = new AsyncDisposableStack();
afterAll(() => undo.disposeAsync());

const START = `grep -q true /srv/uploads/license && exec sleep 1d
echo "the license is damaged" >&2; exit 1`;

test('has to run as it did before', needs('restic'), async () => {
  const shop = undo.use(await Shop.open());
  await shop.writeImages();
  const { db } = COMPOSE.services;
  const web = {
    image: db.image,
    entrypoint: ['sh', '-c', START],
    init: true,
    volumes: ['uploads:/srv/uploads'],
  };
  await shop.write('deploy/shop.yml', stringify({ ...COMPOSE, services: { db, web } }));
  await shop.write('srv/dumps/shop-1.sql', dumpOfShop());
  const license = 'srv/volumes/shop_uploads/_data/license';
  await shop.write(license, 'true', daysAgo(20));
  await shop.backUp({ at: daysAgo(1) });
  const drill = await shop.writeDrill('shop', {
    expect: [{ sql: 'select count(*) from orders', in: 'db', 'at-least': 100 }],
  });
  await using run = await DrillRun.start({}, drill);
  await run.program;
  const first = await run.report('shop');
  expect(first.verdict, first.reason).toBe('recovered');

  await shop.write(license, 'xxxx', daysAgo(20));
  await shop.backUp();
  const again = [MAIN, 'run', drill, '--no-check', '--reports', run.reports];
  const { stdout } = await execa(process.execPath, again, {
    cwd: ROOT,
    reject: false,
    env: { NO_COLOR: '1' },
  });
  const text = await readFile(join(run.reports, 'latest/shop/report.json'), 'utf8');
  expectVerdict(JSON.parse(text) as Report, 'not-recovered', {
    code: 'service-not-running',
    subject: 'web',
    params: { workedBefore: true },
  });
  const error = 'the log of service "web" says "the license is damaged"';
  expect(stdout).toContain(found('service-not-running', { subject: 'web', error, workedBefore: true }).text);
});
