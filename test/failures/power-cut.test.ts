// Power cuts that drop unsynced writes: safe applications, unsafe settings, and what an RPO excuses.
import { expect } from 'vitest';
import { codesOf } from '../support/findings.ts';
import { AS_PROJECT, changing, green, red, testVariants, type Variant } from './support/variants.ts';

const lostWith = (name: string) => red('commits-lost', { service: 'db', settings: [{ name }] });
const postgres = (setting: string, more = {}) =>
  changing({ db: { command: `postgres -c ${setting}`, ...more } });
const IN_BIND_MOUNT = { volumes: ['./postgres:/var/lib/postgresql/data'] };
const restart = 'always';

const inProject = (setting: string, expected: Variant['expected'][string]): Variant => ({
  stack(stack) {
    postgres(setting, IN_BIND_MOUNT)(stack);
    changing({ db: { restart }, web: { restart }, backup: { restart } })(stack);
  },
  fields: { ...AS_PROJECT, disaster: 'power-cut' },
  expected: { '.power-cut': expected },
});

const withMariadb = (flush: number, expected: Variant['expected'][string]): Variant => ({
  stack: changing({
    db: {
      image: 'mariadb:11.8',
      command: `--innodb-flush-log-at-trx-commit=${flush}`,
      environment: { MARIADB_ROOT_PASSWORD: 'made-up', MARIADB_DATABASE: 'shop' },
      volumes: ['db:/var/lib/mysql', '/mnt/backups:/backups'],
    },
  }),
  fields: {
    seed: [
      { in: 'db', command: 'mariadb -pmade-up shop -e "CREATE TABLE orders SELECT seq FROM seq_1_to_99"' },
    ],
    backup: [
      { in: 'db', command: 'mariadb-dump -pmade-up shop >/backups/shop.sql' },
      { in: 'backup', command: 'tar -czf /backups/uploads.tar.gz -C /uploads .' },
    ],
    restore: { db: { mariadb: '/shop.sql' }, uploads: { files: '/uploads.tar.gz' } },
    disaster: 'power-cut',
  },
  expected: { '.power-cut': expected },
});

/** Appends to a log, and rewrites one file in place and one by renaming. It never syncs. */
const BUSY = `cd /uploads; python3 -m http.server 8080 &
while :; do date +%N | tee -a app.log >state; date +%N >new; mv new heartbeat; sleep 0.1; done`;

const WRITE = "app.run('web', 'cd /uploads; echo 1 >synced; sync synced .; echo 1 >unsynced')";

await testVariants({
  'three-managers': {
    fields: { nodes: { managers: 3 }, disaster: 'power-cut' },
    expected: { '.power-cut': green() },
  },
  busy: {
    stack: changing({ web: { command: ['sh', '-c', BUSY] } }),
    // tar exits with code 1 if a file changes while it is read.
    script: (text) => text.replace('/uploads .', '/uploads . || [ $? = 1 ]'),
    fields: { disaster: 'power-cut' },
    expected: { '.power-cut': green() },
  },
  'bind-mount': inProject('fsync=on', green()),
  'bind-mount-without-fsync': inProject('fsync=off', lostWith('fsync')),
  asynchronous: {
    stack: postgres('synchronous_commit=off'),
    fields: { disaster: 'power-cut' },
    expected: { '.power-cut': lostWith('synchronous_commit') },
  },
  'asynchronous-within-rpo': {
    stack: postgres('synchronous_commit=off'),
    fields: { disaster: { name: 'power-cut', rpo: '1s' } },
    expected: {
      '.power-cut': {
        verdict: 'recovered',
        more(report) {
          const isLossy = report.actual.lostWrites !== 0;
          expect(codesOf(report).includes('commits-lost-within-rpo')).toBe(isLossy);
          expect(report.reason).toMatch(/acknowledged writes? lost/);
        },
      },
    },
  },
  'beyond-rpo': {
    stack: postgres('fsync=off'),
    fields: { disaster: { name: 'power-cut', rpo: '1s' } },
    expected: { '.power-cut': red('commits-lost-beyond-rpo', { rpo: 1 }) },
  },
  mariadb: withMariadb(1, green()),
  'mariadb-without-flush': withMariadb(2, lostWith('innodb_flush_log_at_trx_commit')),
  // A node whose whole disk is limited has no data disk, like one on an engine without loop devices.
  'process-crash': {
    stack: postgres('fsync=off'),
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
  'own-writes': {
    stack: changing({
      web: { volumes: ['/srv/uploads:/uploads'] },
      backup: { volumes: ['./backup.sh:/backup.sh:ro', '/srv/uploads:/uploads:ro', '/mnt/backups:/backups'] },
    }),
    fields: {
      nodes: { managers: 1, dataDisks: true },
      seed: [{ in: 'db', sql: '../example/fixtures/shop.sql' }],
      restore: { db: { postgres: '/shop-*.sql' }, '/srv/uploads': { files: '/uploads-*.tar.gz' } },
    },
    code: `disaster: (app) => lib.disasters.cutPower(app.swarm, app.swarm.nodes, { lastWrites: () => ${WRITE} }),
      async recover(app, { undo }) {
        await undo();
        await app.swarm.ready();
        await app.run('web', 'cd /uploads && test -s synced && ! test -s unsynced');
      }`,
    expected: { '': green() },
  },
});
