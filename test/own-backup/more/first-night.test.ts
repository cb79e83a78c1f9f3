// First nights of a stack without a manifest. A drill for each verdict has everything that leads to it.
import { chown, mkdir, readFile, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { valkeyImage } from '../../../src/lab/image/recipes.ts';
import { wholeOf } from '../../../src/model/finding.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { claimCount, claimQuery } from '../../../src/pipeline/verify/expect/wording/claims.ts';
import { REPLIES } from '../../../src/pipeline/verify/expect/wording/replies.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { type ExpectedFinding, expectFinding, expectVerdict } from '../../support/expected-finding.ts';
import { findingOf } from '../../support/findings.ts';
import { needs } from '../../support/needs.ts';
import { objectionsOf, runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, DAY, daysAgo, Shop } from '../support/shop.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const KEYS = 'valkey/valkey:8';
const idle = { image: IMAGE, init: true, command: ['sleep', 'infinity'] };
const asUser = (...volumes: string[]) => ({ ...idle, user: '1000:1000', volumes });
const db = { ...COMPOSE.services.db, volumes: ['db:/var/lib/postgresql/data'] };
const COUNT = 'select count(*) from orders';
const ORDERS = { sql: COUNT, 'at-least': 500 };
const WIKI_IS_RECENT = { sql: 'select max(at) from orders', database: 'wiki', 'not-older-than': '4d' };

let shop: Shop;
const at = (path: string): string => join(shop.data, path);
const filesOf = (path: string) => ({ files: at(path) });

async function writeStack(name: string, services: object, volumes: readonly string[], others: object = {}) {
  const all = { ...Object.fromEntries(volumes.map((volume) => [volume, {}])), ...others };
  await shop.write(`deploy/${name}.yml`, stringify({ ...COMPOSE, version: '3.8', services, volumes: all }));
  return (fields: Partial<BackupDrillInput>) =>
    shop.writeDrill(name, { stack: { shop: `../deploy/${name}.yml` }, ...fields });
}

async function writeSqlite(path: string): Promise<void> {
  await shop.write(`srv/${path}`, '');
  await execa('sqlite3', [at(path), 'CREATE TABLE users (id); INSERT INTO users VALUES (7)']);
}

const askSqlite = (service: string, path: string) => ({
  command: [
    'python3',
    '-c',
    `import sqlite3; print(*sqlite3.connect('${path}').execute('select id from users'))`,
  ],
  in: service,
  contains: '7',
});

/** Sets the database up with a table that the dump has, too, as images and mounted scripts do: with a server that only they can reach. */
const FILL = `docker-entrypoint.sh true
setpriv --reuid=postgres --regid=postgres --init-groups sh -c '
  pg_ctl --options="-c listen_addresses=" --wait start
  psql -U shop -c "CREATE TABLE orders (id integer)"
  pg_ctl --mode=fast --wait stop'
exec docker-entrypoint.sh postgres`;

/** Each night has a folder with a tar, as `tar czf pictures.tar.gz pictures` writes it. */
async function writeTars(): Promise<void> {
  for (let number = 1; number <= 30; number++) await shop.write(`pictures/2026/${number}.dng`, 'photo');
  for (const time of [daysAgo(1.1), daysAgo(0.1)]) {
    const tar = join(shop.path, `tars/shop-${time.toISOString().slice(0, 10)}/pictures.tar.gz`);
    await mkdir(join(tar, '..'), { recursive: true });
    await execa('tar', ['-czf', tar, 'pictures'], { cwd: shop.path });
    await utimes(tar, time, time);
  }
}

/** A good backup of everything that is no plain volume or database. */
async function writeWhole(): Promise<string> {
  for (const name of ['shop', 'wiki']) await shop.write(`srv/whole/dumps/${name}.sql`, dumpOfShop());
  await shop.write(
    'srv/whole/dumps/roles.sql',
    "CREATE ROLE web;\nALTER ROLE web WITH LOGIN PASSWORD 'x';\n",
  );
  for (const name of ['slot', 'media', 'own', 'themes', 'data'])
    await shop.write(`srv/whole/${name}/page.txt`, 'of the backup');
  for (const path of ['app/users.db', 'data/notes.sqlite']) await writeSqlite(`whole/${path}`);
  await execa('chown', ['-R', '1000:1000', at('whole/app/users.db'), at('whole/own')]);
  await writeTars();
  await shop.write('deploy/users.db', 'live');
  const media = { type: 'cluster', source: 'media', target: '/media' };
  const services = {
    db: { ...db, entrypoint: ['sh', '-c', FILL] },
    web: {
      ...idle,
      environment: { DATABASE_URL: 'postgres://web:x@db/wiki' },
      volumes: ['./users.db:/users.db', 'slots:/slots', 'pictures:/pictures', media],
    },
    notes: { ...idle, volumes: ['data:/data'] },
    editor: asUser('own:/own', 'themes:/themes'),
  };
  const writeDrill = await writeStack('whole', services, ['db', 'pictures', 'data', 'own', 'themes'], {
    slots: { name: 'slots-{{.Task.Slot}}' },
    media: { driver: 'csi.example.com' },
  });
  const postgres = { shop: at('whole/dumps/shop.sql'), wiki: at('whole/dumps/wiki.sql') };
  return writeDrill({
    restore: {
      db: { postgres, roles: at('whole/dumps/roles.sql') },
      './users.db': filesOf('whole/app/users.db'),
      slots: filesOf('whole/slot'),
      media: filesOf('whole/media'),
      pictures: { files: '/shop-*/pictures.tar.gz/pictures', from: { directory: '../tars' } },
      notes: { sqlite: at('whole/data/notes.sqlite'), at: '/data/notes.sqlite' },
      data: filesOf('whole/data'),
      own: filesOf('whole/own'),
      themes: { ...filesOf('whole/themes'), 'read-only': true },
    },
    expect: [
      ORDERS,
      WIKI_IS_RECENT,
      askSqlite('web', '/users.db'),
      askSqlite('notes', '/data/notes.sqlite'),
      { command: 'stat -c %u /users.db', in: 'web', equals: 1000 },
      { command: 'cat /slots/page.txt', in: 'web', contains: 'of the backup' },
      { command: 'find /pictures -path "/pictures/2026/*" | wc -l', in: 'web', equals: 30 },
      { files: 'media/*.txt', 'at-least': 1 },
    ],
  });
}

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

/** Its expectations are met, and prove nothing. */
async function writeWorthless(): Promise<string> {
  await shop.write('srv/worthless/shop.sql', dumpOfShop());
  await shop.write('srv/worthless/uploads/installed', 'yes');
  const web = {
    ...idle,
    command: ['python3', '-c', LOG_IN],
    ports: ['8080:80'],
    volumes: ['uploads:/srv/uploads', 'www:/srv/www'],
  };
  const writeDrill = await writeStack('worthless', { db, web }, ['db', 'uploads', 'www']);
  return writeDrill({
    restore: {
      // Only the dump creates this database.
      db: { postgres: at('worthless/shop.sql'), database: 'crm' },
      uploads: filesOf('worthless/uploads'),
      www: { empty: 'its image has it' },
    },
    expect: [
      { sql: COUNT, 'at-least': 0 },
      { sql: COUNT, 'at-most': 600 },
      { sql: 'select 1', equals: 1 },
      { command: 'true', in: 'web' },
      { files: 'www/*' },
      { http: ':8080/orders/17' },
      { tcp: ':8080' },
    ],
  });
}

/** It has no restore target for the settings. Two of its services need the same port of their host. */
async function writeForgotten(): Promise<string> {
  await shop.write('srv/forgotten/shop.sql', dumpOfShop());
  await shop.write('srv/forgotten/inside/page.txt', 'a page');
  await chown(at('forgotten/inside'), 1000, 1000);
  await shop.write('deploy/conf/site.conf', 'live');
  const dns = { ...idle, ports: [{ target: 5300, published: 5300, protocol: 'udp', mode: 'host' }] };
  const settings = { ...idle, command: ['test', '-f', '/etc/shop/site.conf'], volumes: ['./conf:/etc/shop'] };
  const services = { db, settings, dns1: dns, dns2: dns, editor: asUser('inside:/inside') };
  const writeDrill = await writeStack('forgotten', services, ['db', 'inside']);
  return writeDrill({
    restore: { db: { postgres: at('forgotten/shop.sql') }, inside: filesOf('forgotten/inside') },
    expect: [
      ORDERS,
      { command: 'true', in: 'dns1' },
      { command: 'true', in: 'dns2' },
      { command: 'cat /etc/shop/site.conf', in: 'settings', contains: 'live' },
    ],
  });
}

const PHP_ERROR =
  '[Sat Jan 09 02:00:00.000000 2027] [php:error] [pid 17:tid 17] [client 10.0.0.2:40000] PHP Fatal error:  Declaration of action_plugin_banner::getConf() must be compatible with Plugin::getConf(setting) in /storage/lib/plugins/banner/action.php on line 4';

/** As Apache with a plugin that its PHP refuses. */
const BROKEN_PAGE = `
import http.server
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        print("${PHP_ERROR}", flush=True)
        self.send_response(500)
        self.end_headers()
http.server.HTTPServer(("", 80), Page).serve_forever()`;

/** Each part loads without an error, and is too old, incomplete or of no use to its service. */
async function writeUnusable(): Promise<string> {
  const lastMonth = daysAgo(31);
  await shop.write('srv/unusable/dumps/shop.sql', dumpOfShop({ until: lastMonth }), lastMonth);
  await shop.write('srv/unusable/dumps/wiki.sql', dumpOfShop({ until: daysAgo(31 + 21) }));
  // Valkey reads `dump.rdb`, and no other file.
  await shop.write('srv/unusable/keys/nightly.rdb', 'a snapshot');
  for (const name of ['uploads', 'data']) await shop.write(`srv/unusable/${name}/page.txt`, 'a page');
  await writeSqlite('unusable/data/db');
  await shop.backUp({ to: 'last-month', at: lastMonth });
  const services = {
    db,
    keys: { image: KEYS, volumes: ['keys:/data'] },
    web: { ...idle, command: ['sh', '-c', `echo "KeyError: 'SHOP_KEY'" >&2; exit 1`] },
    worker: { ...idle, command: ['sh', '-c', 'sleep 4; exit 1'], volumes: ['uploads:/uploads'] },
    notes: asUser('data:/data'),
    pages: { ...idle, command: ['python3', '-c', BROKEN_PAGE], ports: ['8080:80'] },
  };
  const writeDrill = await writeStack('unusable', services, ['db', 'keys', 'uploads', 'data']);
  return writeDrill({
    restore: {
      db: { postgres: { shop: at('unusable/dumps/shop.sql'), wiki: at('unusable/dumps/wiki.sql') } },
      keys: filesOf('unusable/keys'),
      uploads: {
        ...filesOf('unusable/uploads'),
        from: { restic: '../last-month', env: '../ops/backup.env' },
      },
      data: filesOf('unusable/data'),
      notes: { sqlite: at('unusable/data/db'), at: '/data/db' },
    },
    expect: [
      WIKI_IS_RECENT,
      { sql: 'select count(*) from customers', 'at-least': 1 },
      { count: '*', in: 'keys', 'at-least': 1 },
      { command: 'true', in: 'web' },
      { http: ':8080/' },
      { command: String.raw`printf '\141lice\n'; exit 3`, in: 'notes' },
    ],
    // A command that fails is tried again for this long. A crash counts after two minutes.
    rto: '3m',
  });
}

async function writeOnlyRows(): Promise<string> {
  await shop.write('srv/rows/shop.sql', dumpOfShop().replaceAll(/^(?:CREATE|ALTER) .*/gm, ''));
  const writeDrill = await writeStack('rows', { db }, ['db']);
  return writeDrill({ restore: { db: { postgres: at('rows/shop.sql') } } });
}

describe('a first night', needs('root', 'restic', 'sqlite3'), () => {
  let reports: Readonly<Record<'whole' | 'worthless' | 'forgotten' | 'unusable' | 'rows', Report>>;
  let page: string;

  beforeAll(async () => {
    shop = await Shop.open();
    await shop.writeImages({ names: [IMAGE], base: toolsRecipe }, { names: [KEYS], base: valkeyImage });
    const drills = {
      unusable: await writeUnusable(),
      whole: await writeWhole(),
      worthless: await writeWorthless(),
      forgotten: await writeForgotten(),
      rows: await writeOnlyRows(),
    };
    await shop.backUp();
    reports = await runDrills(drills, async (directory) => {
      page = await readFile(join(directory, 'latest/whole/report.html'), 'utf8');
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('restores a mounted file, volumes of a task and of the cluster, SQLite, and two databases of a server that is not empty', () => {
    expect(reports.whole.verdict, reports.whole.reason).toBe('recovered');
    expect(reports.whole.checks).toContainEqual(
      expect.objectContaining({ kind: 'file-access', result: 'pass' }),
    );
  });

  test('compares a folder of a tar with the night before', () => {
    const check = reports.whole.checks.find(
      ({ kind, subject }) => kind === 'has-all' && subject === 'pictures',
    );
    expect(check).toMatchObject({ result: 'pass', detail: expect.stringContaining('1 backup before') });
  });

  test('names a service that nothing asked, in the report and on its page', () => {
    const doubt = findingOf(reports.whole, 'service-has-no-expectation');
    expect(doubt).toMatchObject({ is: 'doubt', params: { services: ['editor'] } });
    expect(page).toContain(doubt.text);
  });

  test('is inconclusive if no answer needs the data, and proposes a line', () => {
    const doubt = expectVerdict(reports.worthless, 'inconclusive', {
      code: 'expectations-pass-without-data',
      params: { expectations: 7, proposal: { line: expect.any(String) } },
    });
    expect(reports.worthless.reason).toContain(wholeOf(doubt));
  });

  test('that forgets settings proves the database, copies nothing, and is not red because of them', () => {
    const { verdict, reason, checks } = reports.forgotten;
    expect(verdict, reason).toBe('inconclusive');
    expectFinding(objectionsOf(reports.forgotten), {
      code: 'restore-target-missing',
      params: { targets: [{ name: './conf', services: ['settings'] }] },
    });
    expect(
      checks
        .filter(({ kind }) => kind === 'expectation')
        .map(({ result }) => result)
        .sort(),
    ).toEqual(['pass', 'pass', 'pass', 'unproven']);
    expect(checks.filter(({ result }) => result === 'fail')).toEqual([]);
  });

  test("doubts files of root in a directory of the service's user, and names their owner", () => {
    expectFinding(objectionsOf(reports.forgotten), {
      is: 'doubt',
      code: 'service-cannot-write-files',
      params: { service: 'editor', user: '1000:1000', owner: '0:0', mustWrite: false },
    });
  });

  test('has a node for each service with the same port of its host', () => {
    expect(reports.forgotten.topology).toEqual({ managers: 1, workers: 1 });
  });

  const tooOld = (subject: string, path: RegExp): ExpectedFinding => ({
    code: 'backup-too-old',
    subject,
    params: {
      path: expect.stringMatching(path),
      rpoSeconds: 26 * 3600,
      isDatedByNewestFile: false,
      ageSeconds: expect.toSatisfy((age: number) => Math.round((age * 1000) / DAY) === 31),
    },
  });

  test.for<[string, ExpectedFinding]>([
    ["a dump of last month in last night's snapshot", tooOld(expect.stringMatching(/^db\b/), /\/shop\.sql$/)],
    ["last month's snapshot", tooOld('uploads', /\/uploads$/)],
    [
      'the dump of a replica that has stopped',
      {
        code: 'expectation-not-met',
        params: { result: expect.stringContaining(REPLIES.time(21 * 24 * 3600)) },
      },
    ],
    [
      'a dump without a table that the application needs',
      {
        code: 'expectation-not-answered',
        params: {
          claim: claimQuery(
            'select count(*) from customers',
            { service: 'db', database: 'shop' },
            { 'at-least': 1 },
          ),
          error: 'relation "customers" does not exist',
        },
      },
    ],
    [
      'a service that ignores its restored files',
      {
        code: 'expectation-not-met',
        params: {
          claim: claimCount({ service: 'keys', pattern: '*', unit: 'keys', bounds: { 'at-least': 1 } }),
          result: '0',
        },
      },
    ],
    [
      'a service that crashes',
      {
        code: 'expectation-service-not-ready',
        subject: 'web',
        params: { error: `the log of service "web" says "KeyError: 'SHOP_KEY'"` },
      },
    ],
    [
      'a page that fails, and quotes the log of its service',
      {
        code: 'expectation-not-met',
        params: { result: expect.stringMatching(/status 500 .*must be compatible with/) },
      },
    ],
    [
      'a command that fails',
      {
        code: 'expectation-not-answered',
        params: { error: expect.stringContaining('the command exited with code 3') },
      },
    ],
    [
      'files of root with a database among them',
      {
        code: 'service-cannot-write-files',
        params: { service: 'notes', user: '1000:1000', mustWrite: true },
      },
    ],
  ])('is not recovered with %s', ([, finding]) => {
    expect(reports.unusable.verdict).toBe('not-recovered');
    expectFinding(objectionsOf(reports.unusable), { ...finding, is: 'fault' }, reports.unusable.reason);
  });

  test('doubts a task that ends every four seconds', () => {
    expectFinding(objectionsOf(reports.unusable), {
      is: 'doubt',
      code: 'service-not-running',
      subject: 'worker',
    });
  });

  test('shows nothing of what a failed command printed, which may be a row', () => {
    expect(JSON.stringify(reports.unusable)).not.toContain('alice');
  });

  test('says so if a dump has only rows', () => {
    expect(`${reports.rows.verdict}: ${reports.rows.reason}`).toMatch(
      /^not-recovered: the dump has only rows/,
    );
  });
});
