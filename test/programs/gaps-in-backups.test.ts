// What `init` and `validate` say of a backup that lacks a part, has one that nothing restores, or is not what its name says.
import { link, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import type { BackupPlan } from '../../src/drill/stored-plan.ts';
import { initDrill } from '../../src/operations/init/init.ts';
import { describeError } from '../../src/support/errors.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { daysAgo } from '../own-backup/support/shop.ts';
import { manifestBytes } from '../support/manifest-bytes.ts';
import { adviseOnDraft } from '../../src/operations/init/manifest-advice.ts';
import { adviseOnEmpty, WHY } from '../../src/pipeline/locate/origins/wording.ts';
import { asOtherDump, describeUnused } from '../../src/pipeline/locate/wording/unused.ts';
import { needs } from '../support/needs.ts';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-gaps-'));
});
afterEach(() => rm(project, { recursive: true }));

const at = (path: string): string => join(project, path);
const day = (ago = 0): string => daysAgo(ago).toISOString().slice(0, 10);

async function write(path: string, content: string | Buffer = 'x'): Promise<void> {
  await mkdir(dirname(at(path)), { recursive: true });
  await writeFile(at(path), content);
}

const db = {
  image: 'postgres:17',
  environment: { POSTGRES_DB: 'shop' },
  volumes: ['db:/var/lib/postgresql/data'],
};
const web = { image: 'shop/web:1', volumes: ['uploads:/srv'] };

const compose = (services: object): Promise<void> =>
  write('shop.yml', stringify({ services, volumes: { db: {}, uploads: {}, cache: {} } }));

async function init(from = at('bk')) {
  const { file, todos, notes } = await initDrill([at('shop.yml')], { project, from, force: true });
  const drill = parse(await readFile(file, 'utf8')) as { restore: object; expect: object[] };
  return { ...drill, said: [...todos.map(({ what }) => what), ...notes].join('\n') };
}

/** Returns what `validate` has to say of this drill, beside that its parts are there. */
async function validate(restore: object, more = {}): Promise<string> {
  const fields = { stack: { shop: '../shop.yml' }, from: { directory: '../bk' }, expect: [{ tcp: 'db:1' }] };
  await write('drills/own.drill.yml', stringify({ ...fields, restore, ...more }));
  try {
    const { plan } = await loadDrillFile(at('drills/own.drill.yml'));
    return ((await (plan as unknown as BackupPlan).check?.()) ?? [])
      .filter(({ state, subject }) => state !== 'ok' || subject === 'not used')
      .map(({ state, detail, fix = '' }) => `${state}: ${detail} ${fix}`)
      .join('\n');
  } catch (error) {
    return describeError(error);
  }
}

test('a manifest is proposed beside the dump, and is then neither a dump nor unused', async () => {
  await compose({ db });
  await write(`bk/sql/shop-${day()}.sql.gz`, gzipSync(dumpOfShop()));
  const before = await init();
  const advise = () => adviseOnDraft(at('drills/shop.drill.yml'));
  expect((await advise())?.command).toContain(at('bk/sql/manifest.json.gz'));
  await write('bk/sql/shop-backup-manifest.json.gz', await manifestBytes(new Date()));
  expect(await init()).toEqual(before);
  expect(await advise()).toBeUndefined();
  expect(await validate(before.restore)).toBe('');
});

describe('a server with several databases', () => {
  const wiki = { image: 'wiki:1', environment: { DATABASE_URL: 'postgres://wiki:x@db/wiki' } };
  const patterns = { shop: '/shop-*.sql', wiki: '/wiki-*.sql' };
  const dump = (name: string): Promise<void> => write(`bk/${name}-${day()}.sql`, dumpOfShop());
  const otherDump = (pattern: string, database?: string): string =>
    describeUnused({
      pattern,
      ...asOtherDump({ pattern, database, target: 'db', key: 'postgres', entries: [] }),
    });
  beforeEach(() => Promise.all([compose({ db, wiki }), dump('shop')]));

  test('gets a dump for each, also for one that the backup lacks', async () => {
    const lacking = await init();
    expect(lacking.restore).toEqual({ db: { postgres: patterns } });
    expect(lacking.said).toContain('the backup has no dump of wiki');
    expect(await validate(lacking.restore)).toMatch(/^missing: no \/wiki-\*\.sql/);
    await dump('wiki');
    expect(await init()).toMatchObject({ restore: lacking.restore, said: '' });
    expect(await validate(lacking.restore)).toBe('');
    expect(await validate({ db: { postgres: Object.values(patterns) } })).toBe('');
  });

  test('is not proven by the dump of one, until the printed line is in the drill', async () => {
    await dump('wiki');
    const said = await validate({ db: { postgres: patterns.shop } });
    expect(said.split('\n')[0]).toContain(
      `unproven: no restore target covers ${otherDump(patterns.wiki, 'wiki')}`,
    );
    expect(await validate({ db: parse(/`(postgres: .*?)`/.exec(said)?.[1] ?? '') as object })).toBe('');
  });

  test('has a folder for each with some jobs', async () => {
    for (const name of ['shop', 'wiki']) await write(`bk/daily/${name}/${name}_${day()}.sql`, dumpOfShop());
    expect(await validate({ db: { postgres: '/daily/shop/shop_*.sql' } })).toContain(
      '/daily/wiki/wiki_*.sql',
    );
  });

  test('names a dump that may be of another stack, until somebody says so', async () => {
    await Promise.all([
      dump('wiki'),
      dump('crm'),
      link(at(`bk/shop-${day()}.sql`), at('bk/shop-latest.sql')),
    ]);
    const { restore, said } = await init();
    expect(said).toMatch(/^the backup also has \/crm-\*\.sql, and no restore target covers it[^\n]*$/);
    const validated = await validate(restore);
    expect(validated.split('\n')).toEqual([
      expect.stringContaining(`ok: no restore target covers ${otherDump('/crm-*.sql')}`),
    ]);
    expect(await validate(restore, parse(/`(unused: .*?)`/.exec(validated)?.[1] ?? '') as object)).toBe('');
  });

  test('needs no more than a dump of the whole server', async () => {
    await write(`bk/shop-${day()}.sql`, dumpOfShop().replace('SET ', '\\connect shop\nSET '));
    expect((await init()).restore).toEqual({ db: { postgres: patterns.shop } });
  });
});

