// `init` chooses where the evidence leaves one candidate, and asks everywhere else.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import { initDrill, type InitOptions } from '../../src/operations/init/init.ts';
import { countLinesOfDrill } from '../../src/operations/init/of-drill.ts';
import { requireFinished } from '../../src/operations/init/unfinished.ts';
import { commandLine } from '../../src/support/program/shell.ts';
import { MAIN } from '../support/program.ts';
import type { BackupDrill } from '../../src/project/drill-file/definition.ts';
import { asDirectoryBeside, describeUnused } from '../../src/pipeline/locate/wording/unused.ts';
import { describeWithoutTables } from '../../src/pipeline/verify/trends/wording/comparison.ts';
import { needs } from '../support/needs.ts';

let home: string;
const at = (path: string): string => join(home, path);
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-asks-'));
});
afterEach(() => rm(home, { recursive: true }));

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(at(path)), { recursive: true });
    await writeFile(at(path), text);
  }
}

const DRILL = 'gitea/drills/gitea.drill.yml';
const DB = { image: 'postgres:17', volumes: ['rows:/var/lib/postgresql/data'] };
const WEB = { image: 'web:1', volumes: ['./gitea:/data'] };
const compose = (services: object) => ({
  'gitea/compose.yml': `services: ${JSON.stringify(services)}\nvolumes: { rows: {} }\n`,
});
const times = (length: number, of: (index: number) => string = String): string[] =>
  Array.from({ length }, (_, index) => of(index));
const filled = (paths: readonly string[]) => Object.fromEntries(paths.map((path) => [path, 'x']));
const dumpOf = (tables: Readonly<Record<string, readonly string[]>> = { issue: times(20) }): string =>
  `--\n-- PostgreSQL database dump\n--\n${Object.entries(tables)
    .map(([name, rows]) => `COPY public.${name} (value) FROM stdin;\n${rows.join('\n')}\n\\.\n`)
    .join('')}`;
const gitea = (top: string) => filled([`${top}/gitea/conf/app.ini`, `${top}/git/engine.git/HEAD`]);

async function init(options: Partial<InitOptions> = {}, answers: string[] = []) {
  const { file, todos } = await initDrill(options.runbook ? [] : [at('gitea/compose.yml')], {
    project: at('gitea'),
    from: at('store'),
    force: true,
    ask: async () => answers.shift(),
    ...options,
  });
  return {
    ...(parse(await readFile(file, 'utf8')) as BackupDrill),
    todos: todos.map(({ what }) => what).join('\n'),
  };
}

async function validate(): Promise<string> {
  const needs = (await (await loadDrillFile(at(DRILL))).plan.check?.()) ?? [];
  return needs.map(({ state, subject, detail }) => `${state} ${subject}: ${detail}`).join('\n');
}

