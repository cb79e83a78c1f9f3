// What `restore` says of a backup that is lossy or old, of a site that fails or starts slowly, and of databases that the backup lacks.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { found } from '../../../src/pipeline/verify/application/services/wording.ts';
import { dumpEnd, dumpHead } from '../../own-backup/support/dump.ts';
import { needs } from '../../support/needs.ts';
import { slowService, STARTS } from '../../support/slow-service.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import {
  DB,
  drillWith,
  DUMP,
  FILES,
  layOut,
  rentWithImages,
  VOLUMES,
  webWith,
} from '../support/small-project.ts';

const RESTORE = 'cd /srv/shop; swarm-drill restore shop --yes';
const FAILING = `import http.server as s
class Failing(s.BaseHTTPRequestHandler):
    def do_GET(self): self.send_error(500)
s.HTTPServer(('', 8080), Failing).serve_forever()`;

const dumpOf = (tables: Record<string, number>): string =>
  dumpHead +
  Object.entries(tables)
    .map(([name, rows]) => {
      const ids = Array.from({ length: rows }, (_, id) => `${id}\n`).join('');
      return `CREATE TABLE public.${name} (id integer);\nCOPY public.${name} (id) FROM stdin;\n${ids}\\.\n`;
    })
    .join('') +
  dumpEnd;

const WHOLE = { orders: 2000, invoices: 6000 };

