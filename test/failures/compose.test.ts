// Partial restores in a Compose project: after a removed volume, and after the team's own accidents.
import { expect } from 'vitest';
import { AS_PROJECT, changing, green, red, testVariants } from './support/variants.ts';

const inDb = (sql: string) => ({ in: 'db', command: ['psql', '-U', 'shop', '-c', sql] });

const inPython = (code: string) => ({
  in: 'web',
  command: ['python3', '-c', `import sqlite3; db = sqlite3.connect('/uploads/app.db'); ${code}`],
});
const CREATE_TAGS = inPython("db.executescript('CREATE TABLE tags (name); INSERT INTO tags VALUES (1)')");
const SAVE_TAGS = inPython("db.backup(sqlite3.connect('/backups/app.db'))");

await testVariants({
  // Both servers mount the backups, which are the data of neither.
  // Restoring the database file of web alone would leave its volume half old and half new.
  store: {
    stack(stack) {
      changing({
        db: { volumes: ['db:/var/lib/postgresql/data', '/mnt/backups:/backups'] },
        web: { volumes: ['uploads:/uploads', '/mnt/backups:/backups'] },
      })(stack);
      stack.services['sessions'] = {
        image: 'valkey/valkey:8',
        volumes: ['sessions:/data', '/mnt/backups:/backups'],
      };
      stack.volumes['sessions'] = {};
    },
    fields: {
      ...AS_PROJECT,
      seed: [
        { in: 'sessions', command: 'valkey-cli set ada 1' },
        CREATE_TAGS,
        { in: 'db', sql: '../example/fixtures/shop.sql' },
      ],
      backup: [
        { in: 'backup', command: 'sh /backup.sh' },
        { in: 'sessions', command: 'valkey-cli --rdb /backups/sessions.rdb' },
        SAVE_TAGS,
      ],
      restore: {
        db: { postgres: '/shop-*.sql' },
        uploads: { files: '/uploads-*.tar.gz' },
        sessions: { valkey: '/sessions.rdb' },
        web: { sqlite: '/app.db', at: '/uploads/app.db' },
      },
      disaster: {
        name: 'flushed',
        in: 'sessions',
        command: 'valkey-cli flushall',
        restore: ['sessions', 'web'],
      },
    },
    expected: { '.flushed': green('sessions', 'uploads', 'web') },
  },
  // The drill's own marker is beside the database file.
  'sqlite-alone': {
    stack: changing({ web: { volumes: ['uploads:/uploads', '/mnt/backups:/backups'] } }),
    fields: {
      ...AS_PROJECT,
      seed: [CREATE_TAGS, { in: 'db', sql: '../example/fixtures/shop.sql' }],
      backup: [{ in: 'backup', command: 'sh /backup.sh' }, SAVE_TAGS],
      restore: { db: { postgres: '/shop-*.sql' }, web: { sqlite: '/app.db', at: '/uploads/app.db' } },
      disaster: { name: 'dropped', ...inPython("db.execute('DROP TABLE tags')"), restore: 'web' },
    },
    expected: { '.dropped': green('web') },
  },
  // The server has lost its container, and the restore loads nothing into it.
  'cold-copy': {
    script: () => `#!/bin/sh -e
docker stop shop-db-1
for name in db uploads; do
  tar -czf /mnt/backups/$name.tar.gz -C "$(docker volume inspect -f '{{.Mountpoint}}' shop_$name)" .
done
docker start shop-db-1
`,
    fields: {
      ...AS_PROJECT,
      backup: { run: '../example/backup.sh' },
      restore: { db: { files: '/db.tar.gz' }, uploads: { files: '/uploads.tar.gz' } },
      disaster: 'volume-removed',
    },
    expected: { '.volume-removed.db': green('db'), '.volume-removed.uploads': green('uploads') },
  },
  accidents: {
    fields: {
      ...AS_PROJECT,
      disaster: [
        { name: 'wrong-target', ...inDb('UPDATE orders SET cents = 0'), restore: ['uploads'] },
        { name: 'harmless', ...inDb('SELECT 1'), restore: ['db'] },
      ],
    },
    expected: {
      '.wrong-target': red('data-not-survived', { subject: 'database shop', names: ['orders'] }),
      '.harmless': {
        verdict: 'inconclusive',
        more: ({ failure }) => expect(failure?.code).toBe('no-disaster'),
      },
    },
  },
});