describe('an entry', () => {
  const sqlite = { sqlite: '/data/db.sqlite3', at: '/srv/db.sqlite3' };
  beforeEach(() => write('bk/data/db.sqlite3', 'CREATE TABLE notes (id);'));

  test('for a SQLite database does not stand for its volume', async () => {
    await compose({ db: web });
    const [said] = (await validate({ db: sqlite })).split('\n');
    expect(said).toMatch(/^unproven: there is no restore target for uploads\b/);
    expect(said).toContain(WHY.onlyDatabase('db.sqlite3'));
    expect(await validate({ db: sqlite, uploads: { empty: 'there is nothing else' } })).toBe('');
  });

  test.for([sqlite, { files: '/data' }])(
    'that is called like a service does not stand for all that it mounts: %o',
    async (entry) => {
      await compose({ db: { ...web, volumes: ['db:/srv', 'uploads:/uploads'] } });
      expect(await validate({ shop_db: entry })).toContain('no restore target for uploads');
    },
  );
});

describe('files', () => {
  const volume = (name: string): string => `/volumes/shop_${name}/_data`;
  const uploads = { files: volume('uploads') };
  beforeEach(() => compose({ db: web }));

  test('that are all empty are not proven', async () => {
    await write(`bk${volume('uploads')}/.keep`, '');
    const [said] = (await validate({ uploads })).split('\n');
    expect(said).toMatch(/^unproven: is empty in the backup/);
    expect(said).toContain(adviseOnEmpty(['uploads']));
  });

  test('with an empty folder for what people bring are not, until the printed line is in the drill', async () => {
    await write(`bk${volume('uploads')}/settings.json`);
    for (const name of ['media', 'tmp']) await mkdir(at(`bk${volume('uploads')}/${name}`));
    const said = await validate({ uploads });
    expect(said).toMatch(/^unproven: [^\n]*$/);
    expect(
      await validate({ uploads, ...(parse(/`(uploads\/media: .*?)`/.exec(said)?.[1] ?? '') as object) }),
    ).toBe('');
  });

  test('of a volume that the drill leaves empty, or does not know, are named', async () => {
    await compose({ db: { ...web, volumes: [...web.volumes, 'cache:/cache'] } });
    for (const name of ['uploads', 'cache', 'avatars']) await write(`bk${volume(name)}/1.jpg`);
    await write('bk/volumes/wiki_pages/_data/1.jpg');
    const said = await validate({ uploads, cache: { empty: 'rebuilt' } });
    expect(said.match(/\(\/volumes\S*\)/g)?.sort()).toEqual([
      `(${volume('avatars')})`,
      `(${volume('cache')})`,
    ]);
    expect((await init()).said).toContain(`the backup also has ${volume('avatars')}`);
  });

  test.for(['/volumes', '/volumes/shop_uploads/_data'])(
    'behind the link %s are not in the backup',
    async (path) => {
      await write('bk/other');
      await mkdir(dirname(at(`bk${path}`)), { recursive: true });
      await symlink(at('elsewhere'), at(`bk${path}`));
      expect(await validate({ uploads })).toMatch(/is a symlink.*realpath/);
    },
  );
});