describe('a folder in a folder of the same name', () => {
  beforeEach(() => write({ ...compose({ db: DB, web: WEB }), 'store/gitea.sql': dumpOf() }));

  test.for(['/gitea', '/srv/gitea/gitea', '/home/owner/gitea'])(
    '%s is asked for, with sizes and dates',
    async (top) => {
      await write(gitea(`store${top}`));
      const { restore, todos } = await init();
      expect(restore['./gitea']).toEqual({ files: 'TODO-path' });
      expect(todos).toMatch(
        new RegExp(` ${top} \\(1 kB, 2 files, \\d{4}-\\d\\d-\\d\\d\\), ${top}/gitea \\(1 kB, 1 file`),
      );
      expect(await init({}, [top])).toMatchObject({ restore: { './gitea': { files: top } }, todos: '' });
      expect(await validate()).not.toMatch(/^(?:missing|unproven)/m);
    },
  );

  test('is known by the compose file beside it', async () => {
    await write({ ...gitea('store/gitea/gitea'), 'store/gitea/compose.yml': 'x' });
    expect(await init()).toMatchObject({ restore: { './gitea': { files: '/gitea/gitea' } }, todos: '' });
  });

  test('is asked for in a tar that is called like it', needs('GNU tar'), async () => {
    await write(gitea('store/gitea'));
    await execa('tar', ['--remove-files', '-cf', 'gitea-2026-12-20.tar', 'gitea', 'gitea.sql'], {
      cwd: at('store'),
    });
    expect((await init()).restore).toEqual({
      db: { postgres: '/gitea.sql' },
      './gitea': { files: 'TODO-path' },
    });
    expect((await init()).todos).toContain('Candidates: /gitea (');
    expect((await init({}, ['/gitea'])).restore['./gitea']).toEqual({ files: '/gitea' });
  });

  test('is not ok if the drill has the inner one', async () => {
    await write(gitea('store/gitea'));
    await init({}, ['/gitea/gitea']);
    const pattern = '/gitea/git';
    expect(await validate()).toContain(
      `unproven restore: no restore target covers ${describeUnused({ pattern, ...asDirectoryBeside(pattern, 'gitea') })}`,
    );
  });

  describe('at a terminal', () => {
    /** Types the keys when the question is on the screen. */
    async function typed(keys: string, CI = 'false') {
      await write(gitea('store/gitea'));
      const command = `stty cols 200 rows 40; exec ${commandLine([process.execPath, MAIN, 'init', 'compose.yml', '--from', '../store'])}`;
      const running = execa('script', ['-qec', command, '/dev/null'], {
        cwd: at('gitea'),
        env: { CI, TERM: 'xterm' },
        reject: false,
      });
      running.stdout.on(
        'data',
        (text) => String(text).includes('Leave it as a TODO') && running.stdin.write(keys),
      );
      return running;
    }

    test('is answered, and the drill is checked', async () => {
      expect(await typed('\r')).toMatchObject({
        exitCode: 0,
        stdout: expect.stringContaining('Each restore target is in the backup'),
      });
      expect(await readFile(at(DRILL), 'utf8')).toContain('./gitea: { files: /gitea }\n');
    });

    test('leaves no file after Ctrl-C', async () => {
      expect((await typed('\x03')).exitCode).toBe(130);
      expect(existsSync(at('gitea/drills'))).toBe(false);
    });

    test('is a TODO in CI', async () => {
      expect((await typed('\r', 'true')).stdout).toContain('You need to fill these in');
    });
  });
});

test('a service and a volume of one name get a question each', async () => {
  await write({
    ...compose({
      rows: { image: 'mongo:7', volumes: ['./own:/data/db'] },
      web: { ...WEB, volumes: ['rows:/data'] },
    }),
    ...filled(['store/one.bin', 'store/a/1', 'store/b/1']),
  });
  expect((await init({}, ['/one.bin', '/a'])).restore).toEqual({
    gitea_rows: { load: '/one.bin' },
    rows: { files: '/a' },
  });
});

test('a name in the backup can add no line to the drill', async () => {
  await write({ ...compose({ web: WEB }), 'store/a\ntitle: added #/1': 'x' });
  const { title, todos } = await init();
  expect([title, todos]).toEqual([undefined, expect.stringContaining('/a?title: added')]);
});

describe('expectations', () => {
  test('are about rows and files that belong together, and not about logs or previews', async () => {
    const photos = times(10, (index) => `${index}.jpg`);
    await write({
      ...compose({ db: DB, web: WEB }),
      'store/gitea.sql': dumpOf({
        asset: photos,
        geodata_places: times(90),
        oc_activity: [...photos, ...photos],
      }),
      ...filled(photos.map((name) => `store/gitea/upload/${name}`)),
      ...filled(
        ['thumbs/#.jpg', 'icon_cache/#.png', 'encoded/#.mp4'].flatMap((path) =>
          times(20, (index) => `store/gitea/${path.replace('#', `p${index}`)}`),
        ),
      ),
    });
    expect((await init()).expect).toEqual([
      { sql: 'select count(*) from asset', 'at-least': 1 },
      { files: './gitea/upload/**/*.jpg', 'at-least': 1 },
    ]);
  });

  test.for([
    ['postgres:17', '"Größe in cm"', dumpOf({ '"Größe in cm"': times(3) })],
    ['mariadb:11', '`order`', '-- MariaDB dump 10.19\nINSERT INTO `order` VALUES (1),(2),(3);\n'],
    [
      'postgres:17',
      'orders',
      `${dumpOf({ orders: times(3), countries: times(9) })}ALTER TABLE ONLY public.orders\n    ADD CONSTRAINT c FOREIGN KEY (a) REFERENCES public.users(id);\n`,
    ],
  ] as const)('of %s name the table %s', async ([image, table, dump]) => {
    await write({ ...compose({ db: { image } }), 'store/gitea.sql': dump });
    expect((await init()).expect[0]).toHaveProperty('sql', `select count(*) from ${table}`);
  });

  test('with a number that may be a version are named', async () => {
    await write({
      ...compose({ db: DB }),
      [DRILL]: 'stack: { gitea: ../compose.yml }\nexpect: [{ sql: select 1, equals: 1.10 }]',
    });
    expect(await validate()).toContain(
      'unproven line 2: `equals: 1.10` is read as a number, so the result 1.1 also passes',
    );
  });
});