describe('a restore', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const psql = (database: string, statement: string) =>
    machine.root.ok(`docker exec shop-db-1 psql -XAtq -U shop -d ${database} -c '${statement}'`);

  /** @param nights the dump of each, by its age in days */
  async function layOutShop(nights: Record<number, string>, web: object = {}): Promise<void> {
    await layOut(machine, {
      'compose.yml': {
        services: { db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] }, web: { ...webWith(), ...web } },
        volumes: { db: {} },
      },
      'drills/shop.drill.yml': {
        compose: '../compose.yml',
        from: { directory: '/srv/dumps' },
        restore: { db: { postgres: '/shop-*.sql' } },
        expect: [{ sql: 'select count(*) from orders', 'at-least': 200 }],
      },
    });
    for (const [days, dump] of Object.entries(nights)) {
      await hoster.write({ 'night.sql': dump });
      await machine.root.ok(`file=/srv/dumps/shop-$(date -u +%F -d '${days} days ago').sql
install -D /mnt/night.sql $file; touch -d '${days} days ago' $file`);
    }
  }

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('of a good backup requests the front page, loads one dump, and adds nothing to the history of drills', async () => {
    await layOutShop({ 2: dumpOf(WHOLE), 1: dumpOf(WHOLE), 0: dumpOf({ ...WHOLE, orders: 2001 }) });
    const said = await machine.root.ok(RESTORE);
    expect(said).toContain('Restored: the data is back');
    expect(said).toContain('requested / from web:8080');
    expect(await psql('shop', 'select count(*) from orders')).toBe('2001');
    expect(await machine.root.ok('ls /srv/shop/reports')).toBe('restores');
  });

  test('names the other databases of a server, running or not, and sets them aside only if asked', async () => {
    await psql('shop', 'create database ledger');
    await psql('ledger', 'create table entries as select 1 id');
    const only = `${RESTORE} --only db --set-aside`;
    const refused = {
      exitCode: 64,
      said: expect.stringContaining('refused: db: also has 1 database (ledger)'),
    };
    expect(await machine.root.sh(only)).toMatchObject(refused);
    expect(await psql('ledger', 'select count(*) from entries')).toBe('1');
    await machine.root.ok('cd /srv/shop; docker compose down');
    expect(await machine.root.sh(`${RESTORE} --set-aside`)).toMatchObject(refused);

    const said = await machine.root.ok(`${only} --set-aside-other-databases`);
    expect(said).toContain('Service db had 1 database (ledger) that the backup lacks');
  });

  test('does not refuse for a database that a dump of the whole server has', async () => {
    await psql('shop', 'create database ledger');
    await psql('ledger', 'create table entries as select 1 id');
    await machine.root.ok('docker exec shop-db-1 pg_dumpall -U shop >/srv/dumps/shop-$(date -u +%F).sql');
    await machine.root.ok(`${RESTORE} --only db --set-aside`);
    expect(await psql('ledger', 'select count(*) from entries')).toBe('1');
  });

  test('of a dump that is far smaller than the one before is not called restored', async () => {
    await layOutShop({ 1: dumpOf(WHOLE), 0: dumpOf({ ...WHOLE, invoices: 0 }) });
    const { exitCode, said } = await machine.root.sh(RESTORE);
    expect(exitCode, said).not.toBe(0);
    expect(said).toMatch(/^Restored, and .*dump/m);
    expect(await psql('shop', 'select count(*) from orders')).toBe('2000');
  });

  test('names a small table that has lost the rows which a drill has counted', async () => {
    await layOutShop({ 0: dumpOf({ ...WHOLE, users: 0 }) });
    const takenAt = new Date(Date.now() - 86_400_000).toISOString();
    const night = {
      takenAt,
      backup: 'b',
      release: 'r',
      amounts: { tables: { ...WHOLE, users: 40 } },
      flaws: {},
    };
    await hoster.write({ 'contents.json': JSON.stringify({ contents: 1, of: { db: [night] } }) });
    await machine.root.ok('install -D /mnt/contents.json /srv/shop/reports/contents/shop.json');
    expect(await machine.root.sh(RESTORE)).toMatchObject({
      exitCode: 1,
      said: expect.stringMatching(/^Restored, and a check failed: table users/m),
    });
    await machine.root.ok('cmp /mnt/contents.json /srv/shop/reports/contents/shop.json');
  });

  test('of an overdue backup, whose site fails, names both', async () => {
    await layOutShop({ 11: dumpOf(WHOLE), 10: dumpOf(WHOLE) }, { command: ['python3', '-c', FAILING] });
    const { exitCode, said } = await machine.root.sh(RESTORE);
    expect(exitCode, said).toBe(2);
    expect(said).toMatch(/note +db: .*overdue/);
    expect(said).toMatch(/^Restored, and not proven: the backup is recent: db: .* old/m);
    expect(said).toContain('web:8080 returns status 500 for the page /');
  });

  describe('of the database alone, which restarts the application,', () => {
    const drill = (fields: object = {}) => drillWith({ db: DUMP, media: FILES }, fields);

    beforeAll(async () => {
      await layOut(machine, {
        'compose.yml': {
          services: { db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] }, web: slowService },
          volumes: { db: {}, media: {} },
        },
        'drills/shop.drill.yml': drill(),
      });
      await machine.root.ok(RESTORE);
    });

    async function restoreDatabase(start: string, fields: object = {}) {
      await hoster.write({ 'shop.drill.yml': drill(fields) });
      return machine.root
        .sh(`cp /mnt/shop.drill.yml /srv/shop/drills; echo '${start}' >${VOLUMES}/shop_media/_data/start
${RESTORE} --only db --set-aside`);
    }

    test('waits for a slow application', async () => {
      const { exitCode, said } = await restoreDatabase(STARTS.slow);
      expect(exitCode, said).toBe(0);
    });

    test('fails when the RTO is over, if the application never listens', async () => {
      const { exitCode, said } = await restoreDatabase(STARTS.hangs, { rto: '50s' });
      expect(exitCode, said).toBe(1);
      const closed = { subject: 'web', port: 8080, passedDeadline: 'the RTO of 50.0 s', error: undefined };
      expect(said).toContain(found('port-not-listening', closed).text);
    });

    test('does not wait for the RTO if the application crashes', { timeout: 300_000 }, async () => {
      const { exitCode, said } = await restoreDatabase(STARTS.crashes, { rto: '4h' });
      expect(exitCode, said).toBe(1);
      expect(said).toContain('the database is of a newer version');
    });
  });
});
