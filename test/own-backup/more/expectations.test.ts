// What a drill says when the backup of the shop comes back: that the shop does not run, that nothing shows it, or that all is well.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { wholeOf } from '../../../src/model/finding.ts';

/** Sets the database up with a table that the dump has, too, as images and mounted scripts do: with a server that only they can reach. */
const FILL = `docker-entrypoint.sh true
setpriv --reuid=postgres --regid=postgres --init-groups sh -c '
  pg_ctl --options="-c listen_addresses=" --wait start
  psql -U shop -c "CREATE TABLE orders (id integer)"
  pg_ctl --mode=fast --wait stop'
exec docker-entrypoint.sh postgres`;

describe('a drill', needs('restic'), () => {
  let shop: Shop;
  let reports: Readonly<Record<'crash' | 'worthless' | 'nothing' | 'filled' | 'forgotten' | 'row', Report>>;

  beforeAll(async () => {
    shop = await Shop.open();
    await shop.writeImages();
    await shop.write('srv/dumps/shop-1.sql', dumpOfShop());
    await shop.backUp();
    const web = {
      image: COMPOSE.services.db.image,
      entrypoint: ['sh', '-c', `echo "KeyError: 'SHOP_KEY'" >&2; exit 1`],
    };
    await shop.write('deploy/crash.yml', stringify({ ...COMPOSE, services: { ...COMPOSE.services, web } }));
    const db = { ...COMPOSE.services.db, entrypoint: ['sh', '-c', FILL] };
    await shop.write('deploy/filled.yml', stringify({ ...COMPOSE, services: { db } }));
    const port = { target: 5300, published: 5300, protocol: 'udp', mode: 'host' };
    const dns = { image: COMPOSE.services.db.image, entrypoint: ['sleep', '1d'], init: true, ports: [port] };
    const services = { ...COMPOSE.services, dns1: dns, dns2: dns };
    await shop.write('deploy/ports.yml', stringify({ ...COMPOSE, services }));
    const restore = shop.restoreDump('dumps');
    reports = await runDrills({
      crash: await shop.writeDrill('crash', {
        ...restore,
        stack: { shop: '../deploy/crash.yml' },
        expect: [{ command: 'true', in: 'web' }],
      }),
      worthless: await shop.writeDrill('worthless', {
        ...restore,
        expect: [{ sql: 'select 1', equals: 1 }, { tcp: 'db:5432' }],
      }),
      row: await shop.writeDrill('row', {
        ...restore,
        rto: '60s',
        expect: [{ command: String.raw`printf '\141lice\n'; exit 3`, in: 'db' }],
      }),
      nothing: await shop.writeDrill('nothing', { ...restore, expect: [] }),
      forgotten: await shop.writeDrill('forgotten', {
        stack: { shop: '../deploy/ports.yml' },
        restore: { db: restore.restore?.db ?? { empty: '' } },
        // The others have the image of the database, too.
        expect: [
          { sql: 'select count(*) from orders', in: 'db', 'at-least': 100 },
          { command: 'true', in: 'dns1' },
          { command: 'true', in: 'dns2' },
        ],
      }),
      filled: await shop.writeDrill('filled', { ...restore, stack: { shop: '../deploy/filled.yml' } }),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('recovers a database in which its image has created a table of the dump', () => {
    expect(reports.filled).toMatchObject({ verdict: 'recovered' });
  });

  test('with a service that crashes is not recovered, and begins with the last line of its log', () => {
    const { text } = expectVerdict(reports.crash, 'not-recovered', {
      code: 'expectation-service-not-ready',
      subject: 'web',
      params: { error: `the log of service "web" says "KeyError: 'SHOP_KEY'"` },
    });
    expect(reports.crash.reason).toBe(text);
  });

  test('shows nothing of what a failed command printed, which may be a row', () => {
    expect(reports.row).toMatchObject({
      verdict: 'not-recovered',
      reason: expect.stringContaining('the command exited with code 3') as string,
    });
    expect(JSON.stringify(reports.row)).not.toContain('alice');
  });

  test('whose expectations all hold on empty volumes is inconclusive, and names each', () => {
    const doubt = expectVerdict(reports.worthless, 'inconclusive', {
      code: 'expectations-pass-without-data',
      params: { expectations: 2, proposal: { line: expect.stringContaining('sql: ') } },
    });
    expect(reports.worthless.reason).toContain(wholeOf(doubt));
  });

  test('that forgets a volume runs, names it, and is inconclusive', () => {
    expectVerdict(reports.forgotten, 'inconclusive', {
      code: 'restore-target-missing',
      params: { targets: [{ name: 'uploads', services: ['db'] }] },
    });
  });

  test('has a node for each service with the same port of its host', () => {
    expect(reports.forgotten.topology).toEqual({ managers: 1, workers: 1 });
    expect(reports.forgotten.checks.find(({ name }) => name === 'services run')).toMatchObject({
      compared: 3,
      excluded: [],
    });
  });

  test('without expectations is inconclusive, and says what to add', () => {
    expectVerdict(reports.nothing, 'inconclusive', { code: 'drill-has-no-expectation' });
  });
});
