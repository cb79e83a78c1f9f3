// The fields of drills that ad511642 added, as its users write them. This must always compile. Add nothing here: what is new has tests of
// its own.
import { backupDrill } from 'swarm-drill';

export const fromBackupAlone = backupDrill({
  compose: 'backup:/stacks/shop/compose.yaml',
  folder: '/opt/stacks/shop',
  allow: { watchtower: 'updates the images' },
  from: { archives: '../backup' },
  restore: { './media': { files: '/stacks/shop/media' } },
  copies: {
    '.env': 'in the password manager',
    'db.env': { backup: '/secrets/db.env', from: { directory: '../secrets' } },
    'web.env': { command: 'pass show shop/web' },
    key: { env: 'SHOP_KEY' },
  },
  expect: [
    {
      http: ':8080/orders',
      headers: {
        Accept: 'application/json',
        Authorization: { prefix: 'Bearer', env: 'TOKEN' },
        Cookie: { file: '../cookie' },
        'X-Key': { command: 'pass show shop/key' },
      },
    },
  ],
});
