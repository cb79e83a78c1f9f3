// How `init` writes the names of the dumps that it finds in a store: tomorrow's has another date.
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { findData } from '../../../../../src/project/mounts/data.ts';
import type { ServiceFacts, StackFacts } from '../../../../../src/project/compose/facts.ts';
import { readDump } from '../../../../../src/pipeline/locate/search/read-dump.ts';
import { findMissingEntries } from '../../../../../src/operations/init/project-entries.ts';
import { proposeRestore } from '../../../../../src/operations/init/restore-entries.ts';
import { lookInto } from '../../../../../src/pipeline/locate/search/look-into.ts';
import { readFiles, withFiles } from '../../../project/compose/files.ts';
import { Choices } from '../../../../../src/operations/init/choices.ts';
import { needs } from '../../../../support/needs.ts';

const DUMP = '--\n-- PostgreSQL database dump\n--\nCOPY public.orders (id) FROM stdin;\n1\n\\.\n';

test.for([
  ['copied', DUMP],
  ['with the line ends of Windows', DUMP.replaceAll('\n', '\r\n')],
  [
    'each row on a line',
    '-- MariaDB dump 10.19\nUSE `mysql`;\nINSERT INTO `help` VALUES\n(1),\n(2),\n(3),\n(4);\nUSE `shop`;\n' +
      'INSERT INTO `orders` VALUES\n(1);\n',
  ],
  ['--inserts', '--\n-- PostgreSQL database dump\n--\nINSERT INTO public.orders VALUES (1);\n'],
])('the rows of a dump are counted: %s', async ([, dump = '']) => {
  const more = 'COPY public.items (id) FROM stdin;\n1\n2\n\\.\n';
  for (const [text, name] of [
    [dump, 'orders'],
    [dump + more, 'items'],
  ])
    expect(await readDump(async () => Readable.from([Buffer.from(text ?? '')]), 'shop.sql')).toMatchObject({
      tables: {
        0: { name: text?.includes(`\`${name}\``) ? `\`${name}\`` : name, rows: name === 'items' ? 2 : 1 },
      },
    });
});

test.for([
  [['shop-2026-12-19.sql', 'shop-2026-12-20.sql'], 'shop-*.sql'],
  [['shop-261219.sql', 'shop-261220.sql'], 'shop-*.sql'],
  [['26-12-20-0200-shop1.sql'], '*-shop1.sql'],
  [['shop1.sql'], 'shop1.sql'],
] as const)('%j are %s', async ([names, pattern]) => {
  const stack = await readFiles({ 'shop.yml': 'services: { db: { image: postgres } }' });
  const files = Object.fromEntries(names.map((name) => [name, DUMP]));
  await withFiles(files, async (directory) => {
    expect((await lookInto({ directory }, directory, stack)).dumps).toEqual([`/${pattern}`]);
  });
});

/** A store with these files, next to a stack whose server is called `db`. */
const look = async <T>(
  paths: readonly string[],
  use: (found: Awaited<ReturnType<typeof lookInto>>, stack: StackFacts) => T,
): Promise<T> => {
  const stack = await readFiles({
    'shop.yml':
      'services: { db: { image: postgres }, web: { image: web, volumes: [themes:/srv] } }\nvolumes: { themes: {} }',
  });
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-stored-'));
  try {
    for (const path of paths) {
      await mkdir(join(directory, dirname(path)), { recursive: true });
      if (!path.endsWith('/')) await writeFile(join(directory, path), DUMP);
      else await mkdir(join(directory, path), { recursive: true });
    }
    return use(await lookInto({ directory }, directory, stack), stack);
  } finally {
    await rm(directory, { recursive: true });
  }
};

test.for([
  [['photos-db-backup.sql', 'other/shop.sql'], '/other/shop.sql'],
  [['photos-db-backup.sql', 'crm.sql'], undefined],
  [['crm.sql', 'db-2026-12-20.sql'], '/db-*.sql'],
  [['last/shop-2026-12-20.sql', 'daily/shop-2026-12-20.sql', 'crm.sql'], /^\/(?:last|daily)\/shop-\*\.sql$/],
  [['shop-a.sql', 'shop-b.sql'], undefined],
  [['shop-2026-12-19.sql', 'shop-2026-12-20.sql.gz', 'crm.sql'], /^\/shop-\*\.sql/],
  [['db/crm.sql', 'db/wiki.sql'], undefined],
] as const)('the dump of the stack shop among %j is %s', async ([paths, expected]) => {
  const pattern = await look(
    paths,
    (found, { services }) => found.dumpOf(services[0] as ServiceFacts)?.pattern,
  );
  if (expected instanceof RegExp) expect(pattern).toMatch(expected);
  else expect(pattern).toBe(expected);
});

test('leaves out archives with other names, which others may put there', needs('GNU tar'), async () => {
  const stack = await readFiles({ 'shop.yml': 'services: { db: { image: postgres } }' });
  await withFiles({ 'shop.sql': DUMP }, async (directory) => {
    const pack = (name: string) =>
      execa('tar', ['-czf', join(directory, 'backup', name), '-C', directory, 'shop.sql']);
    await mkdir(join(directory, 'backup'));
    await pack('shop-2026-12-19.tar.gz');
    const look = async () => (await lookInto({ archives: 'backup/' }, directory, stack)).from;
    expect(await look()).toEqual({ archives: 'backup/shop-*' });
    // Dumps and volumes may have an archive each.
    await pack('volumes-2026-12-19.tar.gz');
    expect(await look()).toEqual({ archives: 'backup/' });
  });
});