describe('dumps', () => {
  test.for([
    ['Monday', 'Sunday'],
    ['Fri', 'Thu'],
  ])('called after weekdays are one series: %s', async ([last, before]) => {
    await write({
      ...compose({ db: DB }),
      [`store/db-${last}.sql`]: dumpOf(),
      [`store/db-${before}.sql`]: dumpOf(),
    });
    await utimes(at(`store/db-${before}.sql`), new Date(), new Date(Date.now() - 86_400_000));
    expect((await init()).restore.db).toEqual({ postgres: '/db-*.sql' });
    expect(await validate()).toContain(`ok restore.db: /db-${last}.sql`);
  });

  test('of which none is called like the server are asked for, and the answer gives the table', async () => {
    await write({
      ...compose({ db: DB }),
      'store/one.sql': dumpOf(),
      'store/two.sql': dumpOf({ pages: times(10) }),
    });
    expect((await init()).restore.db).toEqual({ postgres: 'TODO-dump' });
    expect(await init({}, ['/two.sql'])).toMatchObject({
      expect: [{ sql: 'select count(*) from pages' }],
      todos: '',
    });
  });

  test.for([
    ['redis-server --appendonly yes', '/gitea_rows/appendonly.aof'],
    ['redis-server /etc/redis.conf', 'TODO-backup'],
  ])('of `%s` are %s', async ([command, path]) => {
    await write({
      ...compose({ keys: { image: 'redis:7', command, volumes: ['rows:/data'] } }),
      ...filled(['store/gitea_rows/dump.rdb', 'store/gitea_rows/appendonly.aof']),
    });
    expect((await init()).restore).toEqual({ keys: { redis: path } });
  });

  test('of SQLite beside the live file are offered for its place', async () => {
    await write({
      ...compose({ web: WEB }),
      'store/gitea/db.sqlite3': 'SQLite format 3\0',
      'store/gitea/saved/copy.sqlite3': 'SQLite format 3\0',
    });
    expect((await init()).todos).toContain('/gitea/saved/copy.sqlite3 (1 kB');
    const entry = { sqlite: '/gitea/saved/copy.sqlite3', at: '/data/db.sqlite3' };
    expect((await init({}, Object.values(entry))).restore.web).toEqual(entry);
  });
});

test('Backrest does not run, and a script for the first start comes with the project', async () => {
  const db = { ...DB, volumes: ['./accounts.sh:/docker-entrypoint-initdb.d/accounts.sh'] };
  await write({
    ...compose({ db, plans: { image: 'garethgeorge/backrest' } }),
    'gitea/accounts.sh': 'x',
    'store/gitea.sql': dumpOf(),
  });
  expect(await init()).toMatchObject({
    restore: { './accounts.sh': { project: expect.any(String) } },
    'leave-out': { plans: expect.any(String) },
  });
});

