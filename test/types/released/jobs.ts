// Drills of a backup job, custom checks and attachments, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
import { attach, backupDrill, check, type RunningApp } from 'swarm-drill';

const shopWorks = (app: RunningApp) => [
  check('the shop serves an invoice', async () => {
    const response = await fetch(new URL('/invoices/1.txt', await app.url('web', { port: 8080 })));
    await attach('invoice', new Uint8Array(await response.arrayBuffer()));
    await attach('log', Buffer.from(await app.run('web', ['cat', '/var/log/shop.log'])));
  }),
  check('the orders can be read', async () => {
    await (await app.postgres('db')).query('SELECT id FROM orders');
  }),
];

export const ofJob = backupDrill({
  stack: { shop: '../stack.yml' },
  seed: [
    { in: 'db', sql: '../fixtures/shop.sql', database: 'shop' },
    { files: '../fixtures/uploads', into: 'uploads' },
    { in: 'web', command: 'bin/seed' },
  ],
  backup: [
    { in: 'backup', command: ['sh', '/dump.sh'], timeout: '5m' },
    {
      run: '../ops/upload.sh',
      arguments: ['nightly'],
      place: { '/etc/restic.env': '../restic.env' },
      pulls: ['alpine:3'],
      packages: ['jq'],
      'creates-repository': true,
    },
  ],
  from: { directory: '/mnt/backups' },
  restore: { db: { postgres: '/shop-*.sql' } },
  tests: { in: 'web', command: 'npm test', timeout: '5m' },
  verify: shopWorks,
});

export const withManifest = backupDrill({
  compose: '../compose.yml',
  from: { directory: '../backup' },
  restore: { db: { postgres: '/shop.sql' } },
  manifest: '/manifest-*.json.gz',
});
