// A file is as old as the backup that contains it, and an export keeps its own age, in every kind of store.
import { lutimes, mkdir, symlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { stringify } from 'yaml';
import type { BackupPlan } from '../../../src/drill/stored-plan.ts';
import { loadDrillFile } from '../../../src/drill-kinds/backup-drill.ts';
import type { FilesTarget } from '../../../src/project/drill-file/targets.ts';
import { findRunbookTargets } from '../../../src/pipeline/restore/runbook/runbook-targets.ts';
import {
  type FindOptions,
  findStored,
  findTarget,
  type StoredTarget,
  storesOf,
} from '../../../src/pipeline/locate/find-stored.ts';
import { DAY } from '../../../src/sources/age.ts';
import { NEWEST_FILE } from '../../../src/sources/wording.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import { needs, skipWithout } from '../../support/needs.ts';
import { initRestic } from '../../support/restic.ts';
import { createStage, readText, type Stage } from './tools.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

let stage: Stage;
beforeEach(async () => {
  stage = await createStage();
});
afterEach(() => stage[Symbol.asyncDispose]());

const start = Math.floor(Date.now() / 1000) * 1000 - 60_000;
const ago = (days: number): Date => new Date(start - days * DAY);
const stamp = (days: number): string => ago(days).toISOString().slice(0, 19);
const nameOf = (days: number): string => `${stamp(days).replaceAll(':', '-')}Z`;
const daysOf = ({ item }: StoredTarget): number => Math.round((start - Number(item.changedAt)) / DAY);
const local = (path: string): string => join(stage.path, path);
const run = (...argv: string[]): Promise<string> =>
  stage.run(
    { TZ: 'UTC', RESTIC_PASSWORD: 'tulip', BORG_PASSPHRASE: 'tulip', BORG_BASE_DIR: local('home') },
    ...argv,
  );

async function write(path: string, days: number, content = 'x'): Promise<void> {
  await mkdir(dirname(local(path)), { recursive: true });
  await writeFile(local(path), content);
  await utimes(local(path), ago(days), ago(days));
}

const optionsOf = (more: Partial<FindOptions>): FindOptions => ({
  base: stage.path,
  rpo: undefined,
  open: storesOf(stage.path),
  ...more,
});

/** Finds the backup of a bind mount with the same name. */
function find(from: StoreSource, path: string, more: Partial<FindOptions> = {}): Promise<StoredTarget> {
  const source = local(`shop/${path.split('/').at(-1)}`);
  const target: FilesTarget = { kind: 'files', name: source, source, path, from, services: [] };
  return findTarget(target, optionsOf(more));
}

const DUMP = '--\n-- PostgreSQL database dump\n--\n';
const DIRECTORY = { directory: 'bk' };
const tar = (days: number): Promise<string> => run('tar', 'czf', `bk/shop-${nameOf(days)}.tar.gz`, 'srv');

interface Kind {
  readonly from: StoreSource;
  readonly top: string;
  readonly tool?: 'restic' | 'borg';
  readonly backUp: (days: number) => Promise<unknown>;
}

const KINDS = {
  restic: {
    from: { restic: 'repo', env: 'backup.env' },
    top: '/srv',
    tool: 'restic',
    backUp: (days) =>
      run('restic', '--no-cache', '-r', 'repo', 'backup', '--time', stamp(days).replace('T', ' '), 'srv'),
  },
  borg: {
    from: { borg: 'repo', env: 'backup.env' },
    top: '/srv',
    tool: 'borg',
    backUp: (days) => run('borg', 'create', '--timestamp', stamp(days), `repo::shop-${nameOf(days)}`, 'srv'),
  },
  archives: { from: { archives: 'bk' }, top: '/srv', backUp: tar },
  'tars in a directory': { from: DIRECTORY, top: '/shop-*.tar.gz/srv', backUp: tar },
  'dated directories': {
    from: DIRECTORY,
    top: '/*',
    backUp: (days) => run('cp', '-a', 'srv', `bk/${nameOf(days)}`),
  },
  'rotated directories': {
    from: DIRECTORY,
    top: '/daily.*',
    async backUp(days) {
      await run('cp', '-a', 'srv', `bk/daily.${days}`);
      await utimes(local(`bk/daily.${days}`), ago(days), ago(days));
    },
  },
} satisfies Record<string, Kind>;

async function prepare({ tool }: Kind): Promise<void> {
  await mkdir(local('bk'));
  await write('backup.env', 0, 'RESTIC_PASSWORD=tulip\nBORG_PASSPHRASE=tulip\n');
  if (tool === 'restic') await initRestic(local('repo'), 'tulip');
  if (tool === 'borg') await run('borg', 'init', '--encryption=repokey', 'repo');
}

for (const [name, kind] of Object.entries<Kind>(KINDS))
  test(
    `${name}: dates a mounted file by its backup, also with --at, and a dump by itself`,
    { ...(kind.tool && needs(kind.tool)), timeout: 240_000 },
    async () => {
      const { from, top, backUp } = kind;
      await prepare(kind);
      await write('srv/Caddyfile', 200);
      await write('srv/app.yml', 200, 'before');
      await write('srv/shop.sql', 30, DUMP);
      await backUp(5);
      await write('srv/app.yml', 4, 'after');
      await backUp(0);
      const unedited = await find(from, `${top}/Caddyfile`);
      expect(unedited).toMatchObject({
        item: { changedAt: ago(0), doubts: [] },
        mounted: { changedAt: Number(ago(200)) },
      });
      const older = await find(from, `${top}/app.yml`, { at: ago(3).toISOString() });
      expect([daysOf(older), await readText(older.item)]).toEqual([5, 'before']);
      // The date in the path of a dump is its own.
      expect(daysOf(await find(from, `${top}/shop.sql`))).toBe(top === '/*' ? 0 : 30);
    },
  );

test('tells exports from the files of the application, mounted or for a runbook', async () => {
  const sqlite = 'SQLite format 3\0';
  const copies = {
    'init.sql': 'CREATE TABLE t (id int);',
    'logo.png': '\0PNG',
    'shop/app.db': sqlite,
    'backup.sh': 'x',
  };
  const exported = {
    'dumps/app.db': sqlite,
    'cache.bin': 'REDIS0011',
    'swarm.age': 'x',
    'realm-export.json': '{}',
  };
  for (const [path, content] of Object.entries({
    ...copies,
    ...exported,
    '.env': 'x',
    'users.json': '{}',
    'files.tgz': 'x',
  }))
    await write(`srv/${path}`, 30, content);
  await prepare(KINDS.archives);
  await tar(0);
  const { from } = KINDS.archives;
  for (const path of Object.keys({ ...copies, ...exported }))
    expect(daysOf(await find(from, `/srv/${path}`)), path).toBe(path in copies ? 0 : 30);
  const names = ['.env', 'logo.png', 'users.json', 'files.tgz', 'init.sql'];
  const restore = Object.fromEntries(names.map((name) => [`/opt/${name}`, { files: `/srv/${name}` }]));
  const found = await findStored(
    findRunbookTargets({ restore, from }, []),
    optionsOf({ bindMounts: ['/opt/logo.png'] }),
  );
  expect(found.map(daysOf)).toEqual([0, 0, 30, 30, 30]);
});

test('notices a dead staging job in a new snapshot', { ...needs('restic'), timeout: 240_000 }, async () => {
  const { from, backUp } = KINDS.restic;
  await prepare(KINDS.restic);
  await write(`srv/${nameOf(9)}/dated.yml`, 200);
  await run('tar', 'czf', `srv/conf-${nameOf(9)}.tgz`, '-C', `srv/${nameOf(9)}`, 'dated.yml');
  for (const days of [7, 6, 5]) {
    await write('srv/staged.yml', days + 0.125);
    await write('srv/edited.yml', days + (days === 7 ? 0.5 : 0.25));
    await backUp(days);
  }
  await backUp(0);
  // Exactly the date that the drill of that night recorded: an earlier one would be reported as a removed backup.
  expect((await find(from, '/srv/staged.yml')).item.changedAt).toEqual(ago(5));
  expect(daysOf(await find(from, '/srv/edited.yml'))).toBe(0);
  expect(daysOf(await find(from, '/srv/*/dated.yml'))).toBe(9);
  expect(daysOf(await find(from, '/srv/conf-*.tgz/dated.yml'))).toBe(9);
});

test('does not date a file before its own time, under which stored history knows it', async () => {
  await write(`bk/${stamp(0.25)}/app.yml`, 0.125);
  expect((await find(DIRECTORY, '/*/app.yml')).item.changedAt).toEqual(ago(0.125));
});

test('dates a directory that has only a symlink by that symlink, not by 1970', async () => {
  await mkdir(local('bk/uploads'), { recursive: true });
  await symlink('/mnt/photos', local('bk/uploads/photos'));
  await lutimes(local('bk/uploads/photos'), ago(2), ago(2));
  expect(daysOf(await find(DIRECTORY, '/uploads'))).toBe(2);
});

describe('a directory copy without a date', () => {
  const restored = ['/keys', '/uploads', '/dumps'].map((path) => ({ from: DIRECTORY, path }));
  const daysAt = async (path: string): Promise<number> => daysOf(await find(DIRECTORY, path, { restored }));
  beforeEach(async () => {
    await write('bk/keys/id', 200);
    await write('bk/conf/app.yml', 90);
  });

  test('is dated without listing its directories again', async () => {
    await write('bk/uploads/1.txt', 0);
    const options = optionsOf({});
    const store = await options.open(DIRECTORY);
    const points = await store.points();
    vi.spyOn(store, 'points').mockResolvedValue(points);
    const [listAll] = points.map((point) => vi.spyOn(point, 'listAll'));
    const targets = ['keys', 'uploads'].map((name): FilesTarget => ({
      kind: 'files',
      name,
      source: name,
      path: `/${name}`,
      from: DIRECTORY,
      services: [],
    }));
    expect((await findStored(targets, options)).map(daysOf)).toEqual([200, 0]);
    const needed = listAll?.mock.calls.length ?? 0;
    expect(needed).toBeGreaterThan(0);
    listAll?.mockClear();
    expect((await findStored(targets, { ...options, restored })).map(daysOf)).toEqual([0, 0]);
    expect(listAll).toHaveBeenCalledTimes(needed);
  });

  test('is as old as the newest directory that the drill restores from it', async () => {
    await write('bk/uploads/1.txt', 0);
    const web = { image: 'web:1', volumes: ['keys:/keys', 'uploads:/data', './app.yml:/app.yml'] };
    await write('shop.yml', 0, stringify({ services: { web }, volumes: { keys: {}, uploads: {} } }));
    const restore = {
      keys: { files: '/keys' },
      uploads: { files: '/uploads' },
      './app.yml': { files: '/conf/app.yml' },
    };
    await write(
      'shop.drill.yml',
      0,
      stringify({ stack: { shop: 'shop.yml' }, from: DIRECTORY, rpo: '26h', restore }),
    );
    const plan = (await loadDrillFile(local('shop.drill.yml'))).plan as BackupPlan;
    expect((await plan.listBackups({ at: undefined })).map(({ takenAt }) => new Date(takenAt))).toEqual([
      ago(0),
      ago(0),
      ago(0),
    ]);
    expect((await plan.check?.())?.find(({ subject }) => subject === 'restore.keys')).toMatchObject({
      state: 'ok',
      detail: expect.stringContaining(
        'judging by the newest file in /uploads; /keys is unchanged since',
      ) as string,
    });
    // Only with this evidence may the date go back, when the newest upload is deleted.
    expect((await find(DIRECTORY, '/keys', { restored })).item.datedBy).toBe(NEWEST_FILE);
    expect(daysOf(await find(DIRECTORY, '/keys', { restored, at: ago(3).toISOString() }))).toBe(200);
  });

  test('is dated in the same way through rclone', needs('rclone'), async () => {
    await write('bk/uploads/1.txt', 0);
    await write('backup.env', 0, 'RCLONE_CONFIG_NAS_TYPE=local\n');
    const from = { directory: `rclone:nas:${local('bk')}`, env: 'backup.env' };
    for (const path of ['/keys', '/conf/app.yml'])
      expect(daysOf(await find(from, path, { restored: [{ from, path: '/uploads' }] }))).toBe(0);
  });

  test('stays old after its job has died, despite new dumps, logs and other backups', async () => {
    await write('bk/uploads/1.txt', 9);
    for (const path of ['dumps/shop.sql', 'dumps/shop.sql.sha256', 'conf/copy.log', 'wiki/1.txt'])
      await write(`bk/${path}`, 0);
    expect(await Promise.all(['/keys', '/uploads', '/conf/app.yml'].map(daysAt))).toEqual([9, 9, 9]);
  });

  test.for([
    ['app.yml.bak', 0],
    ['nginx.conf.backup', 0],
    ['shop.bak', 30],
  ] as const)('with %s among its newest files is %i days old', async ([name, days]) => {
    await write('bk/uploads/1.txt', 0);
    await write(`bk/keys/${name}`, 30);
    expect(await daysAt('/keys')).toBe(days);
  });

  test('does not renew a directory of dumps, or one that used to change daily', async () => {
    await write('bk/keys/new', 0);
    await write('bk/dumps/shop.sql.gz', 9);
    for (const days of [3, 4, 5, 6]) await write(`bk/uploads/${days}.txt`, days);
    expect(await Promise.all(['/dumps', '/uploads'].map(daysAt))).toEqual([9, 3]);
  });
});