describe('a runbook', () => {
  const LOAD = 'docker compose exec -T db psql';
  async function follow(text: string, services: object = {}, name = 'back.sh') {
    await write({
      ...compose({ db: { ...DB, container_name: 'rows' }, ...services }),
      'store/gitea.sql': dumpOf(),
      [`gitea/${name}`]: text,
    });
    return init({ runbook: at(`gitea/${name}`) });
  }

  test.for([
    [`${LOAD} <~/gitea.sql`, '/root/gitea.sql'],
    [`${LOAD} <saved/gitea.sql`, '/opt/gitea/saved/gitea.sql'],
    [
      'docker compose up -d\ndocker run -v "$(pwd)":/in postgres:17 psql -f /in/gitea.sql',
      '/opt/gitea/gitea.sql',
    ],
    [`while getopts v one; do\n  :\ndone\ndump=$1\n${LOAD} <"$dump"`, '/srv/backup/gitea.sql'],
  ] as const)('gets the backup where it reads it: %s', async ([text, path]) => {
    const { restore, todos } = await follow(text);
    expect([restore, todos]).toEqual([{ [path]: { files: '/gitea.sql' } }, '']);
  });

  test('without a backup or an argument is not ok', async () => {
    expect((await follow(LOAD)).restore).toEqual({ 'TODO-folder': { files: 'TODO-path' } });
    await write({ 'gitea/back.sh': `${LOAD} <"$1"`, [DRILL]: 'runbook: { run: ../back.sh }' });
    expect(await validate()).toMatch(
      /^missing restore: no restore target reads.*^missing back.sh, line 1: reads the argument/ms,
    );
  });

  test.for([
    ['missing', 'dump=${1:-}\nif [ -z "$dump" ]; then\n  echo "Which one?"\n  exit 1\nfi'],
    ['missing', '[ $# -eq 1 ] || usage\ndump=$1'],
    ['unproven', 'dump=${1:-}\nif [ -z "$dump" ]; then\n  dump=$(ls)\n  [ -f "$dump" ] || exit\nfi'],
    ['unproven', 'if [ "$1" = --help ]; then usage; fi'],
    ['unproven', 'ls ${1:-}'],
  ])('without an argument is %s for %j', async ([state, text]) => {
    await follow(`${text}\n${LOAD}`);
    await write({ [DRILL]: 'runbook: { run: ../back.sh }' });
    expect(await validate()).toMatch(new RegExp(`^${state} back.sh, line \\d: reads the argument`, 'm'));
  });

  test('is asked for its dump if the backup is too large to be sure of the only one', async () => {
    const text = `${LOAD} <example.sql`;
    expect((await follow(text)).todos).toBe('');
    await write(filled([...times(2000, (index) => `store/photos/p${index}.jpg`), 'store/a/b/c/wiki.sql']));
    expect((await follow(text)).todos).toContain('Candidates: /gitea.sql');
  });

  test.for([
    ['1. Fetch the backup', undefined],
    ['1. Back up', 'TODO-section'],
  ])('with the step "%s" gets the section %s', async ([first, section]) => {
    const page = [first, '2. Load'].map((heading) => `## ${heading}\n~~~sh\n${LOAD}\n~~~\n`).join('');
    expect((await follow(`# Recovery\n${page}`, {}, 'ops.md')).runbook?.section).toBe(section);
  });

  test('that copies a compose file over another gets the images of both', async () => {
    await write({ 'gitea/live.yml': 'services: { db: { image: "postgres:16" } }' });
    await follow(`cp -f live.yml compose.yml\n${LOAD} <gitea.sql`);
    await write({ [DRILL]: 'runbook: { run: ../back.sh, place: { /opt/gitea: .. } }' });
    expect((await loadDrillFile(at(DRILL))).plan.images).toContainEqual(
      expect.objectContaining({ name: 'postgres:16' }),
    );
  });

  test('that deploys files with a comma between them gets only the merged images', async () => {
    await write({ 'gitea/live.yml': 'services: { web: { image: "web:2" } }' });
    await follow('docker stack deploy -c compose.yml,live.yml gitea', { web: { image: 'web:1' } });
    await write({ [DRILL]: 'runbook: { run: ../back.sh, place: { /opt/gitea: .. } }' });
    const images = JSON.stringify((await loadDrillFile(at(DRILL))).plan.images);
    expect(images.match(/web:\d/g)).toEqual(['web:2']);
  });

  test('has its files read by Compose', async () => {
    await write({ 'gitea/Dockerfile': 'FROM base:1\n' });
    await follow(`${LOAD} <gitea.sql`, { built: { build: '.' }, web: { image: '${WEB:-web:${TAG:-2}}' } });
    const { images } = (await loadDrillFile(at(DRILL))).plan;
    expect(images).toEqual(
      expect.arrayContaining(['base:1', 'web:2'].map((name): unknown => expect.objectContaining({ name }))),
    );
    expect(await validate()).not.toMatch(/^(?:missing|unproven)/m);
  });

  test('with only `docker exec` gets the project beside it', async () => {
    expect(await follow('docker exec -i rows psql <gitea.sql')).toMatchObject({
      compose: '../compose.yml',
      todos: '',
    });
  });

  test.for([
    ['What backs up each night', 'How to restore', 'How to restore'],
    ['Backup\n### The usual command', 'Restore', 'Restore'],
    ['Sauvegarde', 'Restauration', 'TODO-section'],
  ])('in a page with %s and %s gets the section %s', async ([first, second, section]) => {
    const page = [first, second].map((heading) => `## ${heading}\n~~~sh\n${LOAD}\n~~~\n`).join('');
    expect((await follow(`# Gitea\n${page}`, {}, 'ops.md')).runbook?.section).toBe(section);
  });
});