describe('the newest row', () => {
  const ageOf = async () => {
    const { expect: expected, said } = await init();
    return { asked: expected.find((one) => 'not-older-than' in one), said };
  };
  const time = (ago: number): string => `${day(ago)} 10:00:00`;

  test('is asked for, and noticed if it is three weeks old', async () => {
    await compose({ db });
    await write('bk/shop.sql', dumpOfShop());
    const asked = { sql: 'select max(at) from orders', 'not-older-than': '4d' };
    expect(await ageOf()).toEqual({ asked, said: '' });
    await write('bk/shop.sql', dumpOfShop({ until: daysAgo(21) }));
    expect(await ageOf()).toEqual({ asked, said: expect.stringContaining('21 days old') as string });
  });

  test('is found among the values of an INSERT, with the pauses of its table, and no time of the future', async () => {
    await compose({ db: { image: 'mariadb:11' } });
    const columns = ['`text` text', '`paid` datetime', '`written` datetime'];
    const rows = [900, 15, 8, 1].map((ago) => `('it\\'s (a), b','${time(-ago - 9)}','${time(ago)}')`);
    const lines = [
      ...['-- MariaDB dump', 'CREATE TABLE `posts` (', ...columns.map((one) => `  ${one},`), ');'],
      ...['-- Dumping data for table `posts`', `INSERT INTO \`posts\` VALUES ${rows.join(',')};`],
    ];
    await write('bk/shop.sql', [...lines, '-- Dump completed'].join('\n'));
    expect(await ageOf()).toEqual({
      asked: { sql: 'select max(`written`) from `posts`', 'not-older-than': '21d' },
      said: expect.stringMatching(
        /without --routines and --events.*--routines --triggers --events/,
      ) as string,
    });
    const more = ["-- Dumping events for database 'shop'", "-- Dumping routines for database 'shop'"];
    await write('bk/shop.sql', [...lines, ...more, '-- Dump completed'].join('\n'));
    expect((await ageOf()).said).toBe('');
  });

  test('of an archive, whose rows are packed, is a question', async () => {
    await compose({ db });
    const tables = ['orders', 'sessions', 'users'];
    const contents = [
      ...tables.map(
        (name) =>
          `\0CREATE TABLE public.${name} (\n    id integer,\n    created_at timestamp without time zone\n);\n`,
      ),
      ...tables.map((name) => `\0COPY public.${name} (id, created_at) FROM stdin;\n`),
    ];
    await write('bk/shop.dump', `PGDMP${contents.join('')}`);
    expect(await ageOf()).toMatchObject({
      asked: { sql: 'TODO-query' },
      said: expect.stringContaining('select max(created_at) from orders, select max(created_at) from users'),
    });
  });
});

describe('a file that is no dump', () => {
  const throughTerminal = (bytes: Buffer): Buffer =>
    Buffer.from(bytes.toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
  beforeEach(() => compose({ db }));

  test.for<[string, string, Buffer, RegExp]>([
    ['an empty gzip', 'shop.sql.gz', gzipSync(''), /is empty/],
    [
      'an archive from a terminal',
      'shop.dump',
      throughTerminal(Buffer.from('PGDMP\0a\nb\n')),
      /terminal.*-t/s,
    ],
    [
      'a gzip from a terminal',
      'shop.sql.gz',
      throughTerminal(gzipSync(dumpOfShop({ until: new Date(0) }).repeat(3), { level: 1 })),
      /terminal.*-t/s,
    ],
  ])('is named: %s', async ([, name, bytes, reason]) => {
    await write(`bk/${name}`, bytes);
    const { restore, said } = await init();
    expect(said).toMatch(/^repair the backup job: /);
    expect(await validate(restore)).toMatch(reason);
  });

  test.for([[[]], [['-d']]])('is named if it is a part of one: split %s', async ([options = []]) => {
    await mkdir(at('bk'));
    await execa('split', [...options, '-b', '4k', '-', at('bk/shop.sql.')], { input: dumpOfShop() });
    expect(await validate({ db: { postgres: '/shop.sql.*' } })).toMatch(/one of \d parts of a dump.*cat/s);
  });

  test('is no part if its number is a day', async () => {
    for (const number of ['01', '02']) await write(`bk/shop.sql.${number}`, dumpOfShop());
    expect(await validate({ db: { postgres: '/shop.sql.*' } })).toBe('');
  });
});

test(
  'a chain of tars is unpacked as the advice says, and named if its beginning is gone',
  needs('GNU tar'),
  async () => {
    await compose({ db: web });
    await mkdir(at('bk'));
    for (const ago of [3, 2, 1, 0]) {
      await write(`uploads/${ago}.jpg`);
      if (ago === 1) await rm(at('uploads/3.jpg'));
      await execa('tar', [
        '-C',
        project,
        '-g',
        at('state'),
        '-czf',
        at(`bk/uploads-${day(ago)}.tar.gz`),
        'uploads',
      ]);
      // tar compares the times of files with that of its own start.
      await execa('sleep', ['0.05']);
    }
    const restore = { uploads: { files: '/uploads' } };
    const said = await validate(restore, { from: { archives: '../bk' } });
    expect(said).toContain(`the last of 4 archives in a chain that begins with uploads-${day(3)}.tar.gz`);
    await execa('sh', ['-c', /`(\(mkdir .*?)`/.exec(said)?.[1] ?? 'false'], { cwd: at('drills') });
    expect((await readdir(at('drills/unpacked/uploads'))).sort()).toEqual(['0.jpg', '1.jpg', '2.jpg']);
    expect(await validate(restore, { from: { directory: 'unpacked' } })).toBe('');
    await rm(at(`bk/uploads-${day(3)}.tar.gz`));
    expect(await validate(restore, { from: { archives: '../bk' } })).toContain(
      'is an incremental archive, but there is no earlier full archive',
    );
  },
);
