// The failures of a Compose project, the team's own accidents, and a store that saves periodically.
import { expect } from 'vitest';
import { codesOf } from '../support/findings.ts';
import {
  AS_PROJECT,
  changing,
  green,
  red,
  type Stack,
  testVariants,
  type Variant,
} from './support/variants.ts';

const restart = 'unless-stopped';
const RESTARTING = changing({ db: { restart }, web: { restart }, backup: { restart } });
const inDb = (sql: string) => ({ in: 'db', command: ['psql', '-U', 'shop', '-c', sql] });

const withStore = (options: string, rpo: string | undefined, expected: Variant['expected']): Variant => ({
  stack(stack: Stack) {
    RESTARTING(stack);
    stack.services['sessions'] = {
      image: 'valkey/valkey:8',
      command: `valkey-server ${options}`,
      restart,
      volumes: ['sessions:/data', '/mnt/backups:/backups'],
    };
    stack.volumes['sessions'] = {};
  },
  fields: {
    ...AS_PROJECT,
    seed: [
      { in: 'sessions', command: 'valkey-cli set ada 1' },
      { in: 'db', sql: '../example/fixtures/shop.sql' },
    ],
    backup: [
      { in: 'backup', command: 'sh /backup.sh' },
      { in: 'sessions', command: 'valkey-cli --rdb /backups/sessions.rdb' },
    ],
    restore: {
      db: { postgres: '/shop-*.sql' },
      uploads: { files: '/uploads-*.tar.gz' },
      sessions: { valkey: '/sessions.rdb' },
    },
    disaster: { name: 'power-cut', rpo },
  },
  expected,
});

const inPython = (code: string) => ({
  in: 'web',
  command: ['python3', '-c', `import sqlite3; db = sqlite3.connect('/uploads/app.db'); ${code}`],
});

const STORE = withStore('', undefined, {});

await testVariants({
  'store-restored': {
    ...STORE,
    fields: {
      ...STORE.fields,
      disaster: { name: 'flushed', in: 'sessions', command: 'valkey-cli flushall', restore: 'sessions' },
    },
    expected: { '.flushed': green('sessions') },
  },
  // Restoring the database file alone would leave its volume half old and half new.
  'shared-volume': {
    stack: changing({ web: { volumes: ['uploads:/uploads', '/mnt/backups:/backups'] } }),
    fields: {
      ...AS_PROJECT,
      seed: [
        inPython("db.executescript('CREATE TABLE tags (name); INSERT INTO tags VALUES (1)')"),
        { in: 'db', sql: '../example/fixtures/shop.sql' },
      ],
      backup: [
        { in: 'backup', command: 'sh /backup.sh' },
        inPython('db.execute("VACUUM INTO \'/backups/app.db\'")'),
      ],
      restore: {
        db: { postgres: '/shop-*.sql' },
        uploads: { files: '/uploads-*.tar.gz' },
        web: { sqlite: '/app.db', at: '/uploads/app.db' },
      },
      disaster: { name: 'dropped', ...inPython("db.execute('DROP TABLE tags')"), restore: 'web' },
    },
    expected: { '.dropped': green('uploads', 'web') },
  },
  project: {
    stack: (stack) => {
      RESTARTING(stack);
      changing({ db: { volumes: ['./postgres:/var/lib/postgresql/data'] } })(stack);
    },
    fields: { ...AS_PROJECT, disaster: ['volume-removed', 'power-cut', 'stack-removed'] },
    expected: {
      '.volume-removed.db': green('db'),
      '.volume-removed.uploads': green('uploads'),
      '.power-cut': green(),
      '.stack-removed': green(),
    },
  },
  'no-restart': {
    stack: changing({ db: { restart }, backup: { restart } }),
    fields: { ...AS_PROJECT, disaster: 'power-cut' },
    expected: { '.power-cut': red('not-restarted', { service: 'web', isProject: true }) },
  },
  anonymous: {
    stack: changing({ web: { volumes: ['uploads:/uploads', '/exports'] } }),
    fields: { ...AS_PROJECT, disaster: 'stack-removed' },
    expected: {
      '.stack-removed': {
        verdict: 'not-recovered',
        more: ({ reason }) => expect(reason).toMatch(/^\w+ web:\/exports /),
      },
    },
  },
  accidents: {
    fields: {
      ...AS_PROJECT,
      disaster: [
        { name: 'dropped', ...inDb('DROP TABLE orders'), restore: ['db'] },
        { name: 'wrong-target', ...inDb('UPDATE orders SET cents = 0'), restore: ['uploads'] },
        { name: 'harmless', ...inDb('SELECT 1'), restore: ['db'] },
      ],
    },
    expected: {
      '.dropped': green('db'),
      '.wrong-target': red('data-not-survived', { subject: 'database shop', names: ['orders'] }),
      '.harmless': {
        verdict: 'inconclusive',
        more: ({ failure }) => expect(failure?.code).toBe('no-disaster'),
      },
    },
  },
  'saves-hourly': withStore('', '5m', {
    '.power-cut': red('saves-too-rarely', { interval: 3600, rpo: 300 }),
  }),
  'saves-often': withStore('--save 60 1', '5m', { '.power-cut': green() }),
  'saves-without-rpo': withStore('', undefined, {
    '.power-cut': {
      verdict: 'recovered',
      more: (report) => expect(codesOf(report)).toContain('saves-periodically'),
    },
  }),
  'never-saves': withStore('--save ""', undefined, { '.power-cut': red('never-saves') }),
});
