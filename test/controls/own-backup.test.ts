// The checks that swarm-drill adds to a drill of a user's own backup: each kind meets a backup that was broken for it.
import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { cp, mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { postgresImage } from '../../src/lab/image/recipes.ts';
import type { BackupDrillInput } from '../../src/project/drill-file/definition.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { dumpEnd, dumpOfShop } from '../own-backup/support/dump.ts';
import { migratingService } from '../own-backup/support/migrating-service.ts';
import { COMPOSE, daysAgo, Shop } from '../own-backup/support/shop.ts';
import { makeBackups } from '../stores/support/production.ts';
import {
  allFilledWithNulls,
  type ExpectedFinding,
  expectFinding,
  hasFinding,
} from '../support/expected-finding.ts';
import { reasonsOf } from '../support/findings.ts';
import { writeManifestOf } from '../support/manifest-of.ts';
import { needs } from '../support/needs.ts';
import { recordFault } from '../support/record-fault.ts';
import { released } from '../support/released.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const db = { ...COMPOSE.services.db, volumes: ['db:/var/lib/postgresql/data'] };
const idle = { image: IMAGE, command: ['sleep', 'infinity'], init: true };
const ORDERS = { sql: 'select count(*) from orders', 'at-least': 100 };

const withSql = (sql: string): string => dumpOfShop().replace(dumpEnd, `${sql}\n${dumpEnd}`);
const CUSTOMERS =
  "CREATE TABLE public.customers (name text);\nINSERT INTO public.customers VALUES ('a'), ('b');";

let shop: Shop;

/** Writes a drill of the folder `srv/<name>`. */
async function drillOf(name: string, services: object, fields: Partial<BackupDrillInput>): Promise<string> {
  const volumes = { db: {}, uploads: {}, themes: {}, cache: {} };
  await shop.write(`deploy/${name}.yml`, stringify({ ...COMPOSE, services, volumes }));
  return shop.writeDrill(name, {
    stack: { shop: `../deploy/${name}.yml` },
    from: { directory: `../srv/${name}` },
    ...fields,
  });
}

const WEB = `import http.server, os
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(500 if os.path.exists('/uploads/license') else 200)
        self.end_headers()
http.server.HTTPServer(('', 8080), Page).serve_forever()`;

/** All of it loads and arrives, and the application can't live with it. */
async function damaged(): Promise<string> {
  const days = Array.from({ length: 60 }, (_, index) => index + 2);
  for (const day of days.filter((one) => one > 30))
    await shop.write(`srv/damaged/uploads/photos/photo-${day}.jpg`, Buffer.alloc(20_000), daysAgo(day));
  await shop.write('srv/damaged/uploads/license', 'damaged');
  const rows = days.toReversed().map((day) => `('photos/photo-${day}.jpg', '${daysAgo(day).toISOString()}')`);
  const photos = `CREATE TABLE public.photos (path text, created_at timestamptz);\nINSERT INTO public.photos VALUES ${rows.join(', ')};`;
  await shop.write('srv/damaged/shop.sql', withSql(photos));
  await shop.write('srv/damaged/themes/plain.css', 'body {}');
  const volumes = ['uploads:/uploads'];
  const start = 'test -e /uploads/license || exec sleep 1d; echo "the license is damaged" >&2; exit 1';
  const services = {
    db,
    web: { ...idle, command: ['python3', '-c', WEB], ports: ['8080:8080'], volumes },
    worker: { ...idle, command: ['sh', '-c', start], volumes },
    migrate: migratingService('shop_production', 'orders (id integer)'),
    editor: { ...idle, user: '1000:1000', volumes: ['themes:/themes'], deploy: { mode: 'global' } },
  };
  return drillOf('damaged', services, {
    restore: { db: { postgres: '/shop.sql' }, uploads: { files: '/uploads' }, themes: { files: '/themes' } },
  });
}

async function incompleteJob(): Promise<string> {
  await shop.write('seed.sql', `${CUSTOMERS}\nCREATE TABLE orders AS SELECT generate_series(1, 100) AS id;`);
  const services = {
    db: { ...db, volumes: [...db.volumes, 'cache:/backups'] },
    web: { ...idle, volumes: ['uploads:/uploads'] },
  };
  return drillOf('job', services, {
    seed: [{ in: 'db', sql: '../seed.sql' }],
    backup: { in: 'db', command: 'pg_dump -U shop --exclude-table-data=orders -f /backups/shop.sql' },
    from: { directory: 'cache' },
    'copied-away': 'only a test',
    restore: { db: { postgres: '/shop.sql' } },
    expect: [],
  });
}

/** It never replaces its first dump, which is on the disk of the node. */
function firstNightOnly(): Promise<string> {
  return drillOf(
    'once',
    { db: { ...db, volumes: [...db.volumes, 'cache:/backups'] } },
    {
      seed: [{ in: 'db', sql: '../seed.sql' }],
      backup: { in: 'db', command: 'test -e /backups/shop.sql || pg_dump -U shop -f /backups/shop.sql' },
      from: { directory: 'cache' },
      restore: { db: { postgres: '/shop.sql' } },
      expect: [],
    },
  );
}

/** If pg_dump fails, it stores the dump of the night before. */
function hidingFailure(): Promise<string> {
  const command = 'cd /tmp; pg_dump -U shop -f new.sql && mv new.sql shop.sql; cp shop.sql /backups/';
  return drillOf(
    'hiding',
    { db: { ...db, volumes: [...db.volumes, 'cache:/backups'] } },
    {
      seed: [{ in: 'db', sql: '../seed.sql' }],
      backup: { in: 'db', command },
      from: { directory: 'cache' },
      restore: { db: { postgres: '/shop.sql' } },
      disaster: 'backup-fails',
      expect: [],
    },
  );
}

function unsafeJob(): Promise<string> {
  const tables = `psql -U shop -Atc 'SELECT relname FROM pg_stat_user_tables'`;
  const services = {
    db: { ...db, volumes: [...db.volumes, 'cache:/backups'] },
    archive: { ...db, volumes: ['themes:/var/lib/postgresql/data', 'cache:/backups'] },
  };
  return drillOf('busy', services, {
    backup: [
      {
        in: 'db',
        command: `for table in $(${tables}); do pg_dump -U shop -t $table; done >/backups/shop.sql`,
      },
      { in: 'archive', command: 'tar -C /var/lib/postgresql/data -cf /backups/archive.tar . || [ $? = 1 ]' },
    ],
    from: { directory: 'cache' },
    restore: { db: { postgres: '/shop.sql' }, themes: { files: '/archive.tar' } },
    expect: [],
  });
}

/** The page works until the service starts again, on its restored data. */
function relapsing(): Promise<string> {
  const start = 'test -e /uploads/a.txt && touch /broken; exec python3 -c "$$0"';
  const web = {
    ...idle,
    command: ['sh', '-c', start, WEB.replace('/uploads/license', '/broken')],
    volumes: ['uploads:/uploads', 'cache:/backups'],
  };
  return drillOf(
    'relapsing',
    { web },
    {
      seed: [{ in: 'web', command: 'echo a >/uploads/a.txt' }],
      backup: { in: 'web', command: 'cp -a /uploads /backups/' },
      from: { directory: 'cache' },
      'copied-away': 'only a test',
      restore: { uploads: { files: '/uploads' } },
      expect: [],
    },
  );
}

/** Has next to nothing, and that is old. */
async function hollow(): Promise<string> {
  const sql = dumpOfShop().replace(/^COPY [^]*?^\\\.$/m, 'SET of_a_later_version = 0;');
  await shop.write('srv/hollow/shop.sql', sql, daysAgo(3));
  await mkdir(join(shop.path, 'nothing'));
  await execa('tar', ['-cf', join(shop.data, 'hollow/uploads.tar'), '-C', join(shop.path, 'nothing'), '.']);
  const web = { ...idle, volumes: ['uploads:/uploads', 'themes:/themes', 'cache:/data'] };
  return drillOf(
    'hollow',
    { db, web },
    {
      restore: {
        db: { postgres: '/shop.sql' },
        uploads: { files: '/uploads.tar' },
        themes: { empty: 'the backup has nothing in it' },
      },
      copies: {},
      tests: { in: 'web', command: 'ls /uploads/*' },
    },
  );
}

/** Has less than the backup before, and a drill that would not notice. */
async function lacking(): Promise<string> {
  await shop.write('srv/lacking/shop-1.sql', withSql(CUSTOMERS), daysAgo(1));
  await shop.write('srv/lacking/shop-2.sql', dumpOfShop());
  await shop.write('srv/lacking/wiki.sql', dumpOfShop());
  await mkdir(join(shop.data, 'lacking/uploads'));
  await symlink('/mnt/disk/photos', join(shop.data, 'lacking/uploads/photos'));
  await shop.write('themes/plain.css', 'body {}');
  await execa('tar', ['-cf', join(shop.data, 'lacking/themes.tar'), '-C', shop.path, 'themes']);
  const web = {
    ...idle,
    environment: { DATABASE_URL: 'postgres://shop:x@db/wiki' },
    volumes: ['uploads:/uploads', 'themes:/themes'],
  };
  return drillOf(
    'lacking',
    { db, web },
    {
      restore: {
        db: { postgres: '/shop-*.sql' },
        uploads: { files: '/uploads' },
        themes: { files: '/themes.tar' },
      },
      expect: [{ sql: 'select 1', equals: 1 }],
    },
  );
}

async function idleTool(): Promise<string> {
  await shop.write('srv/tool/shop.sql', dumpOfShop(), daysAgo(3));
  return drillOf(
    'tool',
    { db },
    { restore: { db: { load: '/shop.sql', with: 'cat >/dev/null' } }, expect: [], rpo: undefined },
  );
}

/** The dump job has stopped, and another one copies its last dump under a new date. */
async function copied(): Promise<string> {
  const dump = dumpOfShop();
  for (const days of [8, 0])
    await shop.write(`srv/copied/shop-${daysAgo(days).toISOString().slice(0, 10)}.sql`, dump, daysAgo(days));
  return drillOf('copied', { db }, { restore: { db: { postgres: '/shop-*.sql' } }, expect: [ORDERS] });
}

const failingTool = (): Promise<string> =>
  drillOf(
    'failing',
    { db },
    {
      from: { directory: '../srv/tool' },
      restore: { db: { load: '/shop.sql', with: 'cat >/dev/null; exit 3' } },
      expect: [],
    },
  );

const WITH_DAMAGED_INDEX = `set -e
initdb --auth=trust --username=shop --no-sync
echo 'CREATE DATABASE shop' | postgres --single postgres
index=$(postgres --single shop | grep -o 'base/[0-9/]*')
dd if=/dev/zero of="$PGDATA/$index" bs=8192 seek=2 count=1 conv=notrunc`;

/** The server starts and counts its rows, but a page of an index is zeros. */
async function corrupt(): Promise<string> {
  const statements = [
    'CREATE TABLE orders AS SELECT generate_series(1, 2000) AS id',
    'CREATE INDEX by_id ON orders (id)',
    "SELECT pg_relation_filepath('by_id')",
  ];
  await shop.write('srv/corrupt/statements', `${statements.join('\n')}\n`);
  return drillOf(
    'corrupt',
    { db: { ...db, user: 'postgres' } },
    { restore: { db: { load: '/statements', with: WITH_DAMAGED_INDEX, stopped: true } }, expect: [ORDERS] },
  );
}

/** The server starts on these files, and has all its rows. */
async function live(): Promise<string> {
  const copies = await makeBackups(postgresImage, 'postgres-copies');
  await cp(join(copies, 'live.tar'), join(shop.data, 'live/db.tar'));
  return drillOf('live', { db }, { restore: { db: { files: '/db.tar' } }, expect: [ORDERS] });
}

/** The job of this backup has not ended: see `grow`. */
async function growing(): Promise<string> {
  for (const name of ['a', 'b', 'c', 'log'])
    await shop.write(`srv/growing/uploads/${name}`, randomBytes(1000));
  return drillOf(
    'growing',
    { web: { ...idle, volumes: ['uploads:/uploads'] } },
    {
      restore: { uploads: { files: '/uploads', part: '50%', always: ['log'] } },
      expect: [{ files: 'uploads/*' }],
    },
  );
}

const grow = (): void => appendFileSync(join(shop.data, 'growing/uploads/log'), '.');

/** Its service removes a secret of production's swarm, as a job does that prunes what nobody uses. */
async function pruned(): Promise<string> {
  const request = 'DELETE /secrets/shop-password HTTP/1.0\\r\\n\\r\\n';
  const prune = `{ printf '${request}'; sleep 2; } | socat - UNIX:/var/run/docker.sock >/tmp/said; exec sleep 1d`;
  const volumes = ['/var/run/docker.sock:/var/run/docker.sock'];
  return drillOf(
    'pruned',
    { prune: { ...idle, command: ['sh', '-c', prune], volumes } },
    {
      from: { 'swarm-state': released('1b8b5ce4/swarm.age'), identity: released('identity.txt') },
      restore: {},
      expect: [{ command: 'cat /tmp/said', in: 'prune', contains: '204' }],
    },
  );
}

async function byRunbook(): Promise<string> {
  await shop.write('srv/runbook/shop.sql', dumpOfShop());
  await shop.write('ops/restore.sh', '#!/bin/bash\ncat /srv/backup/shop.sql.gz\necho done\n');
  return drillOf(
    'runbook',
    { db },
    {
      runbook: {
        run: '../ops/restore.sh',
        place: { '/opt/shop': '../deploy' },
        'starts-empty': 'docker stack deploy -c /opt/shop/runbook.yml shop',
      },
      restore: { '/srv/backup': { files: '/' } },
      expect: [ORDERS],
    },
  );
}

async function inParts(): Promise<string> {
  for (let index = 0; index < 10; index++)
    await shop.write(`srv/slow/uploads/${index}.bin`, randomBytes(100_000));
  await shop.write('plugins/payment.php', '<?php', daysAgo(9));
  await writeManifestOf(join(shop.data, 'slow/manifest.json.gz'), { plugins: join(shop.path, 'plugins') });
  return drillOf(
    'slow',
    { web: { ...idle, volumes: ['uploads:/uploads'] } },
    { restore: { uploads: { files: '/uploads', part: '50%' } }, expect: [{ files: 'uploads/*' }], rto: 0.1 },
  );
}

const IN_TYPESCRIPT = `
import { disasters, drill, minutes, recoveries, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/typescript.yml' }, { dataOn: 'worker', images: '../images.tar' });
const night = storedBackup({ directory: '../srv/typescript' });
const stored = (folder: string) => ({
  databases: { db: night.dump(folder + '/shop.sql') },
  volumes: { uploads: night.files(folder + '/uploads') },
});

export default drill('a worker is lost', {
  topology: shop.topology,
  images: shop.images,
  objectives: { rpo: minutes(26 * 60) },
  seed: ({ swarm }) => shop.restoreInto(swarm, stored('/whole')),
  baseline: ({ seeded }) => seeded.contents(),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
  async restore({ survivors }) {
    await recoveries.replaceLostNodes(survivors);
    return shop.restoreInto(survivors, stored('/less'));
  },
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
`;

async function inTypeScript(): Promise<string> {
  const account = 'CREATE ROLE web LOGIN;';
  await shop.write(
    'srv/typescript/whole/shop.sql',
    withSql(`${CUSTOMERS}\n${account}\nGRANT SELECT ON public.orders TO web;`),
  );
  await shop.write('srv/typescript/less/shop.sql', withSql(account));
  await shop.write('srv/typescript/whole/uploads/a.txt', 'a tulip');
  await shop.write('srv/typescript/less/uploads/a.txt', 'a daisy');
  const services = { db, web: { ...idle, environment: { DB_USER: 'web' }, volumes: ['uploads:/uploads'] } };
  await shop.write('deploy/typescript.yml', stringify({ ...COMPOSE, services }));
  await shop.write('drills/typescript.drill.ts', IN_TYPESCRIPT);
  return join(shop.path, 'drills/typescript.drill.ts');
}

type Control = readonly [
  kind: string,
  drill: string,
  fault: string,
  result: 'fail' | 'unproven',
  /** A pattern for a text without a code of its own. */
  sees: ExpectedFinding | RegExp,
];

/** `unproven` is what a check says that may only doubt, as those of services do on a first night. */
const CONTROLS: readonly Control[] = [
  [
    'baseline-rows',
    'job',
    'the backup job excludes the rows of a table',
    'fail',
    { code: 'rows-lost', params: { table: 'orders' } },
  ],
  [
    'second-night',
    'once',
    'the backup job never replaces its first dump',
    'fail',
    { code: 'first-night-only' },
  ],
  [
    'storage-survives',
    'once',
    'the backup job writes to a local volume',
    'fail',
    { code: 'backup-on-lost-node' },
  ],
  [
    'failure-shows',
    'hiding.backup-fails',
    'the backup job ignores that its dump has failed',
    'fail',
    { code: 'failure-hidden' },
  ],
  [
    'one-moment',
    'busy',
    'the backup job dumps each table on its own',
    'fail',
    { code: 'backup-inconsistent' },
  ],
  [
    'no-live-copy',
    'busy',
    'the backup job copies the files of a running server',
    'fail',
    { code: 'live-copy' },
  ],
  [
    'works-as-before',
    'relapsing',
    'the front page fails after the recovery',
    'fail',
    { code: 'page-not-back', params: { status: 500 } },
  ],
  [
    'baseline-files',
    'job',
    'the backup job does not know a new, empty volume',
    'fail',
    { code: 'mount-not-restored', subject: 'uploads' },
  ],
  [
    'files-whole',
    'damaged',
    'the pictures have only zeros',
    'fail',
    { code: 'files-damaged', params: allFilledWithNulls() },
  ],
  [
    'rows-find-files',
    'damaged',
    'the files are a month older than their rows',
    'fail',
    { code: 'newest-referenced-files-missing', params: { column: expect.stringContaining('photos.path') } },
  ],
  [
    'folders-in-use',
    'damaged',
    'the job copies a folder that has got no file for a month',
    'unproven',
    { code: 'directory-gets-no-new-files' },
  ],
  [
    'services-run',
    'damaged',
    'a service ends with the restored files, and runs without them',
    'unproven',
    {
      code: 'service-not-running',
      subject: 'worker',
      params: { workedBefore: false, worksOnEmptyVolumes: true },
    },
  ],
  [
    'application-answers',
    'damaged',
    'the front page fails with the restored files, and answers without them',
    'unproven',
    { code: 'front-page-failing', params: { status: 500 } },
  ],
  [
    'file-access',
    'damaged',
    'the files belong to root, and their service is another user',
    'unproven',
    { code: 'service-cannot-write-files', params: { service: 'editor' } },
  ],
  [
    'services-asked',
    'damaged',
    'only the database is asked for its data',
    'unproven',
    { code: 'service-has-no-expectation', params: { services: expect.arrayContaining(['web']) } },
  ],
  [
    'replicas-have-data',
    'damaged',
    'each node has its own volume, and the backup has one',
    'unproven',

    // A global service has no number of tasks.
    {
      code: 'replica-volumes-not-restored',
      params: expect.not.objectContaining({ tasks: expect.anything() }),
    },
  ],
  [
    'database-logins',
    'lacking',
    'a service has another password than its database account',
    'unproven',
    { code: 'database-password-refused', subject: 'web', params: { passwordIn: 'DATABASE_URL' } },
  ],
  [
    'no-new-database',
    'damaged',
    'the application creates another database than the dump was loaded into',
    'unproven',
    { code: 'dump-loaded-into-unused-database', params: { database: 'shop_production' } },
  ],
  [
    'backup-recent',
    'hollow',
    'the dump is three days old',
    'fail',
    {
      code: 'backup-too-old',
      params: { ageSeconds: expect.toSatisfy((age: number) => Math.round(age / 86_400) === 3) },
    },
  ],
  [
    'backup-recent',
    'tool',
    'the dump is three days old, and the drill has no RPO',
    'unproven',
    { code: 'backup-overdue' },
  ],
  [
    'dump-renewed',
    'copied',
    'the dump is a copy of that of eight days before',
    'unproven',
    { code: 'dump-unchanged' },
  ],
  ['dump-loaded', 'hollow', 'the dump has a table and no row', 'fail', { code: 'dump-has-no-rows' }],
  [
    'dump-without-warning',
    'hollow',
    'the dump has a setting that the server does not know',
    'unproven',
    /unrecognized/,
  ],
  ['files-arrived', 'hollow', 'the tar has no file', 'fail', { code: 'backup-has-no-files' }],
  [
    'expectation',
    'hollow',
    'the table that it asks for has no row',
    'fail',
    { code: 'expectation-not-met', params: { result: expect.stringMatching(/^0\b/) } },
  ],
  [
    'own-tests',
    'hollow',
    'the uploads that the suite reads are missing',
    'fail',
    { code: 'own-tests-failed' },
  ],
  [
    'places-have-data',
    'hollow',
    'the backup has nothing of a volume',
    'unproven',
    { code: 'empty-volume-unconfirmed', subject: 'themes' },
  ],
  [
    'places-have-entries',
    'hollow',
    'the drill says nothing about a volume',
    'unproven',
    {
      code: 'restore-target-missing',
      params: { targets: expect.arrayContaining([expect.objectContaining({ name: 'cache' })]) },
    },
  ],
  [
    'files-survive',
    'hollow',
    'the file of a secret is neither in git nor in the backup',
    'unproven',
    {
      code: 'file-copy-missing',
      subject: expect.stringMatching(/db_password$/),
      params: { hasSecrets: true },
    },
  ],
  [
    'has-all',
    'lacking',
    'a table of the backup before is missing',
    'fail',
    { code: 'table-gone', params: { table: expect.stringContaining('customers') } },
  ],
  [
    'needs-data',
    'lacking',
    'the only expectation holds on empty volumes, too',
    'unproven',
    { code: 'expectations-pass-without-data' },
  ],
  [
    'links-lead-to-data',
    'lacking',
    'the backup has a link in place of the folder',
    'unproven',
    { code: 'symlink-data-not-restored', params: { symlinks: 1 } },
  ],
  [
    'tar-in-place',
    'lacking',
    'the tar has the files one folder too deep',
    'unproven',
    { code: 'archive-possibly-nested', params: { directory: 'themes', isBindMount: false } },
  ],
  [
    'backup-all-used',
    'lacking',
    'no restore target covers the dump of a second database',
    'unproven',
    {
      code: 'backup-data-unused',
      params: {
        unused: expect.arrayContaining([
          expect.objectContaining({ pattern: expect.stringContaining('wiki') }),
        ]),
      },
    },
  ],
  [
    'store-has-data',
    'tool',
    'the command restores nothing, and ends without an error',
    'fail',
    { code: 'data-store-empty', params: { unit: 'rows' } },
  ],
  [
    'something-expected',
    'tool',
    'the drill expects nothing',
    'unproven',
    { code: 'drill-has-no-expectation' },
  ],
  [
    'runbook-works',
    'runbook',
    'a line reads a file that the backup lacks, and the script goes on',
    'fail',
    { code: 'runbook-command-failed', params: { line: 2 } },
  ],
  [
    'database-has-rows',
    'runbook',
    'the runbook loads nothing into the database',
    'fail',
    { code: 'database-without-rows' },
  ],
  [
    'copy-consistent',
    'live',
    'the files were copied while the server ran',
    'unproven',
    { code: 'stored-copy-of-running-server' },
  ],
  [
    'database-intact',
    'corrupt',
    'a page of an index has only zeros',
    'fail',
    { code: expect.stringMatching(/^table-/), params: { table: 'orders' } },
  ],
  [
    'matches-production',
    'slow',
    'production has a volume that no compose file mentions',
    'fail',
    { code: 'production-mount-not-defined', subject: 'shop_plugins' },
  ],
  [
    'whole-in-time',
    'slow',
    'the RTO is shorter than any restore',
    'fail',
    { code: 'partial-recovery-missed-rto' },
  ],
  [
    'part-arrived',
    'growing',
    'a file of the backup is still written while it is restored',
    'fail',
    { code: 'restored-file-size-differs', params: { path: '…' } },
  ],
  [
    'swarm-of-file',
    'pruned',
    'a service removes a secret of the restored swarm',
    'fail',
    { code: 'swarm-object-missing', subject: 'shop-password', params: { kind: 'secret' } },
  ],
  [
    'rows-match',
    'typescript',
    'the dump lacks a table with rows',
    'fail',
    { code: 'table-missing', params: { table: 'customers' } },
  ],
  [
    'schema-matches',
    'typescript',
    'the dump lacks a table',
    'fail',
    { code: 'definition-missing', params: { name: 'table customers' } },
  ],
  [
    'grants-match',
    'typescript',
    'the dump lacks a grant',
    'fail',
    { code: 'privileges-lost', params: { account: 'web', names: ['SELECT on table orders'] } },
  ],
  [
    'files-match',
    'typescript',
    'a file has other contents',
    'fail',
    { code: 'hidden-entries-differ', params: { how: 'content', entries: 1 } },
  ],
];

describe("the checks of a user's own backup", needs('root'), () => {
  let reports: Readonly<Record<string, Report>>;

  beforeAll(async () => {
    shop = await Shop.open();
    await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
    const drills = {
      damaged: await damaged(),
      hollow: await hollow(),
      lacking: await lacking(),
      tool: await idleTool(),
      copied: await copied(),
      runbook: await byRunbook(),
      typescript: await inTypeScript(),
      slow: await inParts(),
      failing: await failingTool(),
      corrupt: await corrupt(),
      live: await live(),
      growing: await growing(),
      pruned: await pruned(),
      job: await incompleteJob(),
      busy: await unsafeJob(),
      relapsing: await relapsing(),
      once: await firstNightOnly(),
      'hiding.backup-fails': await hidingFailure(),
    };
    const job = setInterval(grow, 1000);
    reports = await runDrills(drills).finally(() => clearInterval(job));
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test.for(CONTROLS)('%s in the drill %s: %s', async ([kind, drill, fault, result, sees]) => {
    const report = reports[drill] as Report;
    const made = report.checks.filter((check) => check.kind === kind);
    const check = made.find((one) => one.result === result) ?? made[0];
    if (!check) throw new Error(`the drill made no such check, and ended with: ${report.reason}`);
    const said = [check.detail, ...check.differences].join('\n');
    const isSeen = sees instanceof RegExp ? sees.test(said) : hasFinding(reasonsOf(check), sees);
    await recordFault(report, check.name, fault, check.result === result && isSeen);
    expect(check.result, said).toBe(result);
    if (sees instanceof RegExp) expect(said).toMatch(sees);
    else expectFinding(reasonsOf(check), sees);
    expect(report.verdict).not.toBe('recovered');
  });

  // Its rule judges during the restore, so only a drill that gets past it lists the check.
  test('tool-restored: the same drill is red if its command ends with an error', async () => {
    const [passed, { verdict, reason }] = [reports['tool'] as Report, reports['failing'] as Report];
    const check = passed.checks.find(({ kind }) => kind === 'tool-restored');
    const isCaught = verdict === 'not-recovered' && reason.includes('exited with code 3');
    const fault = 'the command ends with an error, which ends the drill as not recovered before any check';
    await recordFault(passed, check?.name ?? '', fault, isCaught);
    expect(check?.result).toBe('pass');
    expect(isCaught, `${verdict}: ${reason}`).toBe(true);
  });
});