test('knows the database of a volume that is a file, and no other that is called so', async () => {
  const stack = await readFiles({
    'wiki.yml': 'services: { wiki: { image: wiki, volumes: [data:/data] } }\nvolumes: { data: {} }',
  });
  await withFiles({}, async (directory) => {
    const volume = join(directory, 'shop_data/_data');
    await mkdir(volume, { recursive: true });
    await writeFile(join(volume, 'thumbs.db'), 'x');
    const file = join(volume, 'wiki.db');
    const create = `import sqlite3, sys; sqlite3.connect(sys.argv[1]).execute('CREATE TABLE pages (id INTEGER)')`;
    execFileSync('python3', ['-c', create, file]);
    const found = await lookInto({ directory }, directory, stack);
    const restore = proposeRestore(stack, found, await findMissingEntries(stack, found), new Choices());
    expect(restore).toMatchObject([
      { name: 'data', value: { files: '/shop_data/_data' } },
      { name: 'wiki', value: { sqlite: '/shop_data/_data/wiki.db', at: '/data/wiki.db' } },
    ]);
  });
});

test('knows folders, and what is in them', async () => {
  const paths = ['shop_themes/_data/repo.git/x', 'shop_themes/_data/a.zip', 'empty/', 'x/_data/themes/b'];
  await look(paths, (found, stack) => {
    const [place] = findData(stack);
    expect(place && found.folderOf(place)).toBe('/shop_themes/_data');
    expect(found.filesIn?.('/shop_themes/_data')).toEqual(['a.zip', 'repo.git/x']);
    expect(['/empty/', '/shop_themes/'].map((path) => found.has?.(path))).toEqual([false, true]);
  });
  const nights = ['2026-12-19/themes/a.zip', '2026-12-19/themes/b.zip', '2026-12-20/themes/c.jpg'];
  await look(nights, (found, stack) => {
    const [place] = findData(stack);
    expect(place && found.folderOf(place)).toBe('/*/themes');
    expect(found.filesIn?.('/*/themes')).toEqual(['c.jpg']);
    expect(['/*/themes/', '/*/themes/a'].map((path) => found.has?.(path))).toEqual([true, false]);
  });
  for (const [path, folder] of Object.entries({
    // A folder of another application is none of this stack.
    'x/_data/themes/b': undefined,
    'srv/wiki/themes/b': undefined,
    'srv/shop/themes/b': '/srv/shop/themes',
    'backup/themes/b': '/backup/themes',
    'prod/themes/b': '/prod/themes',
  }))
    await look([path], (found, stack) => {
      const [place] = findData(stack);
      expect(place && found.folderOf(place), path).toBe(folder);
    });
});

test('where each task has a volume of its own, proposes the one of the first', async () => {
  const stack = await readFiles({
    'shop.yml': `
services: { web: { image: web, volumes: ["slots:/srv", "./users.db:/users.db"] } }
volumes: { slots: { name: "slots-{{.Task.Slot}}" } }`,
  });
  await withFiles({ 'users.db': 'x' }, async (directory) => {
    for (const slot of ['slots-2', 'slots-1', 'other-slots-1'])
      await mkdir(join(directory, slot, '_data'), { recursive: true });
    const found = await lookInto({ directory }, directory, stack);
    expect(proposeRestore(stack, found, await findMissingEntries(stack, found), new Choices())).toEqual([
      { name: 'slots', value: { files: '/slots-1/_data' } },
      // A file that is mounted alone.
      { name: './users.db', value: { files: '/users.db' } },
    ]);
  });
});

describe('a tar of a volume is proposed', needs('GNU tar'), () => {
  const propose = async (tar: string, ...args: readonly string[]) => {
    const stack = await readFiles({
      'shop.yml':
        'services: { web: { image: web, volumes: [uploads:/srv/Bilder] } }\nvolumes: { uploads: {} }',
    });
    return withFiles({ 'shop.yml': '' }, async (directory) => {
      for (const folder of ['files/uploads/2026', 'files/Bilder/2026'])
        await mkdir(join(directory, folder), { recursive: true });
      for (const name of ['uploads/2026/1.jpg', 'uploads/2.jpg', 'Bilder/2026/1.jpg', 'Bilder/2.jpg'])
        await writeFile(join(directory, 'files', name), 'x');
      for (const night of ['2026-12-19', '2026-12-20']) {
        const file = join(directory, 'backup', tar.replace('*', night));
        await mkdir(dirname(file), { recursive: true });
        await execa('tar', ['-caf', file, ...args], { cwd: join(directory, 'files') });
      }
      const found = await lookInto({ directory: 'backup' }, directory, stack);
      const [entry] = proposeRestore(stack, found, await findMissingEntries(stack, found), new Choices());
      const { files } = entry?.value as { files: string };
      return [files, found.filesIn?.(files).length];
    });
  };

  test.for([
    ['with its folder', '/*/uploads.tar.gz', ['uploads'], '/*/uploads.tar.gz/uploads'],
    ['with the folder of the service', '/Uploads-*.tgz', ['./Bilder'], '/Uploads-*.tgz/Bilder'],
    ['as it is', '/shop_uploads_*.tar', ['-C', 'uploads', '.'], '/shop_uploads_*.tar'],
  ] as const)('%s', async ([, tar, args, expected]) => {
    expect(await propose(tar, ...args)).toEqual([expected, 2]);
  });

  test('not if it is called otherwise', async () => {
    expect(await propose('/wiki-*.tar', 'uploads')).toEqual(['TODO-path', 0]);
  });
});
