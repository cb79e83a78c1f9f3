// Power cuts that drop unsynced writes: safe applications, unsafe settings, and an RPO that is missed.
import { expect } from 'vitest';
import type { ExpectedFinding } from '../support/expected-finding.ts';
import { AS_PROJECT, changing, green, red, testVariants, type Variant } from './support/variants.ts';

const SHOP = '../example/fixtures/shop.sql';

/** A server beside the example's database. */
interface Server {
  readonly service: object;
  readonly data: string;
  readonly seed: object;
  /** Prints its dump. */
  readonly dump: string;
  /** The field of its restore target. */
  readonly kind: string;
  readonly extension: string;
}

/** A long delay keeps the server from flushing by chance before the cut. */
const ASYNCHRONOUS: Server = {
  service: {
    image: 'postgres:17',
    command: 'postgres -c synchronous_commit=off -c wal_writer_delay=10s',
    environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'made-up' },
  },
  data: '/var/lib/postgresql/data',
  seed: { sql: SHOP },
  dump: 'pg_dump -U shop',
  kind: 'postgres',
  extension: 'sql',
};

const mariadb = (flush: number): Server => ({
  service: {
    image: 'mariadb:11.8',
    command: `--innodb-flush-log-at-trx-commit=${flush} --innodb-flush-log-at-timeout=600`,
    environment: { MARIADB_ROOT_PASSWORD: 'made-up', MARIADB_DATABASE: 'shop' },
  },
  data: '/var/lib/mysql',
  seed: { command: 'mariadb -pmade-up shop -e "CREATE TABLE orders SELECT seq FROM seq_1_to_99"' },
  dump: 'mariadb-dump -pmade-up shop',
  kind: 'mariadb',
  extension: 'sql',
});

const valkey = (options = ''): Server => ({
  service: { image: 'valkey/valkey:8', command: `valkey-server ${options}` },
  data: '/data',
  seed: { command: 'valkey-cli set ada 1' },
  dump: 'valkey-cli --rdb /tmp/dump.rdb >&2 && cat /tmp/dump.rdb',
  kind: 'valkey',
  extension: 'rdb',
});

/** Returns the example with further servers. @param changes of the example's services */
function withServers(
  servers: Readonly<Record<string, Server>>,
  changes: Parameters<typeof changing>[0],
  fields: object,
): Pick<Variant, 'stack' | 'fields'> {
  const entries = Object.entries(servers);
  return {
    stack(stack) {
      changing(changes)(stack);
      for (const [name, { service, data }] of entries) {
        stack.services[name] = { ...service, volumes: [`${name}:${data}`, '/mnt/backups:/backups'] };
        stack.volumes[name] = {};
      }
      if ('compose' in fields)
        for (const service of Object.values(stack.services)) service['restart'] = 'always';
    },
    fields: {
      seed: [
        { in: 'db', sql: SHOP },
        { files: '../example/fixtures/uploads', into: 'uploads' },
        ...entries.map(([name, { seed }]) => ({ in: name, ...seed })),
      ],
      backup: [
        { in: 'backup', command: 'sh /backup.sh' },
        ...entries.map(([name, { dump, extension }]) => ({
          in: name,
          command: `${dump} >/backups/${name}.${extension}`,
        })),
      ],
      restore: {
        db: { postgres: '/shop-*.sql' },
        uploads: { files: '/uploads-*.tar.gz' },
        ...Object.fromEntries(
          entries.map(([name, { kind, extension }]) => [name, { [kind]: `/${name}.${extension}` }]),
        ),
      },
      disaster: 'power-cut',
      ...fields,
    },
  };
}

const lostWith = (service: string, name: string): ExpectedFinding => ({
  code: 'commits-lost',
  params: { service, settings: [{ name }] },
});

const IN_BIND_MOUNT = { volumes: ['./postgres:/var/lib/postgresql/data'] };
const WITHOUT_FSYNC = { command: 'postgres -c fsync=off' };

/** Appends to a log, and rewrites one file in place and one by renaming. It never syncs. */
const BUSY = `cd /uploads; python3 -m http.server 8080 &
while :; do date +%N | tee -a app.log >state; date +%N >new; mv new heartbeat; sleep 0.1; done`;

await testVariants({
  safe: {
    ...withServers(
      { blog: mariadb(1), sessions: valkey() },
      { db: IN_BIND_MOUNT, web: { command: ['sh', '-c', BUSY] } },
      AS_PROJECT,
    ),
    // tar exits with code 1 if a file changes while it is read.
    script: (text) => text.replace('/uploads .', '/uploads . || [ $? = 1 ]'),
    expected: {
      '.power-cut': { ...green(), others: [{ code: 'saves-periodically', params: { interval: 3600 } }] },
    },
  },
  unsafe: {
    ...withServers(
      { ledger: ASYNCHRONOUS, blog: mariadb(2), sessions: valkey('--save ""') },
      { db: { ...IN_BIND_MOUNT, ...WITHOUT_FSYNC } },
      // The RPO of the backups excuses no commit that a power cut loses.
      { ...AS_PROJECT, rpo: '26h' },
    ),
    expected: {
      '.power-cut': {
        ...red('commits-lost'),
        others: [
          lostWith('db', 'fsync'),
          lostWith('ledger', 'synchronous_commit'),
          lostWith('blog', 'innodb_flush_log_at_trx_commit'),
          { code: 'never-saves', params: { service: 'sessions' } },
        ],
      },
    },
  },
  'beyond-rpo': {
    ...withServers(
      { sessions: valkey('--save 60 1') },
      { db: WITHOUT_FSYNC },
      { disaster: { name: 'power-cut', rpo: '1s' } },
    ),
    expected: {
      '.power-cut': {
        ...red('commits-lost-beyond-rpo', { rpo: 1 }),
        others: [{ code: 'saves-too-rarely', params: { interval: 60, rpo: 1 } }],
      },
    },
  },
  // A node whose whole disk is limited has no data disk, like one on an engine without loop devices.
  'process-crash': {
    stack: changing({
      // The volume of the image stays empty, so nothing is lost with it.
      db: {
        ...WITHOUT_FSYNC,
        volumes: ['db:/var/lib/postgresql'],
        environment: {
          POSTGRES_USER: 'shop',
          POSTGRES_PASSWORD: 'not-a-real-password',
          PGDATA: '/var/lib/postgresql/17',
        },
      },
    }),
    fields: {
      nodes: { managers: 1, limitedDisks: { 'manager-1': { part: 'all', bytes: 2e9 } } },
      disaster: 'power-cut',
    },
    code: '',
    expected: {
      '.power-cut': {
        verdict: 'recovered',
        more({ reason, failureClass, job }) {
          expect(reason).toMatch(/^recovered from a process crash/);
          expect(failureClass).toBe('process crash');
          expect(job?.disaster?.notTested).toMatch(/^Unsynced writes were not tested/);
        },
      },
    },
  },
});
