// `init` proposes the entry that restores a data store with its own tool, from the compose file and from what the backup has.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { RestoreEntry } from '../../../src/project/drill-file/definition.ts';
import { findTargets } from '../../../src/project/drill-file/targets.ts';
import { proposeDrill } from '../../../src/operations/init/propose.ts';
import { readStarting } from '../../../src/databases/starting.ts';
import { lookInto } from '../../../src/pipeline/locate/search/look-into.ts';
import { readFiles } from '../project/compose/files.ts';

const stackOf = (image: string, data: string, environment = {}) =>
  readFiles({
    'shop.yml': JSON.stringify({
      services: { store: { image, environment, volumes: [`data:${data}`] } },
      volumes: { data: {} },
    }),
  });

async function propose(stack: Awaited<ReturnType<typeof stackOf>>, files: readonly string[]) {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  try {
    for (const file of files) {
      await mkdir(dirname(join(folder, file)), { recursive: true });
      await writeFile(join(folder, file), 'some bytes');
    }
    const stored = await lookInto({ directory: folder }, folder, stack);
    const { text } = await proposeDrill(stack, { files: ['shop.yml'], envFile: undefined, stored });
    return { text, restore: (parse(text) as { readonly restore: unknown }).restore };
  } finally {
    await rm(folder, { recursive: true });
  }
}

const POSTGRES = ['postgres:17', '/var/lib/postgresql/data'] as const;

test.for([
  [
    'mongo:8',
    '/data/db',
    ['chat-2026-12-20.archive.gz', 'chat-2026-12-21.archive.gz'],
    { load: '/chat-*.archive.gz' },
  ],
  [
    'mongo:8',
    '/data/db',
    ['2026-12-21/chat/rooms.bson', '2026-12-21/chat/rooms.metadata.json'],
    { load: '/*' },
  ],
  [
    'minio/minio',
    '/data',
    ['minio/2026-12-20/photos/a.jpg', 'minio/2026-12-21/photos/a.jpg'],
    { load: '/minio/*' },
  ],
  ['minio/minio', '/data', ['minio/a.jpg'], { load: '/minio', into: 'TODO-bucket' }],
  [
    'minio/minio',
    '/data',
    ['minio/.minio.sys/format.json', 'minio/photos/a.jpg/xl.meta'],
    { load: 'TODO-backup' },
  ],
  ['rabbitmq:4-management', '/var/lib/rabbitmq', ['definitions.json'], { load: '/definitions.json' }],
  ['influxdb:1.8-alpine', '/var/lib/influxdb', ['influx/a.meta'], { load: '/influx' }],
  ['redis:8', '/data', ['redis/redis-2026-12-21.rdb'], { redis: '/redis/redis-*.rdb' }],
  ['qdrant/qdrant:v1.12.4', '/somewhere', ['other.txt'], { load: 'TODO-backup', with: 'TODO-command' }],
  [...POSTGRES, ['repo/backup/shop/backup.info.copy'], { pgbackrest: '/repo' }],
  [
    'mariadb:11',
    '/var/lib/mysql',
    ['db/2026-12-21/full/xtrabackup_checkpoints'],
    { 'mariadb-backup': '/db' },
  ],
] as const)('%s with %s and %j', async ([image, data, files, entry]) => {
  expect((await propose(await stackOf(image, data), files)).restore).toEqual({ store: entry });
});

test('a copy of the files of CouchDB is a backup', async () => {
  const { restore } = await propose(await stackOf('couchdb:3', '/opt/couchdb/data'), [
    'couchdb/shop_data/_data/_dbs.couch',
  ]);
  expect(restore).toEqual({ data: { files: '/couchdb/shop_data/_data' } });
});

test('the folder of a bucket that the compose file names is that bucket', async () => {
  const stack = await stackOf('minio/minio', '/data', { MINIO_DEFAULT_BUCKETS: 'photos' });
  expect((await propose(stack, ['photos/2026/a.jpg'])).restore).toEqual({
    store: { load: '/photos', into: 'photos' },
  });
});

test.for([
  ['influxdb:2.7-alpine', '/var/lib/influxdb2', 'influx/a.manifest', 'influx restore'],
  ['neo4j:5', '/data', 'neo4j.dump', 'neo4j-admin database load'],
  ['mssql/server', '/var/opt/mssql', 'shop.bak', 'RESTORE DATABASE'],
  ['clickhouse/clickhouse-server', '/var/lib/clickhouse', 'backups/clickhouse.zip', 'RESTORE ALL'],
  ['gitlab/gitlab-ce', '/var/opt/gitlab', '1_gitlab_backup.tar', 'gitlab-backup restore'],
  [...POSTGRES, 'wal-g/basebackups_005/base_1_backup_stop_sentinel.json', 'wal-g backup-fetch'],
  ['mysql:8', '/var/lib/mysql', 'full/xtrabackup_checkpoints', 'xtrabackup --prepare'],
] as const)('what nobody has tried is only a comment: %s', async ([image, data, file, line]) => {
  const { text, restore } = await propose(await stackOf(image, data), [file]);
  expect(restore).toMatchObject({ store: { with: 'TODO-command' } });
  expect(text.split('\n').find((one) => one.includes(line))).toMatch(/^ {2}# untested, from the manual of /);
});

test('another folder of a data store has an entry of its own', async () => {
  const volumes = ['data:/data/db', '/srv/scripts:/scripts'];
  const stack = await readFiles({
    'shop.yml': JSON.stringify({ services: { store: { image: 'mongo:8', volumes } }, volumes: { data: {} } }),
  });
  expect((await propose(stack, ['srv/scripts/a.js'])).restore).toEqual({
    store: { load: 'TODO-backup' },
    '/srv/scripts': { files: '/srv/scripts' },
  });
});

describe('an entry', () => {
  const targetOf = async (image: string, store: RestoreEntry) =>
    findTargets({ restore: { store }, from: { directory: '/backup' } }, [await stackOf(image, '/data')])[0];

  test('gets its copy where ClickHouse reads backups', async () => {
    const target = await targetOf('clickhouse/clickhouse-server', {
      load: '/a.zip',
      with: 'restore "$BACKUP"',
    });
    expect(target).toMatchObject({ copy: { at: '/var/lib/clickhouse/backups/swarm-drill' } });
  });

  test.for([
    ['neo4j:5', { load: '/a.dump' }, 'has no built-in restore command for neo4j:5'],
    ['mongo:8', { load: '/a', into: 'shop', with: 'cat' }, '`into` has no effect'],
    [
      'mariadb:11',
      { pgbackrest: '/repo' },
      '`pgbackrest` restores only postgres databases, but the service store runs mariadb',
    ],
  ] as const)('is refused for %s: %j', async ([image, entry, reason]) => {
    await expect(targetOf(image, entry)).rejects.toThrow(reason);
  });
});

test('a server at an address of its own container is not open to others', () => {
  const line = (address: string, state = '0A'): string =>
    `   0: ${address} 00000000:0000 ${state} 00000000:00000000`;
  const sockets = [
    line('0100007F:6989'),
    line('0B00007F:A001'),
    line(`${'0'.repeat(24)}01000000:6989`),
    line('0200000A:6989', '01'),
  ];
  const portsOf = (lines: readonly string[]) =>
    readStarting(`${lines.join('\n')}\n---\nmongod\0--fork`).ports;
  expect(portsOf(sockets)).toEqual([]);
  expect(portsOf([...sockets, line('00000000:6989')])).toEqual([27_017]);
});