describe('counts', () => {
  beforeEach(() =>
    write({
      ...compose({ db: DB, web: WEB }),
      'store/gitea.sql': dumpOf(),
      'store/srv/gitea/2026/1.jpg': 'x',
    }),
  );

  test('follow the drill', async () => {
    await init({ compose: true });
    const lines = (await countLinesOfDrill(at('gitea/compose.yml'), at('gitea')))?.join('\n');
    expect(lines).toContain('docker compose -p gitea exec -T db');
    expect(lines).not.toContain(home);
  });

  test.for(['./gitea', 'gitea', '/srv/gitea', '/home/laptop/forge/gitea'])(
    'of the folder %s are compared, and other lines are named',
    async (name) => {
      await write({ 'store/gitea.sql.counts': `20 public.issue\n1 ${name}/2026\n4 other/a\n` });
      await init();
      expect(await validate()).toContain(
        '1 table and 1 folder will be compared; no restore target covers the directory in line 3',
      );
    },
  );

  test('without a table are not ok', async () => {
    await write({ 'store/gitea.sql.counts': '1 ./gitea/2026\n' });
    await init();
    expect(await validate()).toContain(
      `unproven counts of db: the counts file ${describeWithoutTables('/gitea.sql.counts')}`,
    );
  });
});

describe('a name decides nothing', () => {
  const volumes = [
    './orders_cache:/var/cache/orders',
    './audit:/srv/audit-log',
    'customer_backups:/customers',
  ];
  const project = (services: object) => ({
    'gitea/compose.yml': `services: ${JSON.stringify(services)}\nvolumes: { rows: {}, customer_backups: {} }\n`,
    'store/gitea.sql': dumpOf(),
  });

  test('a volume that the backup lacks is a question, with the guess as a candidate', async () => {
    await write(project({ db: DB, web: { ...WEB, volumes } }));
    const { restore, todos } = await init();
    const open = { empty: 'TODO-why' };
    expect(restore).toMatchObject({ './orders_cache': open, './audit': open, customer_backups: open });
    expect(todos).toContain('Candidates: logs (a guess from its name)');
    await expect(requireFinished(at(DRILL))).rejects.toMatchObject({ code: 'unfinished' });
    await write(filled(['store/kept/a.pdf']));
    expect((await init({}, ['rebuilt at start', 'logs', '/kept'])).restore).toMatchObject({
      './orders_cache': { empty: 'rebuilt at start' },
      './audit': { empty: 'logs' },
      customer_backups: { files: '/kept' },
    });
  });

  test('a service that is only called like a backup job is a question', async () => {
    await write({ ...project({ db: DB, 'backup-portal': WEB }), ...gitea('store/gitea') });
    expect((await init())['leave-out']).toEqual({ 'backup-portal': 'TODO-why' });
    expect((await init({}, ['makes backups']))['leave-out']).toEqual({ 'backup-portal': 'makes backups' });
    const asked: string[] = [];
    const drill = await init({
      ask: async ({ about }) => (asked.push(about) && about.startsWith('leave-out') ? 'run' : undefined),
    });
    expect(drill['leave-out']).toBeUndefined();
    expect(Object.keys(drill.restore), String(asked)).toContain('./gitea');
  });
});
