// Drills whose compose files are in the backup, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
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
