// Expectations that are met and prove nothing: files that their service ignores, and answers that need no data.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { valkeyImage } from '../../../src/lab/image/recipes.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, Shop } from '../support/shop.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { findingOf } from '../../support/findings.ts';
import { wholeOf } from '../../../src/model/finding.ts';
import { claimCount, claimFiles } from '../../../src/pipeline/verify/expect/wording/claims.ts';

const KEYS = 'valkey/valkey:8';
const WEB = 'registry.example.com/shop/web:1';

/** Shows every visitor the same page. Without its data it is set up first, and the proxy in front of it says that nothing answers. */
const LOG_IN = `
import http.server, os, time
open("/srv/www/index.html", "w").write("placeholder")
ready = time.time() + (0 if os.path.exists("/srv/uploads/installed") else 20)
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if time.time() > ready else 502)
        self.end_headers()
        self.wfile.write(b"Please log in")
http.server.HTTPServer(("", 80), Page).serve_forever()`;

let shop: Shop;
let page: string;
let reports: Readonly<Record<'ignored' | 'asked' | 'silent' | 'worthless', Report>>;

beforeAll(async () => {
  shop = await Shop.open();
  await shop.writeImages({ names: [KEYS], base: valkeyImage }, { names: [WEB], base: toolsRecipe });
  await shop.write('srv/shop.sql', dumpOfShop());
  await shop.write('srv/uploads/installed', 'yes');
  // Valkey reads `dump.rdb`, and no other file.
  await shop.write('srv/keys/nightly.rdb', 'a snapshot');
  const { db } = COMPOSE.services;
  const keys = { image: KEYS, volumes: ['keys:/data'] };
  const web = {
    image: WEB,
    command: ['python3', '-c', LOG_IN],
    init: true,
    ports: ['8080:80'],
    volumes: ['uploads:/srv/uploads', 'www:/srv/www'],
  };
  await shop.write('deploy/keys.yml', stringify({ services: { keys }, volumes: { keys: {} } }));
  const volumes = { ...COMPOSE.volumes, keys: {}, www: {} };
  await shop.write('deploy/silent.yml', stringify({ ...COMPOSE, services: { db, keys }, volumes }));
  await shop.write('deploy/web.yml', stringify({ ...COMPOSE, services: { db, web }, volumes }));
  const from = { directory: '../srv' };
  const files = { keys: { files: '/keys' } };
  const count = 'select count(*) from orders';
  reports = await runDrills(
    {
      ignored: await shop.writeDrill('ignored', {
        from,
        stack: { keys: '../deploy/keys.yml' },
        restore: files,
        expect: [{ files: 'keys/*.rdb', 'at-least': 1 }],
      }),
      asked: await shop.writeDrill('asked', {
        from,
        stack: { keys: '../deploy/keys.yml' },
        restore: files,
        expect: [{ count: '*', in: 'keys', 'at-least': 1 }],
      }),
      silent: await shop.writeDrill('silent', {
        from,
        stack: { shop: '../deploy/silent.yml' },
        restore: { ...files, db: { postgres: '/shop.sql' }, uploads: { files: '/uploads' } },
        expect: [{ sql: count, 'at-least': 100 }],
      }),
      worthless: await shop.writeDrill('worthless', {
        from,
        stack: { shop: '../deploy/web.yml' },
        restore: {
          // Only the dump creates this database.
          db: { postgres: '/shop.sql', database: 'crm' },
          uploads: { files: '/uploads' },
          www: { empty: 'its image has it' },
        },
        expect: [
          { sql: count, 'at-least': 0 },
          { sql: count, 'at-most': 600 },
          { sql: 'select 1', equals: 1 },
          { command: 'true', in: 'web' },
          { files: 'www/*' },
          { http: ':8080/orders/17' },
          { tcp: ':8080' },
        ],
      }),
    },
    async (directory) => {
      page = await readFile(join(directory, 'latest/silent/report.html'), 'utf8');
    },
  );
});
afterAll(() => shop[Symbol.asyncDispose]());

test('a service that ignores its restored files is not green, and the reason has a line that asks it', () => {
  const doubt = expectVerdict(reports.ignored, 'inconclusive', {
    code: 'expectations-check-only-files',
    params: {
      expectations: [
        { claim: claimFiles('keys/*.rdb', { 'at-least': 1 }, undefined), passesWithoutData: false },
      ],
      proposal: { line: expect.stringContaining('- { count: "*", in: keys, ') },
    },
  });
  expect(reports.ignored.reason).toContain(wholeOf(doubt));
});

test('that line shows that the service has none of its data', () => {
  const claim = claimCount({ service: 'keys', pattern: '*', unit: 'keys', bounds: { 'at-least': 1 } });
  const { text } = expectVerdict(reports.asked, 'not-recovered', {
    code: 'expectation-not-met',
    params: { claim, result: '0' },
  });
  expect(reports.asked.reason).toBe(text);
});

test('beside another proof, a service that nothing asked is named in the report and on its page', () => {
  expect(reports.silent).toMatchObject({ verdict: 'recovered' });
  const doubt = findingOf(reports.silent, 'service-has-no-expectation');
  expect(doubt).toMatchObject({ is: 'doubt', params: { services: ['keys'] } });
  expect(page).toContain(doubt.text);
});

test('answers that need no data prove nothing', () => {
  expectVerdict(reports.worthless, 'inconclusive', {
    code: 'expectations-pass-without-data',
    params: { expectations: 7 },
  });
});
