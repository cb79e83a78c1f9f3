// One scenario, and a table in which each backup source, database, orchestrator and kind of mount occurs at least once.
import { chmod, chown, link, mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { mariadbImage, valkeyImage } from '../../../src/lab/image/recipes.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { dumpOfBlog, postgres, sqliteWith } from '../../compose/support/projects.ts';
import { serveBuckets } from '../../programs/store/s3-server.ts';
import { needs } from '../../support/needs.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { Shop } from '../support/shop.ts';

const ROWS = [
  { source: 'restic', database: 'command', orchestrator: 'stack', mount: 'volume on a worker' },
  { source: 'borg', database: 'mariadb', orchestrator: 'compose', mount: 'project directory' },
  { source: 'archives', database: 'sqlite', orchestrator: 'stack', mount: 'host path' },
  { source: 'bucket', database: 'postgres', orchestrator: 'compose', mount: 'external volume' },
  { source: 'directory', database: 'valkey', orchestrator: 'compose', mount: 'anonymous volume' },
] as const;
type Row = (typeof ROWS)[number];

const undo = new AsyncDisposableStack();
let shop: Shop;

const IMAGE = 'registry.example.com/shop/web:1';
const WITH_VOLUME = 'registry.example.com/shop/web:2';
const idle = { image: IMAGE, init: true, command: ['sleep', 'infinity'] };

interface Database {
  readonly service: object;
  /** @param path turns a path below `srv` into that in the backup */
  readonly restore: (path: (file: string) => string) => object;
  readonly expectation: object;
}

const ORDERS = { sql: 'select count(*) from orders', equals: 500 };
const COUNT_NOTES = `import sqlite3; print(*sqlite3.connect('/data/notes.db').execute('select count(*) from notes').fetchone())`;

const DATABASES: Readonly<Record<Row['database'], Database>> = {
  postgres: {
    service: postgres,
    restore: (path) => ({ db: { postgres: path('postgres/shop.sql') } }),
    expectation: ORDERS,
  },
  command: {
    service: postgres,
    restore: (path) => ({ db: { load: path('postgres/shop.sql'), with: 'psql -U shop -v ON_ERROR_STOP=1' } }),
    expectation: ORDERS,
  },
  mariadb: {
    service: {
      image: 'mariadb:11.8',
      environment: { MARIADB_ROOT_PASSWORD: 'tulip-secret', MARIADB_DATABASE: 'blog' },
      volumes: ['db:/var/lib/mysql'],
    },
    restore: (path) => ({ db: { mariadb: path('mariadb/blog.sql') } }),
    expectation: { sql: 'select count(*) from posts', equals: 3 },
  },
  sqlite: {
    service: { ...idle, volumes: ['db:/data'] },
    restore: (path) => ({
      db: { sqlite: path('sqlite/notes.db'), at: '/data/notes.db' },
      shop_db: { empty: 'the database is all that it has' },
    }),
    expectation: { command: ['python3', '-c', COUNT_NOTES], in: 'db', equals: 3 },
  },
  valkey: {
    service: { image: 'valkey/valkey:8', volumes: ['db:/data'] },
    restore: (path) => ({ db: { valkey: path('valkey/appendonly.aof') } }),
    expectation: { count: '*', in: 'db', equals: 3 },
  },
};

interface Mount {
  /** Its key under `restore`. */
  readonly target: string;
  readonly web: object;
  readonly volumes?: object;
}

const mountOf = (target: string, web: object = {}): Mount => ({
  target,
  web: { volumes: [`${target}:/uploads`], ...web },
});

const MOUNTS: Readonly<Record<Row['mount'], Mount>> = {
  'volume on a worker': {
    ...mountOf('uploads', { deploy: { placement: { constraints: ['node.role == worker'] } } }),
    volumes: { uploads: {} },
  },
  'external volume': { ...mountOf('uploads'), volumes: { uploads: { external: true } } },
  'project directory': mountOf('./uploads'),
  'host path': mountOf('/srv/shop/uploads'),
  'anonymous volume': { target: 'web:/uploads', web: { image: WITH_VOLUME } },
};

const LETTER = 'Dear customer,\n'.repeat(40_000);
const WRITTEN = new Date('2026-01-02T03:04:05Z');

/** What the service has to find: the contents, owner, mode, time, attribute and second name of a file, a symlink, and an empty directory. */
const UPLOADS = {
  in: 'web',
  command: `cd /uploads; echo $(sha256sum <latest; stat -c '%u:%g %a %Y %h' '2026/Grüße #1.txt'; readlink latest; stat -c %F 2026/drafts; getfattr --only-values -n user.note 2026/letter.txt)`,
  contains: `${sha256(LETTER)} - 33:34 640 ${Number(WRITTEN) / 1000} 2 2026/letter.txt directory sent`,
};

async function writeData(): Promise<void> {
  const letter = join(shop.data, 'uploads/2026/letter.txt');
  await shop.write('srv/uploads/2026/letter.txt', LETTER, WRITTEN);
  await chown(letter, 33, 34);
  await chmod(letter, 0o640);
  await execa('setfattr', ['-n', 'user.note', '-v', 'sent', letter]);
  await link(letter, join(letter, '../Grüße #1.txt'));
  await mkdir(join(letter, '../drafts'));
  await symlink('2026/letter.txt', join(shop.data, 'uploads/latest'));
  await shop.write('srv/uploads/index.txt', 'one letter');
  await shop.write('srv/postgres/shop.sql', dumpOfShop());
  await shop.write('srv/mariadb/blog.sql', dumpOfBlog());
  await shop.write('srv/sqlite/notes.db', await sqliteWith('notes', shop.path));
  const commands = ['a', 'b', 'c'].map((key) => `*3\r\n$3\r\nSET\r\n$1\r\n${key}\r\n$1\r\n1\r\n`);
  await shop.write('srv/valkey/appendonly.aof', `*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n${commands.join('')}`);
}

interface Source {
  readonly from: BackupDrillInput['from'];
  readonly path: (file: string) => string;
}

/** A bucket keeps no owners, so it has a tar of the uploads. Its dump is encrypted. */
async function fillBucket(): Promise<Source> {
  const identity = await generateIdentity();
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  await shop.write('s3/backup/postgres/shop.sql.age', Buffer.from(await encrypter.encrypt(dumpOfShop())));
  await execa('tar', ['--xattrs', '-czf', 's3/backup/uploads.tar.gz', '-C', 'srv', 'uploads'], {
    cwd: shop.path,
  });
  await shop.write('ops/age.key', identity);
  await shop.write('ops/s3.env', 'AWS_ACCESS_KEY_ID=drill\nAWS_SECRET_ACCESS_KEY=made-up\n');
  const { url } = undo.use(await serveBuckets(join(shop.path, 's3')));
  return {
    from: { directory: `s3:${url}/backup`, env: '../ops/s3.env', key: '../ops/age.key' },
    path: (file) => (file === 'uploads' ? '/uploads.tar.gz/uploads' : `/${file}.age`),
  };
}

async function backUpEverywhere(): Promise<Record<Row['source'], Source>> {
  await shop.backUp({ at: new Date() });
  const env = { BORG_REPO: join(shop.path, 'borg'), BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes' };
  await execa('borg', ['init', '--encryption=none'], { env });
  await execa('borg', ['create', '--compression=none', '::shop-{now}', shop.data], { env });
  await mkdir(join(shop.path, 'archives'));
  const today = new Date().toISOString().slice(0, 10);
  await execa('tar', ['--xattrs', '-czf', `archives/shop-${today}.tar.gz`, 'srv'], { cwd: shop.path });
  const below = (root: string) => (file: string) => join(root, file);
  return {
    restic: { from: { restic: '../backup', env: '../ops/backup.env' }, path: below(shop.data) },
    borg: { from: { borg: '../borg' }, path: below(shop.data) },
    archives: { from: { archives: '../archives' }, path: below('/srv') },
    directory: { from: { directory: '../srv' }, path: below('/') },
    bucket: await fillBucket(),
  };
}

const nameOf = ({ source, database }: Row): string => `${source}-${database}`;

async function writeDrill(row: Row, { from, path }: Source): Promise<string> {
  const [name, database, mount] = [nameOf(row), DATABASES[row.database], MOUNTS[row.mount]];
  const services = { db: database.service, web: { ...idle, ...mount.web } };
  await shop.write(`${name}/compose.yml`, stringify({ services, volumes: { db: {}, ...mount.volumes } }));
  return shop.writeDrill(name, {
    stack: undefined,
    [row.orchestrator]: { shop: `../${name}/compose.yml` },
    from,
    restore: { ...database.restore(path), [mount.target]: { files: path('uploads') } },
    expect: [database.expectation, UPLOADS],
  } as BackupDrillInput);
}

describe(
  'a stored backup',
  needs('root', 'restic', 'borg', 'rclone', 'GNU tar', 'python3', 'attributes'),
  () => {
    let reports: Readonly<Record<string, Report>>;

    beforeAll(async () => {
      shop = undo.use(await Shop.open());
      await shop.writeImages(
        { names: [IMAGE], base: toolsRecipe },
        { names: [WITH_VOLUME], base: toolsRecipe, volumes: ['/uploads'] },
        { names: ['mariadb:11.8'], base: mariadbImage },
        { names: ['valkey/valkey:8'], base: valkeyImage },
      );
      await writeData();
      const sources = await backUpEverywhere();
      const drills: Record<string, string> = {};
      for (const row of ROWS) drills[nameOf(row)] = await writeDrill(row, sources[row.source]);
      reports = await runDrills(drills);
    });
    afterAll(() => undo.disposeAsync());

    test.for(ROWS)(
      'is recovered from $source, with $database, a $orchestrator file and its $mount',
      (row) => {
        const { verdict, reason, checks, topology } = reports[nameOf(row)] as Report;
        expect(verdict, reason).toBe('recovered');
        expect(checks).toContainEqual(expect.objectContaining({ kind: 'files-arrived', result: 'pass' }));
        // Neither expectation holds on empty volumes.
        expect(checks).toContainEqual(
          expect.objectContaining({ kind: 'needs-data', result: 'pass', compared: 2 }),
        );
        expect(topology?.workers).toBe(row.mount === 'volume on a worker' ? 1 : 0);
      },
    );
  },
);
