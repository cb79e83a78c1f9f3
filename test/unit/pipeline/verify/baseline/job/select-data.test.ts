import { expect, test } from 'vitest';
import type { BackupDrill } from '../../../../../../src/project/drill-file/definition.ts';
import { findTargets } from '../../../../../../src/project/drill-file/targets.ts';
import {
  hasFilesToCompare,
  selectServers,
} from '../../../../../../src/pipeline/verify/baseline/job/select-data.ts';
import { listDataMounts } from '../../../../../../src/pipeline/verify/baseline/stack/data-mounts.ts';
import { readFiles } from '../../../../project/compose/files.ts';

const services = {
  db: { image: 'postgres', volumes: ['rows:/var/lib/postgresql/data'] },
  web: {
    image: 'acme/web',
    volumes: ['uploads:/uploads', '/srv/shop:/shop', '/scratch', '/srv/conf:/conf:ro'],
  },
  queue: { image: 'redis', volumes: ['keys:/data'] },
  cache: { image: 'redis' },
  backup: { image: 'restic/restic', volumes: ['uploads:/uploads:ro', 'staging:/staging'] },
};

async function select(restore: BackupDrill['restore'], storagePaths: string[] = []) {
  const volumes = { rows: {}, uploads: {}, keys: {}, staging: {} };
  const stacks = [await readFiles({ 'shop.yml': JSON.stringify({ services, volumes }) })];
  const session = { stacks, leftOut: new Set<string>() };
  const targets = findTargets({ restore, from: { directory: '/mnt/backups' } }, stacks);
  const mounts = listDataMounts(session, {
    targets,
    storagePaths,
    volumePaths: () => ['/uploads', '/state'],
  }).filter(hasFilesToCompare);
  return {
    mounts: Object.fromEntries(
      mounts.map(({ name, excluded, included }) => [
        name,
        [...excluded, ...included.map((path) => `but ${path}`)],
      ]),
    ),
    servers: Object.fromEntries(
      selectServers(session, targets).map(({ service, excluded }) => [service.name, excluded]),
    ),
  };
}

test('selects the writable mounts of the application, and the servers that keep data', async () => {
  expect(await select({})).toEqual({
    mounts: { uploads: [], '/srv/shop': [], 'web:/scratch': [], 'web:/state': [] },
    servers: { db: [], queue: [] },
  });
});

test('omits the backup storage and everything that is declared empty', async () => {
  const empty = { empty: 'a cache' };
  const restore = {
    db: { postgres: '/db.sql' },
    'db/sessions': empty,
    uploads: { files: '/uploads' },
    'uploads/a/b': empty,
    'web:/scratch': empty,
    'web:/state': empty,
    queue: empty,
  };
  expect(await select(restore, ['/srv/shop/backups'])).toEqual({
    mounts: { uploads: ['/a/b'], '/srv/shop': ['/backups'] },
    servers: { db: ['sessions'] },
  });
});

const EMPTY = { empty: 'a cache' };
const SQLITE = { sqlite: '/app.db', at: '/uploads/tmp/app.db' };

test.for([
  ['a database file in a volume', { uploads: EMPTY, web: SQLITE }, ['', 'but tmp/app.db']],
  [
    'a database file in a directory',
    { uploads: { files: '/uploads' }, 'uploads/tmp': EMPTY, web: SQLITE },
    ['/tmp', 'but tmp/app.db'],
  ],
  ['a volume of a service', { web: EMPTY, uploads: { files: '/uploads' } }, []],
] as const)('compares %s that is declared empty, if it is restored', async ([, restore, paths]) => {
  expect((await select(restore)).mounts['uploads']).toEqual(paths);
});

test('selects a read-only mount that is restored', async () => {
  expect((await select({ '/srv/conf': { files: '/conf' } })).mounts).toHaveProperty(['/srv/conf']);
});
